//go:build !linux && !darwin

package process

import (
	"context"
	"errors"
	"syscall"
	"time"
)

func End(int) {}

// Runs reports whether a process runs.
func Runs(int) bool { return false }

// Exists is Runs, but also counts a process that has ended and is still listed.
func Exists(int) bool { return false }

// Detach starts this program as a process of its own.
func Detach(context.Context, []string) error { return errors.ErrUnsupported }

// Detached returns the attributes of a process that outlives its group and its terminal.
func Detached() *syscall.SysProcAttr { return nil }

// Nothing is known about other processes here, so the sessions in a folder share a name.
func All() []Process { return nil }

// Of returns the process with an id. Ok is false if there is none.
func Of(int) (Process, bool) { return Process{}, false }

func Birth(int) string { return "" }

func Namespace() string { return "" }

func LastInput(string) time.Time { return time.Time{} }

func OpenFiles(int) []string { return nil }
