//go:build !linux && !darwin

// Package filelock has no locks on this system, so mail wakes no sessions.
package filelock

import (
	"context"
	"errors"
	"os"
)

func Lock(*os.File) (bool, error) { return false, errors.ErrUnsupported }

func Holder(*os.File) int { return 0 }

func Share(*os.File) {}

func Shared(*os.File) bool { return true }

func Await(context.Context, *os.File) bool { return true }

func Writable(string) bool { return true }
