//go:build linux && (amd64 || arm64)

package interop_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// step is something that people or machines do around the mail.
type step struct {
	name   string
	weight int // how often it comes, beside the others
	do     func(*round)
}

// monkeySteps are all that the monkey can do. A new one needs a line here.
func monkeySteps() []step {
	return []step{
		{"vacuum", 3, func(r *round) { r.must("vacuum") }},
		{"purge", 2, (*round).purge},
		{"delete", 2, (*round).delete},
		{"backup", 4, (*round).backup},
		{"restore", 3, (*round).restore},
		{"export", 2, (*round).export},
		{"interrupt", 5, (*round).interrupt},
		{"kill", 6, (*round).kill},
		{"stop", 4, (*round).stop},
		{"pager", 2, (*round).pager},
		{"clock", 3, (*round).clock},
		{"fill", 3, (*round).fill},
		{"damage", 3, (*round).damage},
		{"copy", 2, (*round).copy},
		{"put", 2, (*round).put},
		{"move", 2, (*round).move},
		{"root", 3, (*round).root},
		{"flood", 1, (*round).flood},
	}
}

// choose picks the steps of a round, or takes those whose names are given.
func (r *round) choose(names string) (chosen []step) {
	r.t.Helper()
	all := monkeySteps()
	for _, name := range strings.Fields(names) {
		i := slices.IndexFunc(all, func(s step) bool { return s.name == name })
		if i < 0 {
			r.t.Fatalf("there is no step %q", name)
		}
		chosen = append(chosen, all[i])
	}
	var urn []step
	for _, s := range all {
		urn = append(urn, slices.Repeat([]step{s}, s.weight)...)
	}
	for n := 3 + r.rand.IntN(8); names == "" && len(chosen) < n; {
		chosen = append(chosen, urn[r.rand.IntN(len(urn))])
	}
	for _, s := range chosen {
		r.names = append(r.names, s.name)
	}
	return chosen
}

// purge removes what is a second old.
func (r *round) purge() {
	created := r.now()
	r.must("purge", "q", "--before", fmt.Sprint("@", created), "--yes")
	r.purged = append(r.purged, promise{created: created, acked: r.next()})
}

// delete deletes a subscription that nobody of the crew reads.
func (r *round) delete() {
	r.must("subscribe", "extra", "--as", "eve", "--queue", "q")
	r.must("pull", "extra", "--as", "eve")
	r.must("delete", "extra", "--yes")
}

// saved is a copy of the database.
type saved struct {
	path   string
	moment int64 // what was acknowledged before is in it
}

// file is a path for a file that a step makes.
func (r *round) file(name string) string {
	return filepath.Join(r.dir, strconv.FormatInt(r.next(), 10)+"-"+name)
}

func (r *round) backup() {
	c := saved{r.file("backup.db"), r.next()}
	if r.must("backup", c.path).code() == 0 {
		r.copies = append(r.copies, c)
	}
}

// copied picks a copy of the database, and makes the first one.
func (r *round) copied() (saved, bool) {
	if len(r.copies) == 0 {
		r.backup()
	}
	if len(r.copies) == 0 { // the disk is full, say
		return saved{}, false
	}
	return r.copies[r.rand.IntN(len(r.copies))], true
}

// restore takes back a backup. What is younger is in the file that is set aside.
func (r *round) restore() {
	if c, ok := r.copied(); ok {
		r.must("restore", c.path)
		r.replaced = append(r.replaced, replacement{copied: c.moment, done: r.next()})
	}
}

// export exports the inbox, and publishes some of it again.
func (r *round) export() {
	path := r.file("export.ndjson")
	if r.must("export", path).code() == 0 {
		r.must("import", path, "--items")
	}
}

// interrupt presses Ctrl-C, or now and then kills, while a command works on the whole
// database. After Ctrl-C no unfinished copy may be left.
func (r *round) interrupt() {
	c, ok := r.copied()
	if !ok {
		return
	}
	created := r.now()
	commands := [][]string{
		{"vacuum"}, {"purge", "q", "--before", fmt.Sprint("@", created), "--yes"}, {"backup", r.file("backup.db")},
		{"restore", c.path}, {"export", r.file("export.ndjson")},
	}
	args := commands[r.rand.IntN(len(commands))]
	r.t.Log("  ", args)
	p := r.start(r.command(args...), false)
	if !p.endsWithin(time.Duration(r.rand.IntN(100)) * time.Millisecond) {
		p.hurt.Store(true)
		p.signal([]syscall.Signal{syscall.SIGINT, syscall.SIGINT, syscall.SIGKILL}[r.rand.IntN(3)])
	}
	<-p.done
	for _, dir := range []string{r.dir, filepath.Dir(r.db)} {
		parts, err := filepath.Glob(filepath.Join(dir, "*.part*"))
		if err != nil || len(parts) > 0 && p.code() != -1 {
			r.t.Errorf("%q leaves %q, %v", args, parts, err)
		}
		for _, part := range parts {
			_ = os.Remove(part) // a later step looks again
		}
	}
	switch args[0] {
	case "purge":
		r.purged = append(r.purged, promise{created: created, acked: r.next()})
	case "restore":
		r.replaced = append(r.replaced, replacement{copied: c.moment, done: r.next()})
	}
}

func (r *round) kill() {
	if p := r.pick(); p != nil {
		r.t.Log("  ", p.cmd.Args[5:])
		p.hurt.Store(true)
		p.signal(syscall.SIGKILL)
	}
}

// stop stops a process until the next step is done. Others may meet its locks.
func (r *round) stop() {
	if p := r.pick(); p != nil {
		r.t.Log("  ", p.cmd.Args[5:])
		p.hurt.Store(true)
		p.signal(syscall.SIGSTOP)
		end := r.trouble.begin()
		r.ends = append(r.ends, func() {
			p.signal(syscall.SIGCONT)
			end()
		})
	}
}

// pager lists the queue into a pipe that nobody reads until the next step is done.
func (r *round) pager() {
	cmd := r.command("list", "q", "--limit", "-1")
	out, err := cmd.StdoutPipe()
	if err != nil {
		r.t.Fatal(err)
	}
	p := r.start(cmd, true)
	r.ends = append(r.ends, func() {
		p.hurt.Store(true)
		_ = out.Close() // the pager is left
		<-p.done
	})
}

// clock sets the round's clock, far back or ahead.
func (r *round) clock() {
	hours := []int64{-3, -1, 1, 3, 48}[r.rand.IntN(5)]
	r.aged = r.aged || hours > 24
	r.ahead.Store(3600 * hours)
	r.askToEnd() // the worker goes by the machine's clock
}
