//go:build unix

package main_test

import (
	"debug/elf"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/programs"
)

// The next id is 2^32.
const exportWithLargeIDs = `{"type":"header","format":"tundish-export","version":1,"last_item":4294967295,"last_pull":4294967295,"last_scheduled":4294967295}
{"type":"end","lines":1}
`

// Each build goes on with a database that the other has written. Its ids have more than 32 bits,
// and so have its times, even in seconds.
func TestBuildsOf32And64BitsShareADatabase(t *testing.T) {
	narrow, wide := builds[0], build{driver: "wasm", path: filepath.Join(t.TempDir(), "tundish")}
	t.Setenv("GOARCH", "amd64")
	if err := programs.Put(wide.path, "wasm"); err != nil {
		t.Fatal(err)
	}
	if class(t, narrow) != elf.ELFCLASS32 || class(t, wide) != elf.ELFCLASS64 {
		t.Fatalf("the programs are %v and %v", class(t, narrow), class(t, wide))
	}
	t.Run("32 then 64", func(t *testing.T) { handOver(t, narrow, wide) })
	t.Run("64 then 32", func(t *testing.T) { handOver(t, wide, narrow) })
}

func class(t *testing.T, b build) elf.Class {
	program, err := elf.Open(b.path)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	return program.Class
}

func handOver(t *testing.T, first, second build) {
	dir := t.TempDir()
	prints := func(b build, line, want string) {
		t.Helper()
		if got := run(t, b, dir, "", strings.Fields(line)...); !strings.Contains(got, want) {
			t.Errorf("tundish %s prints %q, want %q", line, got, want)
		}
	}
	run(t, first, dir, exportWithLargeIDs, "import")
	prints(first, "subscribe s --as w --queue q --consume on-ack --filter .id>4294967295", "")
	prints(first, "publish q 9007199254740993", "4294967296")
	prints(first, "publish q 0 --at 2110-01-01T00:00:00Z", "scheduled 4294967296")
	prints(first, "send bob Ready? --as ann", "4294967297")
	prints(first, "outbox accept web s1 hello --id one", "ob_")

	prints(second, "pull s --as w", "#4294967296] 9007199254740993")
	prints(second, "list q --scheduled", `"at":4417977600`)
	prints(second, "reply 4294967297 Yes. --as bob", "4294967298")
	prints(second, "outbox accept web s1 hello --id one", "duplicate")
	if one, other := run(t, first, dir, "", "export"), run(t, second, dir, "", "export"); one != other {
		t.Errorf("the exports differ:\n%s\n%s", one, other)
	}

	prints(first, "ack 4294967296 --as w", "")
	prints(first, "pull --due --as ann", "Yes.")
	prints(second, "unschedule 4294967296", "")
	prints(second, "backup "+filepath.Join(dir, "copy.db"), "")
	prints(first, "restore --yes "+filepath.Join(dir, "copy.db"), "")
	prints(first, "show 4294967298", "Yes.")
	prints(second, "publish q 1", "4294967299")
}
