package lockfiles

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
)

// Rules: SES-13.4
func TestTheMarkOfAnAbandonedQuestionGoesAfterAWeek(t *testing.T) {
	m := Beside(filepath.Join(t.TempDir(), "t.db"), false)
	const abandoned, awaited, recent = 1, 2, 3
	m.LockQuestion(abandoned)(false)
	defer m.LockQuestion(awaited)(false)
	m.LockQuestion(recent)(false)
	for _, question := range []int64{abandoned, awaited} {
		if err := os.Chtimes(filepath.Join(m.folder, questionFile(question)), time.Time{}, time.Now().Add(-session.Week-time.Hour)); err != nil {
			t.Fatal(err)
		}
	}

	m.LockQuestion(4)(true)

	for question, want := range map[int64]bool{abandoned: false, awaited: true, recent: true, 4: false} {
		if _, known := isLocked(m.folder, questionFile(question)); known != want {
			t.Errorf("question %d has a mark: %t, want %t", question, known, want)
		}
	}
}
