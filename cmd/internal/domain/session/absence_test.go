package session

import (
	"testing"
	"time"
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
		"it is in a container":             {FolderFacts{Missing: true, Foreign: true, MountThen: "/", MountNow: "/"}, false},
		"an old record beside others":      {FolderFacts{Missing: true, MountNow: "/", InHome: true, HasEntries: true}, true},
		"an old record in an empty folder": {FolderFacts{Missing: true, MountNow: "/", InHome: true}, false},
		"an old record outside of home":    {FolderFacts{Missing: true, MountNow: "/", HasEntries: true}, false},
	} {
		if got := c.facts.Deleted(); got != c.deleted {
			t.Errorf("%s: deleted is %t", name, got)
		}
	}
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
