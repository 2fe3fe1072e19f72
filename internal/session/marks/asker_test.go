package marks

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/domain/session"
)

// Rules: SES-13.4
func TestTheMarkOfAnAbandonedQuestionGoesAfterAWeek(t *testing.T) {
	m := Beside(filepath.Join(t.TempDir(), "t.db"), false)
	const abandoned, awaited, recent = 1, 2, 3
	m.Await(abandoned)(false)
	defer m.Await(awaited)(false)
	m.Await(recent)(false)
	for _, question := range []int64{abandoned, awaited} {
		if err := os.Chtimes(filepath.Join(m.folder, questionMark(question)), time.Time{}, time.Now().Add(-session.Week-time.Hour)); err != nil {
			t.Fatal(err)
		}
	}

	m.Await(4)(true)

	for question, want := range map[int64]bool{abandoned: false, awaited: true, recent: true, 4: false} {
		if _, known := held(m.folder, questionMark(question)); known != want {
			t.Errorf("question %d has a mark: %t, want %t", question, known, want)
		}
	}
}
