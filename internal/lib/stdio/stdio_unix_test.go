//go:build unix

package stdio

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
)

func pipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close(); _ = w.Close() })
	return r, w
}

// PULL-12: a reader that does not read cannot hold a pull beyond its deadline.
// Rules: PULL-11.4, PULL-12.5
func TestWriteToAFullPipeEndsAtItsDeadline(t *testing.T) {
	_, w := pipe(t)
	o := &Output{File: w}
	if err := o.SetWriteDeadline(time.Now().Add(50 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	n, err := o.Write(make([]byte, 8<<20))
	if !errors.Is(err, os.ErrDeadlineExceeded) || n == 0 || n%Chunk != 0 {
		t.Errorf("%d bytes written, error %v", n, err)
	}
}

// Rules: PULL-12.5
func TestWriteWithADeadlineDeliversAllBytes(t *testing.T) {
	r, w := pipe(t)
	want := bytes.Repeat([]byte("tundish "), 200_000)
	var got []byte
	read := make(chan error)
	go func() {
		var err error
		got, err = io.ReadAll(r)
		read <- err
	}()
	o := &Output{File: w, deadline: time.Now().Add(time.Minute)}
	if n, err := o.Write(want); n != len(want) || err != nil {
		t.Errorf("%d bytes written, error %v", n, err)
	}
	if err := errors.Join(w.Close(), <-read); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%d of %d bytes arrived, error %v", len(got), len(want), err)
	}
}

// Rules: PULL-12.1
func TestBrokenOutputsGiveErrors(t *testing.T) {
	r, w := pipe(t)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	for name, o := range map[string]*Output{
		"with a deadline": {File: w, deadline: time.Now().Add(time.Minute)},
		"without":         {File: w},
	} {
		if n, err := o.Write([]byte("x")); n != 0 || !errors.Is(err, syscall.EPIPE) {
			t.Errorf("%s: %d bytes written, error %v", name, n, err)
		}
	}
	closed := &Output{File: w, State: Closed}
	if _, err := closed.Write([]byte("x")); !errors.Is(err, errClosed) {
		t.Errorf("a closed output gives %v", err)
	}
	late := &Output{File: w, deadline: time.Now().Add(-time.Second)}
	if _, err := late.Write([]byte("x")); !errors.Is(err, syscall.EPIPE) {
		t.Errorf("a late write to a broken pipe gives %v", err)
	}
}

// A line that is not complete waits, and is whole when its end comes.
// Rules: PUB-3.9
func TestIncompleteLineWaitsForItsEnd(t *testing.T) {
	r, w := pipe(t)
	lines := &LineReader{File: r, MaxBytes: 100}
	write := func(text string) {
		t.Helper()
		if _, err := io.WriteString(w, text); err != nil {
			t.Fatal(err)
		}
	}
	late := func() time.Time { return time.Now().Add(5 * time.Millisecond) }
	if _, err := lines.Next(late()); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("nothing written: %v", err)
	}
	write("first\nsec")
	if line, err := lines.Next(late()); err != nil || string(line.Text) != "first" || lines.Number != 1 {
		t.Errorf("line %d is %q, %v", lines.Number, line.Text, err)
	}
	if _, err := lines.Next(late()); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("half a line: %v", err)
	}
	write("ond\n\nlast")
	for i, want := range []string{"second", ""} {
		if line, err := lines.Next(late()); err != nil || string(line.Text) != want || lines.Number != int64(i+2) {
			t.Errorf("line %d is %q, %v; want %q", lines.Number, line.Text, err, want)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if line, err := lines.Next(time.Time{}); err != nil || string(line.Text) != "last" || line.Long {
		t.Errorf("the last line is %q, %v", line.Text, err)
	}
	for range 2 {
		if _, err := lines.Next(late()); !errors.Is(err, io.EOF) {
			t.Errorf("after the end: %v", err)
		}
	}
}

// Rules: PUB-3.8
func TestOverlongLineIsCutAndFlagged(t *testing.T) {
	r, w := pipe(t)
	long := strings.Repeat("x", 300_000)
	wrote := make(chan error)
	go func() {
		_, err := io.WriteString(w, "short\n"+long+"\nexactly10!\n"+long)
		wrote <- errors.Join(err, w.Close())
	}()
	lines := &LineReader{File: r, MaxBytes: 10}
	cut := Line{[]byte(long[:10]), true}
	for _, want := range []Line{{[]byte("short"), false}, cut, {[]byte("exactly10!"), false}, cut} {
		line, err := lines.Next(time.Time{})
		if err != nil || line.Long != want.Long {
			t.Errorf("line %d is long: %t, want %t (%v)", lines.Number, line.Long, want.Long, err)
		}
		if !bytes.Equal(line.Text, want.Text) {
			t.Errorf("line %d is %q, want %q", lines.Number, line.Text, want.Text)
		}
	}
	if _, err := lines.Next(time.Time{}); !errors.Is(err, io.EOF) {
		t.Error(err)
	}
	if err := <-wrote; err != nil {
		t.Error(err)
	}
}

// See PUB-3.
func TestUnreadableInputGivesAnError(t *testing.T) {
	r, _ := pipe(t)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	lines := &LineReader{File: r, MaxBytes: 10}
	if _, err := lines.Next(time.Time{}); err == nil || errors.Is(err, io.EOF) || domain.CodeOf(err) != domain.IO {
		t.Errorf("a closed input gives %v", err)
	}
}

// Rules: IN-2.1
func TestEndlessLineIsRefusedWithoutWaiting(t *testing.T) {
	zeros, err := os.Open("/dev/zero")
	if err != nil {
		t.Fatal(err)
	}
	defer zeros.Close()
	lines := &LineReader{File: zeros, MaxBytes: 10}
	if line, err := lines.Next(time.Time{}); err != nil || !line.Long {
		t.Fatalf("%+v, %v", line, err)
	}
	if _, err := lines.Next(time.Now()); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error(err)
	}
}

// The lines are the same wherever a read ends.
func FuzzLineReader(f *testing.F) {
	f.Add([]byte("\uFEFFa\n\nfar too long a line\nb"), uint8(18))
	f.Fuzz(func(t *testing.T, text []byte, read uint8) {
		const most = 8
		text = text[:min(len(text), 512)] // which fits into any pipe
		at := min(int(read), len(text))
		r, w := pipe(t)
		if _, err := w.Write(text[at:]); errors.Join(err, w.Close()) != nil {
			t.Fatal(err)
		}
		lines := &LineReader{File: r, MaxBytes: most, unread: bytes.Clone(text[:at])}
		for want := range bytes.Lines(text) {
			want = bytes.TrimSuffix(want, []byte("\n"))
			got, err := lines.Next(time.Time{})
			if err != nil || got.Long != (len(want) > most) || !bytes.Equal(got.Text, domain.TrimBOM(want[:min(len(want), most)])) {
				t.Fatalf("line %d is %+v, %v, want %q", lines.Number, got, err, want)
			}
		}
		if line, err := lines.Next(time.Time{}); !errors.Is(err, io.EOF) {
			t.Errorf("after the end: %+v, %v", line, err)
		}
	})
}
