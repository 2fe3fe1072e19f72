//go:build unix

package main_test

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/internal/test/short"
)

// The scripts in testdata/server need a server. Those that were written for files answer the
// same on one, direct and through a pooler: a program in the place of tundish makes schemas
// of their files. Few of them run if there is not much time.
// Rules: SRV-5.1
func TestServer(t *testing.T) {
	short.Skip(t)
	server := pgtest.Start(t, pgtest.Settings{Pooled: true})
	standIn := filepath.Join(t.TempDir(), "tundish")
	if err := errors.Join(compile(standIn, "./testdata/onserver"), os.Symlink(standIn, standIn+"-net")); err != nil {
		t.Fatal(err)
	}
	files := slices.Concat(scripts(t, "reference"), scripts(t, "script"))
	files = slices.DeleteFunc(files, func(path string) bool {
		name := scriptName(path)
		return aboutFiles()[name] != "" || os.Getenv("TUNDISH_SLOW") == "" && !slices.Contains(sample(), name)
	})
	for name, address := range map[string]string{"direct": server.Address(""), "pooled": server.Pooled("")} {
		b := builds[0]
		b.direct = name == "direct"
		b.env = append(clientEnv(t, address), "ONSERVER="+b.path, "SERVER=postgres:///?schema=")
		t.Run(name, func(t *testing.T) {
			runScripts(t, b, scripts(t, "server"))
			t.Run("page", func(t *testing.T) { visitPage(t, b, "--db=postgres:///?schema=page_"+name) })
			b.path = standIn
			runScripts(t, b, files)
		})
	}
}

// clientEnv says to programs where a server is.
func clientEnv(t *testing.T, address string) []string {
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	return []string{"PGHOST=" + u.Query().Get("host"), "PGPORT=" + u.Query().Get("port"), "PGUSER=" + pgtest.User, "PGDATABASE=postgres"}
}

func sample() []string {
	return []string{
		"ack-outcomes", "due-order", "lease-retry-first", "publish-ids", "retention-age", "one-on-ack", "outbox-run", "seek", "init-remove-status",
		"answers", "outbox-show", "parked", "surprises", "work", "subscribe-one-rule",
	}
}

// aboutFiles gives the reasons why scripts cannot run on a server.
func aboutFiles() map[string]string {
	const (
		file    = "it looks at the file of the database, or changes it"
		backup  = "it makes or restores a backup"
		quotes  = "it expects a command line with a path, which has no quotation marks"
		width   = "it expects a command line that is not longer than with a path"
		program = "it needs tundish itself, or a call without --db"
		long    = "it publishes ten thousand items, one by one"
		sandbox = "it expects that a sandbox is given the folder of the database"
		asker   = "it expects a reply to see that the asking command has ended, which only a lock beside a file shows"
		quick   = "a publish runs filters for 20 ms, and may ask the server meanwhile"
	)
	return map[string]string{
		"check-and-config-location": file, "config": file, "database": file, "doctor": file, "doctor-file-system": file, "export": file,
		"database-mounted": file, "deleted-log": file, "hook-full-disk": file, "misspelled-database": file, "paths-through-links": file,
		"outbox-short-id": file, "outbox-unreadable": file, "read": file, "rule-broken-rules": file, "rule-damage": file, "rule-network-files": file,
		"migrate-commands": file, "migrate-full-disk": file, "migrate-hooks": file, "migrate-live-send": file,
		"migrate-mounted": file, "migrate-terminal": file,
		"backup": backup, "delete": backup, "restore": backup, "restore-damaged": backup, "restore-outbox": backup, "vacuum": backup, "wait": backup,
		"hook-project": quotes, "init": quotes, "init-wake": quotes, "recipes": quotes, "send": quotes,
		"plugin": quotes, "sessions": program, "shown-flags": quotes, "subscribe-again": quotes, "recipes-here": width, "status-people": width,
		"init-allow": file, "rule-docker-desktop": file, "send_late_reply": file, "hook-off-path": program, "unsend": program,
		"init-instructions": quotes, "init-meant": sandbox, "init-off": sandbox, "init-sessions": sandbox, "late-answer": asker,
		"slow-default-retention": long, "counters-reported-once": quick,
		"absent": program, "ignored-variable": program, "net": program, "output-closed": program, "server-address": program,
	}
}
