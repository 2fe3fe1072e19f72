//go:build linux || darwin

package interop_test

import (
	"bufio"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// spoil overwrites some bytes of the database. place returns their offset in its content.
func (s *site) spoil(place func(content []byte) int, with string) {
	s.t.Helper()
	file, err := os.OpenFile(s.db, os.O_RDWR, 0)
	must(s.t, err)
	defer file.Close()
	content, err := os.ReadFile(s.db)
	must(s.t, err)
	_, err = file.WriteAt([]byte(with), int64(place(content)))
	must(s.t, err)
}

// spoilPage overwrites the page of the item with the text "item-3", which publishers do not notice.
func (s *site) spoilPage() {
	s.t.Helper()
	const pageBytes = 2048
	s.spoil(func(content []byte) int { return bytes.Index(content, []byte("item-3 ")) / pageBytes * pageBytes }, strings.Repeat("\xff", pageBytes))
}

func (s *site) spoilHeader() {
	s.t.Helper()
	s.spoil(func([]byte) int { return 0 }, "damaged!")
}

// succeeds is ok for a command that may print notes.
func (s *site) succeeds(b binary, args ...string) string {
	s.t.Helper()
	r := s.run(b, args...)
	if r.code != 0 {
		s.t.Errorf("%s: exit %d, stderr %q", strings.Join(args, " "), r.code, r.stderr)
	}
	return r.stdout
}

// backedUpSite returns a site with eight items, and the path of their backup.
func backedUpSite(t *testing.T, b binary) (s *site, backup string) {
	t.Helper()
	s = newSite(t)
	s.private()
	for n := 1; n <= 8; n++ {
		s.ok(b, "publish", "q", fmt.Sprintf(`"item-%d %s"`, n, strings.Repeat("x", 900)))
	}
	s.ok(b, "subscribe", "news", "--as", "w", "--queue", "news")
	s.ok(b, "vacuum")
	backup = filepath.Join(s.dir, "b.db")
	s.ok(b, "backup", backup)
	return s, backup
}

// This server makes no call between two requests, so only its timer can notice the restore.
// Rules: CARE-3.12
func TestRestoreOverDamageWorksBesideAnIdleServer(t *testing.T) {
	short.Skip(t)
	for name, spoil := range map[string]func(*site){"bad page": (*site).spoilPage, "bad header": (*site).spoilHeader} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			onEach(t, func(t *testing.T, b binary) {
				s, backup := backedUpSite(t, b)
				server := s.command(b, "rpc", "--as", "w")
				requests, err := server.StdinPipe()
				must(t, err)
				answers, err := server.StdoutPipe()
				must(t, err)
				must(t, server.Start())
				defer func() { must(t, requests.Close()); must(t, server.Wait()) }()
				lines := bufio.NewReader(answers)
				pull := func() string {
					_, err := fmt.Fprintln(requests, `{"jsonrpc":"2.0","id":1,"method":"pull","params":{"subscription":"news"}}`)
					must(t, err)
					answer, err := lines.ReadString('\n')
					must(t, err)
					return answer
				}
				if answer := pull(); strings.Contains(answer, `"error"`) {
					t.Fatal(answer)
				}

				spoil(s)
				if r := s.run(b, "restore", backup); r.code != 0 || !strings.Contains(r.stderr, "damaged database is kept") {
					t.Fatalf("exit %d: %s", r.code, r.stderr)
				}
				s.ok(b, "publish", "news", `"afterwards"`)
				if answer := pull(); !strings.Contains(answer, "afterwards") {
					t.Errorf("the server answers %s", answer)
				}
			})
		})
	}
}

// Rules: CARE-3.13
func TestRestoreOverDamageRefusesWhileAnotherProgramHasItOpen(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	b := binaries[0]
	s, backup := backedUpSite(t, b)
	s.spoilPage()
	other := s.connect()
	s.fails(b, 1, []string{fmt.Sprintf("process %d", os.Getpid()), "lsof", "nothing was changed"}, "restore", backup)
	if copies, _ := filepath.Glob(filepath.Join(filepath.Dir(s.db), "t.damaged*")); len(copies) > 0 {
		t.Errorf("the refusal leaves %q", copies)
	}

	other.close()
	s.succeeds(b, "restore", backup)
}

// Rules: CARE-3.3, CARE-3.6
func TestRestoresOverDamageBesideAPublisherRepeatNoID(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s, backup := backedUpSite(t, b)
		var isDone atomic.Bool
		var publisher sync.WaitGroup
		var printed []string
		publisher.Go(func() {
			for isLast := false; !isLast; {
				isLast = isDone.Load()
				if r := s.run(b, "publish", "side", "1"); r.code == 0 {
					printed = append(printed, r.stdout)
				}
			}
		})

		for range scale(5, 100) {
			s.spoilPage()
			if r := s.run(b, "restore", backup); r.code != 0 {
				t.Errorf("exit %d: %s", r.code, r.stderr)
				break
			}
		}
		isDone.Store(true)
		publisher.Wait()

		highest := int64(8)
		for _, text := range printed {
			if id(t, text) <= highest {
				t.Errorf("the id %d follows %d", id(t, text), highest)
			}
			highest = id(t, text)
		}
		if highest == 8 || s.ok(b, "check") != "ok\n" {
			t.Errorf("the last id is %d, or the database is damaged", highest)
		}
	})
}
