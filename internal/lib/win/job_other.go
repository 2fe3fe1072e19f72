//go:build !windows

package win

import "os/exec"

// RunTied runs a program.
func RunTied(cmd *exec.Cmd) error { return cmd.Run() }

// Group does nothing: there are process groups.
func Group(int) (release func(kill bool)) { return func(bool) {} }
