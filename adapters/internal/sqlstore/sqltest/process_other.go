//go:build !linux

package sqltest

import (
	"errors"
	"os/exec"
	"runtime"
	"testing"
)

var errNoMounts = errors.New(runtime.GOOS + " has no mount namespaces")

func mountSmall(string) error { return errNoMounts }

func mountAlone(string) error { return errNoMounts }

func freeze(string) error { return errNoMounts }

func withMounts(*exec.Cmd) {}

func asNobody(*exec.Cmd) {}

func own(*testing.T, string) {}

func confine(path string) error { return mountSmall(path) }
