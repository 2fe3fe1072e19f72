//go:build linux && (amd64 || arm64)

package interop_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// fill leaves no room on the disk, or some pages, until the next step is done.
func (r *round) fill() {
	if r.disk == nil || len(r.ends) > 0 {
		return
	}
	end := r.trouble.begin()
	r.disk.fill(4096 * int64(r.rand.IntN(30)))
	r.ends = append(r.ends, func() {
		r.disk.empty()
		end()
	})
}

// damage overwrites a page of the database, and restores a backup. What the page
// held is kept: nobody could read it again.
func (r *round) damage() {
	r.relieve(len(r.ends)) // a restore needs room
	c, ok := r.copied()
	if !ok {
		return
	}
	end := r.trouble.begin()
	defer end()
	file, err := os.OpenFile(r.db, os.O_RDWR, 0)
	if err != nil {
		r.t.Fatal(err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		r.t.Fatal(err)
	}
	page := make([]byte, 4096)
	at := info.Size() / 4096 * int64(r.rand.IntN(1000)) / 1000 * 4096
	_, err = file.ReadAt(page, at)
	_, writeErr := file.WriteAt([]byte(strings.Repeat("damaged ", 512)), at)
	if err := errors.Join(err, writeErr, os.WriteFile(filepath.Join(r.kept, filepath.Base(r.file("page"))), page, 0o600)); err != nil {
		r.t.Fatal(err)
	}
	r.t.Logf("   page %d of %d", at/4096, info.Size()/4096)
	pause(r.t, time.Duration(r.rand.IntN(200))*time.Millisecond)
	if p := r.run("restore", c.path); p.code() != 0 {
		r.t.Errorf("restore over a damaged database: exit %d: %s", p.code(), p.stderr.String())
	}
	r.replaced = append(r.replaced, replacement{copied: c.moment, done: r.next()})
}

// alone does something while nobody is at work and the log is empty, so that the .db
// file alone is the whole database. A hook may have left a log: status folds it.
func (r *round) alone(do func()) {
	r.quietly(func() {
		r.must("status")
		if log, err := os.Stat(r.db + "-wal"); err == nil && log.Size() > 0 {
			r.t.Errorf("nobody uses the database, and its log has still %d bytes", log.Size())
		}
		do()
	})
}

// copy copies the database by hand.
func (r *round) copy() {
	r.alone(func() {
		c := saved{r.file("copy.db"), r.next()}
		r.cp(r.db, c.path)
		r.copies = append(r.copies, c)
	})
}

// put puts a copy back by hand. What was sent since the copy was made is sent again.
func (r *round) put() {
	if c, ok := r.copied(); ok {
		r.alone(func() {
			r.cp(r.db, filepath.Join(r.kept, filepath.Base(r.file("replaced.db"))))
			r.cp(c.path, r.db)
			r.replaced = append(r.replaced, replacement{copied: c.moment, done: r.next()})
			r.resend = true
		})
	}
}

// cp copies a file as the owner of the database does.
func (r *round) cp(from, to string) {
	cmd := exec.Command("cp", from, to)
	cmd.SysProcAttr = r.command().SysProcAttr
	if out, err := cmd.CombinedOutput(); err != nil {
		r.t.Fatalf("%v: %s", err, out)
	}
}

// move exports the inbox and imports it into a new database while nobody is at work.
func (r *round) move() {
	r.quietly(func() {
		moment, path := r.next(), r.file("export.ndjson")
		if r.must("export", path).code() != 0 {
			return
		}
		files, err := filepath.Glob(r.db + "*")
		for _, file := range files {
			err = errors.Join(err, os.Rename(file, filepath.Join(filepath.Dir(file), fmt.Sprint(moment, "-", filepath.Base(file)))))
		}
		if err != nil {
			r.t.Fatal(err)
		}
		r.must("import", path)
		r.replaced = append(r.replaced, replacement{copied: moment, done: r.next(), inbox: true})
	})
}

// root does some of the work as root, as with sudo.
func (r *round) root() {
	if r.owner == 0 {
		return
	}
	commands := [][]string{{"publish", "q", `"by root"`}, {"pull", "all", "--as", "ann"}, {"vacuum"}, {"check"}, {"status"}}
	cmd := r.command(commands[r.rand.IntN(len(commands))]...)
	cmd.SysProcAttr = nil
	r.t.Log("  ", cmd.Args[5:])
	p := r.start(cmd, false)
	<-p.done
	r.blame(p)
	r.receive("all", p.stdout.String())
}

// flood publishes some megabytes at once.
func (r *round) flood() {
	cmd := r.command("publish", "q", "--lines")
	cmd.Stdin = strings.NewReader(strings.Repeat(`"`+strings.Repeat("flood ", 200_000)+"\"\n", 12))
	p := r.start(cmd, false)
	<-p.done
	r.blame(p)
}
