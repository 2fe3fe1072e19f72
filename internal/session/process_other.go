//go:build !linux && !darwin

package session

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"
)

// This system has no locks that tell which process has them, so mail wakes no sessions.
func lock(*os.File) (bool, error) { return false, errors.ErrUnsupported }

func holder(*os.File) int { return 0 }

func end(int) {}

func share(*os.File) {}

func shared(*os.File) bool { return true }

// Runs reports whether a process runs.
func Runs(int) bool { return false }

func processExists(int) bool { return false }

// Detach starts this program as a process of its own.
func Detach(context.Context, []string) error { return errors.ErrUnsupported }

func detached() *syscall.SysProcAttr { return nil }

// Nothing is known about other processes here, so the sessions in a folder share a name.
func processes() []process { return nil }

func processOf(int) (process, bool) { return process{}, false }

func birth(int) string { return "" }

func namespace() string { return "" }

func exclude(*os.File) bool { return true }

func writable(string) bool { return true }

func lastRead(string) time.Time { return time.Time{} }

func openFiles(int) []string { return nil }
