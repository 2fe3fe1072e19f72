package librarytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
)

// The test runs itself under strace, which makes every folder look like one of Docker Desktop.
// Rules: STO-5.17, STO-5.19
func TestDockerDesktopFolderNeedsContainerOnly(t *testing.T) {
	const inside = "TUNDISH_TEST_IN_CONTAINER"
	if os.Getenv(inside) == "" {
		play := []string{"-f", "-qq", "-o", os.DevNull, "-e", "trace=statfs", "-e", "inject=statfs:poke_exit=@arg2=636a656a00000000"}
		if exec.Command("strace", append(play, "true")...).Run() != nil {
			t.Skip("strace cannot run here: no file system can be played")
		}
		// With -D, the exit code is the test's own. strace itself sometimes fails when the traced threads end.
		again := exec.Command("strace", append(play, "-D", must(os.Executable()), "-test.run=^"+t.Name()+"$")...)
		again.Env = append(os.Environ(), inside+"=1")
		if out, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	folder := t.TempDir()
	reader := open(t, filepath.Join(folder, "t.db"))
	config := filepath.Join(folder, "alone.yml")
	check(os.WriteFile(config, []byte("format: 1\ndatabase: t.db\ncontainer_only: true\n"), 0o600))
	writer := must(tundish.Open(t.Context(), tundish.Options{Config: config}))
	defer writer.Close()
	service := must(tundish.Open(t.Context(), tundish.Options{Database: filepath.Join(folder, "s.db"), NoConfig: true, ContainerOnly: true}))
	defer service.Close()
	equal(t, "id with the option", must(service.Publish(t.Context(), message("q", "1"))).ID, 1)

	for want := range int64(3) {
		_, err := reader.Publish(t.Context(), message("q", "0"))
		equal(t, "code without the setting", domain.CodeOf(err), domain.Unsupported)
		equal(t, "id with the setting", must(writer.Publish(t.Context(), message("q", "1"))).ID, want+1)
		equal(t, "items that the reader sees", must(reader.Queues(t.Context()))[0].Count, want+1)
	}
}

// The test runs itself in a mount namespace.
// Rules: STO-5.21
func TestServiceCannotChangeAMountedFile(t *testing.T) {
	const inside = "TUNDISH_TEST_IN_CONTAINER"
	if os.Getenv(inside) == "" {
		if exec.Command("unshare", "-rm", "mount", "--bind", os.DevNull, os.DevNull).Run() != nil {
			t.Skip("this user cannot mount files in a namespace")
		}
		again := exec.Command("unshare", "-rm", must(os.Executable()), "-test.run=^"+t.Name()+"$")
		again.Env = append(os.Environ(), inside+"=1")
		if out, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}

	folder := t.TempDir()
	outside, path := filepath.Join(t.TempDir(), "jobs.db"), filepath.Join(folder, "jobs.db")
	check(os.WriteFile(outside, nil, 0o600))
	check(os.WriteFile(path, nil, 0o600))
	check(syscall.Mount(outside, path, "", syscall.MS_BIND, ""))
	t.Cleanup(func() { check(syscall.Unmount(path, syscall.MNT_DETACH)) })
	check(os.Symlink("jobs.db", filepath.Join(folder, "link.db")))

	for _, name := range []string{"jobs.db", "link.db"} {
		box := must(tundish.Open(t.Context(), tundish.Options{Database: filepath.Join(folder, name), NoConfig: true, ContainerOnly: true}))
		_, err := box.Publish(t.Context(), message("q", "1"))
		if domain.CodeOf(err) != domain.Unsupported || !strings.Contains(err.Error(), `jobs.db" is mounted without its folder`) {
			t.Errorf("%s: want a refusal that names the mount, got %v", name, err)
		}
		check(box.Close())
	}
	equal(t, "bytes in the mounted file", must(os.Stat(outside)).Size(), 0)
}
