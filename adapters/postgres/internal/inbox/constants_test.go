package inbox

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/retention"
	"github.com/tundish-go/tundish/ports/storage"
)

// sharedConstants returns the constants that SQL repeats, by the names that follow them there.
func sharedConstants() map[string]any {
	mailbox, _ := inbox.Mailbox("a")
	return map[string]any{
		"maxQueues":                     maxQueues,
		"maxPrefetchedItems":            maxPrefetchedItems,
		"maxPrefetchedClaims":           maxPrefetchedClaims,
		"oneshot.EnqueueSlots":          oneshot.EnqueueSlots,
		"oneshot.MaxAnswerBytes":        oneshot.MaxAnswerBytes,
		"schema.LockClass":              schema.LockClass,
		"storage.FirstLocklessNumber":   int64(storage.FirstLocklessNumber),
		"storage.OvertakenMadeAt":       int64(storage.OvertakenMadeAt),
		"inbox.clockSlack":              inbox.DueAt(0).MadeAfter,
		"inbox.DedupeMargin":            inbox.DedupeMargin,
		"inbox.DedupeTTL":               inbox.DedupeTTL,
		"inbox.LatestPerKey":            inbox.LatestPerKey,
		"inbox.mailboxPrefix":           strings.TrimSuffix(mailbox, "a"),
		"inbox.LineStep":                inbox.LineStep,
		"inbox.MaxRelease":              inbox.MaxRelease,
		"inbox.MaxRemoval":              inbox.MaxRemoval,
		"inbox.NoEnd":                   int64(inbox.NoEnd),
		"inbox.One":                     inbox.One,
		"inbox.Postponed":               inbox.Postponed,
		"inbox.RecentFailures":          inbox.RecentFailures,
		"inbox.Removal(0)":              inbox.Removal(0),
		"inbox.Suspended":               inbox.Suspended,
		"retention.DeadLetterSeconds":   retention.DeadLetterSeconds,
		"retention.LongLeaseSeconds":    retention.LongLeaseSeconds,
		"retention.SparedPrefix":        retention.SparedPrefix,
		"retention.SparedRecordSeconds": retention.SparedRecordSeconds,
		"retention.SparedSlack":         retention.SparedSlack,
	}
}

func TestSQLFunctionsHaveTheConstantsOfGo(t *testing.T) {
	files, err := filepath.Glob("../schema/functions/*.sql")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{"plainFacts": plainFacts}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		texts[filepath.Base(file)] = string(content)
	}

	constants, unseen := sharedConstants(), sharedConstants()
	namedValue := regexp.MustCompile(`(-?\d+|'[^']*')?\s*/\* (\S+) \*/`)
	for source, text := range texts {
		for _, match := range namedValue.FindAllStringSubmatch(text, -1) {
			value, name := strings.Trim(match[1], "'"), match[2]
			if want, isKnown := constants[name]; !isKnown {
				t.Errorf("%s names the constant %s, which sharedConstants lacks", source, name)
			} else if value != fmt.Sprint(want) {
				t.Errorf("%s has %q for %s, which is %v in Go", source, value, name, want)
			}
			delete(unseen, name)
		}
	}
	for name := range unseen {
		t.Errorf("no SQL function names the constant %s", name)
	}
}
