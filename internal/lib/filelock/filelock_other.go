//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || windows)

package filelock

import (
	"errors"
	"os"
	"syscall"
)

// This system has no file locks. Lock always fails, so mail cannot wake sessions here.

func Lock(*os.File) (bool, error) { return false, errors.ErrUnsupported }

func Holder(*os.File) int { return 0 }

func Share(*os.File) {}

func tryExclusive(*os.File) error { return errors.ErrUnsupported }

const errTaken = syscall.EBUSY

func Writable(string) bool { return true }
