package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: SES-8.8
func TestAFolderOutOfSightIsNotDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		facts   FolderFacts
		deleted bool
	}{
		"it exists":                        {FolderFacts{MountThen: "/", MountNow: "/"}, false},
		"it was deleted":                   {FolderFacts{Missing: true, MountThen: "/data", MountNow: "/data"}, true},
		"its disk is not mounted":          {FolderFacts{Missing: true, MountThen: "/media/usb", MountNow: "/", HasEntries: true}, false},
		"its drive is not connected":       {FolderFacts{Missing: true, MountThen: `E:\`}, false},
		"it is in a container":             {FolderFacts{Missing: true, InOtherContainer: true, MountThen: "/", MountNow: "/"}, false},
		"an old record beside others":      {FolderFacts{Missing: true, MountNow: "/", InHome: true, HasEntries: true}, true},
		"an old record in an empty folder": {FolderFacts{Missing: true, MountNow: "/", InHome: true}, false},
		"an old record outside of home":    {FolderFacts{Missing: true, MountNow: "/", HasEntries: true}, false},
	} {
		if got := c.facts.Deleted(); got != c.deleted {
			t.Errorf("%s: deleted is %t", name, got)
		}
	}
}

// Rules: SES-8.8
func TestAnotherHostNameHidesOnlyAFolderThatIsApartFromTheRecords(t *testing.T) {
	renamed := FolderFacts{Missing: true, HadOtherHostName: true, InHome: true, MountThen: "/home", MountNow: "/home", MountOfRecords: "/home"}
	onLocalDisk := func(f *FolderFacts) { f.MountThen, f.MountNow = "/home/ann/scratch", "/home/ann/scratch" }

	check := table.Of(t, renamed, FolderFacts.Deleted)
	check("it was in the home folder", true, nil)
	check("it was outside of that", false, func(f *FolderFacts) { f.InHome = false })
	check("it was in a container", false, func(f *FolderFacts) { f.InOtherContainer = true })
	check("only the other machine has its disk", false, func(f *FolderFacts) { f.MountThen = "/home/ann/scratch" })
	check("each machine has a disk at that place", false, onLocalDisk)
	check("the machines share only the records", false, func(f *FolderFacts) { f.MountOfRecords = "/home/ann/.local" })
	check("it was on another disk of this machine", true, func(f *FolderFacts) {
		onLocalDisk(f)
		f.HadOtherHostName = false
	})
}

// Rules: SES-8.7
func TestUnreadMailIsAnnouncedForAWeekBeforeItsRemoval(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 1, n, 0, 0, 0, 0, time.UTC) }
	for oldestUnread, want := range map[time.Time]time.Time{{}: day(31), day(-5): day(31), day(24): day(31), day(30): day(37)} {
		if got := RemovalTime(day(1), oldestUnread); !got.Equal(want) {
			t.Errorf("with unread mail of %v, the removal is at %v, want %v", oldestUnread, got, want)
		}
	}
}
