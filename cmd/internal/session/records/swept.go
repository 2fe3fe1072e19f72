package records

import (
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// IsSweepCurrent reports whether a search for ended sessions (a sweep) ran within the last minute,
// and all hosts that it found alive still exist. It must be cheap, because every publish calls it,
// so it reads no records. As a result, it can take a minute to notice that a host is a zombie, that
// its process id was reused, or that a host in another container has ended.
func (r *Store) IsSweepCurrent() bool {
	file, err := home.Open(r.file(sweptFile))
	if err != nil {
		return false
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || time.Since(info.ModTime()).Abs() >= time.Minute {
		return false
	}
	ids, err := io.ReadAll(file)
	return err == nil && !slices.ContainsFunc(strings.Fields(string(ids)), func(text string) bool {
		id, _ := strconv.Atoi(text)
		return !process.Exists(id)
	})
}

// MarkSwept records the process ids of the hosts that a sweep has found alive.
func (r *Store) MarkSwept(ids []string) {
	_ = os.WriteFile(r.file(sweptFile), []byte(strings.Join(ids, " ")+"\n"), 0o600) // on failure, the next publish sweeps again
}
