package monitor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/fsnotify/fsnotify"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// vigil is a monitor on a database in a folder of its own.
type vigil struct {
	*testing.T
	*Events
	path string
}

func monitoring(t *testing.T, name ...string) *vigil {
	t.Helper()
	path := filepath.Join(append([]string{t.TempDir()}, name...)...)
	w := NewEvents(path, func(err error) { t.Errorf("no notifications: %v", err) })
	t.Cleanup(func() {
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	return &vigil{t, w, path}
}

func (v *vigil) write(path string) {
	v.Helper()
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err == nil {
		_, err = file.WriteString("x")
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		v.Fatal(err)
	}
}

// told demands that Next returns before the poll would.
func (v *vigil) told(what string) {
	v.Helper()
	ctx, cancel := context.WithTimeout(v.Context(), maxInterval*9/10)
	defer cancel()
	v.pause = maxInterval
	if err := v.Next(ctx, false); err != nil {
		v.Fatalf("%s was not told: %v", what, err)
	}
}

// What is written to the database or its log is told.
// Rules: WAIT-2.1
func TestWritesToTheDatabaseAreReported(t *testing.T) {
	v := monitoring(t, "t.db")
	for _, end := range []string{"", "-wal", "", "-journal"} {
		v.write(v.path + end)
		v.told("a write to " + end)
	}
	if err := os.Rename(v.path, v.path+".old"); err != nil {
		t.Fatal(err)
	}
	v.told("a rename")
	if err := os.Remove(v.path + "-wal"); err != nil {
		t.Fatal(err)
	}
	v.told("a removal")
}

// Other files of the folder, and the file in which readers lock, are no
// changes.
// Rules: WAIT-2.1
func TestOnlyTheDatabaseCounts(t *testing.T) {
	w := &Events{folder: "/f", childName: "t.db"}
	for _, tt := range []struct {
		name string
		op   fsnotify.Op
		want bool
	}{
		{"/f/t.db", fsnotify.Write, true}, {"/f/t.db-wal", fsnotify.Create, true}, {"/f/t.db-journal", fsnotify.Remove, true},
		{"/f", fsnotify.Remove, true}, {"/f/t.db", fsnotify.Chmod | fsnotify.Write, true},
		{"/f/t.db", fsnotify.Chmod, false}, {"/f/t.db-shm", fsnotify.Write, false}, {"/f/other", fsnotify.Write, false},
		{"/f/t.db2", fsnotify.Write, false},
	} {
		if got := w.isAboutDatabase(fsnotify.Event{Name: tt.name, Op: tt.op}); got != tt.want {
			t.Errorf("%v of %s: %v", tt.op, tt.name, got)
		}
	}
}

// The folder may be made later, deleted, and made again.
// Rules: WAIT-2.3
func TestFolderMayComeAndGo(t *testing.T) {
	v := monitoring(t, "a", "b", "t.db")
	folder := filepath.Dir(v.path)
	for range 2 {
		if err := os.MkdirAll(folder, 0o700); err != nil {
			t.Fatal(err)
		}
		v.told("a folder")
		v.monitorFolder() // as the next look does
		v.write(v.path)
		v.told("a write")
		if err := os.RemoveAll(filepath.Dir(folder)); err != nil {
			t.Fatal(err)
		}
		v.told("the end of the folder")
		v.monitorFolder()
	}
}

// Behind a link it is the file itself that is monitored.
// Rules: WAIT-2.1
func TestTargetOfALinkIsWatched(t *testing.T) {
	far := filepath.Join(t.TempDir(), "real.db")
	v := monitoring(t, "t.db")
	v.write(far)
	if err := os.Symlink(far, v.path); err != nil {
		t.Fatal(err)
	}
	v.told("the link")
	v.monitorFolder() // as the next look does
	v.write(far + "-wal")
	v.told("a write behind the link")
}

// Without notifications, which is told once, the poll goes on, faster.
// Rules: WAIT-2.5
func TestPollingSpeedsUpWithoutNotifications(t *testing.T) {
	v := monitoring(t, "t.db")
	limit := errors.New("too many")
	var told []error
	v.onLost = func(err error) { told = append(told, err) }
	v.fallBackToPolling(limit)
	if err := v.Next(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	if len(told) != 1 || !errors.Is(told[0], limit) || v.pause > maxIntervalWithoutEvents {
		t.Errorf("%v was told, and the next look is in %v", told, v.pause)
	}
}

// The end of the context ends a wait, with its cause.
// Rules: WAIT-1.2
func TestEndOfTheContextEndsAWait(t *testing.T) {
	v := monitoring(t, "t.db")
	over := errors.New("over")
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(over)
	if err := v.Next(ctx, false); !errors.Is(err, over) {
		t.Errorf("it ends with %v", err)
	}
}

// A folder that is made again at once is monitored, whatever its number is.
// Rules: WAIT-2.3
func TestRecreatedFolderWithTheSameInodeIsWatched(t *testing.T) {
	v := monitoring(t, "a", "t.db")
	folder := filepath.Dir(v.path)
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	v.told("a folder")
	v.monitorFolder()
	if err := errors.Join(os.Remove(folder), os.Mkdir(folder, 0o700)); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(folder)
	if err != nil {
		t.Fatal(err)
	}
	v.folderInfo = info // as where a file system gives the number again
	v.told("the end of the folder")
	v.monitorFolder() // as the next look does
	v.write(v.path)
	v.told("a write")
}

// What was written right before the monitor began may be seen only behind
// the first look, so that the next ones come as after a write.
// Rules: WAIT-2.2
func TestFirstChecksComeSoon(t *testing.T) {
	v := monitoring(t, "t.db")
	for _, pause := range []time.Duration{burstDelay, burstDelay * backoffFactor} {
		if v.pause != pause {
			t.Fatalf("the next look is in %v, want %v", v.pause, pause)
		}
		if err := v.Next(t.Context(), false); err != nil {
			t.Fatal(err)
		}
	}
}

// After a change it is looked again and again, each time later.
// Rules: WAIT-2.2
func TestChecksGrowApartAfterAChange(t *testing.T) {
	v := monitoring(t, "t.db")
	v.write(v.path)
	v.told("a write")
	for _, pause := range []time.Duration{burstDelay * backoffFactor, burstDelay * backoffFactor * backoffFactor} {
		if v.pause != pause {
			t.Fatalf("the next look is in %v, want %v", v.pause, pause)
		}
		if err := v.Next(t.Context(), false); err != nil {
			t.Fatal(err)
		}
	}
}
