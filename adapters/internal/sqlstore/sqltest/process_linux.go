package sqltest

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// mountSmall puts a small file system of its own in the folder of path, for
// this process only.
func mountSmall(path string) error {
	return syscall.Mount("none", filepath.Dir(path), "tmpfs", 0, "size=300k")
}

// mountAlone mounts the file at path onto itself, as a container does that gets the file without its folder.
func mountAlone(path string) error {
	return syscall.Mount(path, path, "", syscall.MS_BIND, "")
}

// freeze makes what mountSmall mounted read-only.
func freeze(path string) error {
	return syscall.Mount("none", filepath.Dir(path), "", syscall.MS_REMOUNT|syscall.MS_RDONLY, "")
}

// confine makes everything but the folder of path read-only, for a process that was started withMounts.
func confine(path string) error {
	if err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}); err != nil {
		return err
	}
	return syscall.Mount("none", filepath.Dir(path), "tmpfs", 0, "mode=700")
}

// withMounts lets a process mount.
func withMounts(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
	}
}

// asNobody takes the rights of the superuser from a process, if this one has
// them. It starts through a path that needs no rights on folders.
func asNobody(cmd *exec.Cmd) {
	if os.Getuid() != 0 {
		return
	}
	const nobody = 65534
	cmd.Path = "/proc/self/exe"
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
}

// own gives path to whom asNobody makes a process, and opens the way to it.
func own(t *testing.T, path string) {
	t.Helper()
	if os.Getuid() != 0 {
		return
	}
	const nobody = 65534
	if err := os.Chown(path, nobody, nobody); err != nil {
		t.Fatal(err)
	}
	for dir := filepath.Dir(path); len(dir) > len(os.TempDir()); dir = filepath.Dir(dir) {
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
}
