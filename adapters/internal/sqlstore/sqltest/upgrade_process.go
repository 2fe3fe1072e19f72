package sqltest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// stepVariable tells the role "die at a step" at which one.
const stepVariable = "TUNDISH_SQLTEST_STEP"

// upgradeRoles are the roles of processes that meet an old database under some hardship.
func upgradeRoles() map[string]func(ctx context.Context, opener Opener, path string) error {
	return map[string]func(context.Context, Opener, string) error{
		"die at a step":          dieAtStep,
		"migrate on a full disk": migrateOnFullDisk,
		"read and write":         readAndWrite,
		"read a mounted file":    readMountedFile,
	}
}

// steppedContext calls act at one of the moments at which a store asks whether its context has ended. A store
// does that before each statement.
type steppedContext struct {
	context.Context
	act func()

	mu        sync.Mutex
	remaining int
}

// Err implements [context.Context].
func (c *steppedContext) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.remaining--; c.remaining == 0 {
		c.act()
	}
	return c.Context.Err()
}

func dieAtStep(ctx context.Context, opener Opener, path string) error {
	step, err := strconv.Atoi(os.Getenv(stepVariable))
	if err != nil {
		return err
	}
	store, err := opener(ctx, path, sqlstore.Options{})
	if err != nil {
		return err
	}
	_, err = count(&steppedContext{Context: ctx, remaining: step, act: die}, store)
	return errors.Join(err, store.Leave())
}

// Rules: STO-6.10
func testUpgradeKilled(t *testing.T, opener Opener) {
	stride := 1
	if testing.Short() {
		stride = 9
	}

	original := oldSchemaPlace(t, opener, 5)
	before := original.dumpAll(t)

	kills := 0
	for step := 1; ; step += stride {
		p := original.clone(t)
		atStep := func(cmd *exec.Cmd) { cmd.Env = append(cmd.Env, fmt.Sprintf("%s=%d", stepVariable, step)) }
		_, stderr, err := begin(t, "die at a step", p.path, atStep).end()
		if strings.Contains(stderr, "code ") {
			t.Fatalf("step %d: %s", step, stderr)
		}

		requireUnchangedOrMigrated(t, p, before)
		if err == nil {
			break
		}
		kills++
	}
	if kills*stride < 30 {
		t.Errorf("only %d processes were killed", kills)
	}
}

// migrateOnFullDisk moves the database to a disk that has no room for its copy, and tries to read it. It prints
// whether the file is unchanged, and how many files remain.
func migrateOnFullDisk(ctx context.Context, opener Opener, path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := mountSmall(path); err != nil {
		fmt.Println("no mount:", err)
		return nil
	}
	if err := os.WriteFile(path, content, 0o600); err != nil {
		return err
	}

	store, err := opener(ctx, path, sqlstore.Options{})
	if err != nil {
		return err
	}
	_, refusal := count(ctx, store)
	closeErr := store.Close()
	after, readErr := os.ReadFile(path)
	files, globErr := filepath.Glob(filepath.Dir(path) + "/*")
	fmt.Printf("unchanged: %t, files: %d\n", bytes.Equal(after, content), len(files))
	return errors.Join(refusal, closeErr, readErr, globErr)
}

// Rules: STO-6.10
func testUpgradeFullDisk(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 2)
	p.raw(t, "UPDATE item SET payload = json_quote(hex(zeroblob(60000))) WHERE id = 1") // the disk has 300 KiB

	stdout, stderr, _ := begin(t, "migrate on a full disk", p.path, withMounts).end()
	if strings.Contains(stdout, "no mount") {
		t.Skip(stdout)
	}
	same(t, "the disk", stdout, "unchanged: true, files: 1")
	if want := fmt.Sprintf("code %d: cannot upgrade", domain.Full); !strings.HasPrefix(stderr, want) || !strings.Contains(stderr, "free 1 MiB") {
		t.Errorf("got %q, want %s and the space to free", stderr, want)
	}
}

// readAndWrite prints a state and the findings of a check, and then tries to publish.
func readAndWrite(ctx context.Context, opener Opener, path string) error {
	store, err := opener(ctx, path, sqlstore.Options{})
	if err != nil {
		return err
	}
	readErr := printCursor(ctx, store)
	findings, checkErr := store.Check(ctx)
	fmt.Printf("%d findings\n", len(findings))
	return errors.Join(readErr, checkErr, publish(ctx, store), store.Leave())
}

func printCursor(ctx context.Context, store storage.Store) error {
	return store.View(ctx, func(r storage.Reader) error {
		state, err := r.State("cursor")
		fmt.Printf("version %d, ", state.Version)
		return err
	})
}

// readMountedFile reads a database that is mounted without its folder, before and after it gets the content of the
// file "later" beside it.
func readMountedFile(ctx context.Context, opener Opener, path string) error {
	if err := mountAlone(path); err != nil {
		fmt.Println("no mount:", err)
		return nil
	}
	later, err := os.ReadFile(filepath.Join(filepath.Dir(path), "later"))
	if err != nil {
		return err
	}
	store, err := opener(ctx, path, sqlstore.Options{})
	if err != nil {
		return err
	}
	return errors.Join(printCursor(ctx, store), os.WriteFile(path, later, 0o600), printCursor(ctx, store), publish(ctx, store), store.Close())
}

// readThroughCopy plays a role that cannot change the database, and demands that it leaves no file behind.
func readThroughCopy(t *testing.T, p Place, role string, change func(*exec.Cmd)) (stdout, stderr string) {
	t.Helper()
	temp := t.TempDir()
	must(t, os.Chmod(temp, 0o777)) // the process may run as another user
	stdout, stderr, _ = begin(t, role, p.path, func(cmd *exec.Cmd) {
		change(cmd)
		cmd.Env = append(cmd.Env, "TMPDIR="+temp)
	}).end()
	if strings.Contains(stdout, "no mount") {
		t.Skip(stdout)
	}

	if left, err := os.ReadDir(temp); len(left) > 0 || err != nil {
		t.Errorf("the temporary folder holds %v, %v", left, err)
	}
	same(t, "the version", p.version(t), "4")
	same(t, "the copies", p.oldCopies(), []string(nil))
	return stdout, stderr
}

// Rules: STO-6.14
func testReadOnlyOldFile(t *testing.T, opener Opener) {
	needs(t, "file modes")
	p := oldSchemaPlace(t, opener, 4)
	p.raw(t, "PRAGMA journal_mode = DELETE") // as in a backup
	own(t, p.path)
	own(t, filepath.Dir(p.path))
	must(t, os.Chmod(filepath.Dir(p.path), 0o500))
	defer os.Chmod(filepath.Dir(p.path), 0o700)

	stdout, stderr := readThroughCopy(t, p, "read and write", asNobody)
	same(t, "the output", stdout, "version 4, 0 findings")
	if want := fmt.Sprintf("code %d: ", domain.Denied); !strings.HasPrefix(stderr, want) || strings.Contains(stderr, "\n") {
		t.Errorf("got %q, want one error with %s", stderr, want)
	}
}

// Rules: STO-6.14
func testMountedOldFile(t *testing.T, opener Opener) {
	p, later := oldSchemaPlace(t, opener, 4), oldSchemaPlace(t, opener, 4)
	later.raw(t, "DELETE FROM counter;"+oldState("cursor", 5, strings.Repeat("longer", 1000), 0))
	must(t, os.Rename(later.path, filepath.Join(filepath.Dir(p.path), "later")))

	stdout, stderr := readThroughCopy(t, p, "read a mounted file", withMounts)
	same(t, "the output", stdout, "version 4, version 5,")
	if !strings.Contains(stderr, "is mounted without its folder") || strings.Contains(stderr, "\n") {
		t.Errorf("got %q, want only the refusal of the publish", stderr)
	}
}
