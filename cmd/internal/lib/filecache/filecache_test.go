package filecache

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// counted is a file whose reads are counted.
type counted struct {
	*testing.T
	cache    Cache[string]
	path     string
	lifetime time.Duration
	reads    int
}

func newCounted(t *testing.T) *counted {
	return &counted{T: t, path: filepath.Join(t.TempDir(), "file"), lifetime: Forever}
}

func (c *counted) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *counted) write(path, text string, at time.Time) {
	c.Helper()
	c.must(os.WriteFile(path, []byte(text), 0o600))
	c.must(os.Chtimes(path, at, at))
}

func (c *counted) get(question string) string {
	return c.cache.Get(Key{c.path, question}, func() (string, time.Duration) {
		c.reads++
		text, _ := os.ReadFile(c.path)
		return string(text), c.lifetime
	})
}

// expect asks twice, and demands the text and the number of reads.
func (c *counted) expect(when, text string, reads int) {
	c.Helper()
	c.reads = 0
	if first, second := c.get(""), c.get(""); first != text || second != text || c.reads != reads {
		c.Errorf("%s: got %q and %q in %d reads, want %q in %d", when, first, second, c.reads, text, reads)
	}
}

func TestAFileIsReadOnceAfterEachChange(t *testing.T) {
	c, old := newCounted(t), time.Now().Add(-time.Hour)
	c.write(c.path, "one", old)
	c.expect("at first", "one", 1)
	c.expect("without a change", "one", 0)
	c.write(c.path, "three", old)
	c.expect("with another size", "three", 1)
	c.write(c.path, "seven", old.Add(time.Minute))
	c.expect("with another time", "seven", 1)
	c.write(c.path+".new", "eight", old.Add(time.Minute))
	c.must(os.Rename(c.path+".new", c.path))
	c.expect("with another file of that size and time", "eight", 1)
	c.cache.Clear()
	c.expect("after Clear", "eight", 1)
	c.must(os.Remove(c.path))
	c.expect("without the file", "", 2)
}

func TestTwoWritesAtOneTimeAreBothSeen(t *testing.T) {
	for _, step := range []time.Duration{10 * time.Millisecond, 2 * time.Second} { // of the file system's clock
		synctest.Test(t, func(t *testing.T) {
			c := newCounted(t)
			time.Sleep(step)
			stamp := time.Now()
			c.write(c.path, "busy", stamp)
			time.Sleep(step - time.Millisecond)
			c.expect("after the first write", "busy", 2)
			c.write(c.path, "idle", stamp)
			time.Sleep(5 * step)
			c.expect("after the second write", "idle", 1)
		})
	}
}

func TestAValueEndsWithItsLifetime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCounted(t)
		c.write(c.path, "text", time.Now().Add(-time.Hour))
		c.lifetime = 0
		c.expect("without a lifetime", "text", 2)
		c.lifetime = time.Minute
		c.expect("with one", "text", 1)
		time.Sleep(time.Minute)
		c.expect("after it", "text", 1)
	})
}

func TestQuestionsHaveTheirOwnValuesInBoundedMemory(t *testing.T) {
	c := newCounted(t)
	c.write(c.path, "text", time.Now().Add(-time.Hour))
	for i := range maxEntries + 1 {
		c.get(strconv.Itoa(i))
	}
	if c.reads != maxEntries+1 || len(c.cache.entries) > maxEntries {
		t.Errorf("%d reads left %d entries", c.reads, len(c.cache.entries))
	}
}

func TestAMissingFileNeedsNoRead(t *testing.T) {
	c := newCounted(t)
	get := func() string {
		return c.cache.GetIfExists(Key{Path: c.path}, func() (string, time.Duration) { return "read", Forever })
	}
	if got := get(); got != "" {
		t.Errorf("without the file: got %q, want nothing", got)
	}

	c.must(os.WriteFile(c.path, nil, 0o600))
	if got := get(); got != "read" {
		t.Errorf("with the file: got %q, want the result of read", got)
	}
}
