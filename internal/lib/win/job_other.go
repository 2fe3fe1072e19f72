//go:build !windows

package win

import "os/exec"

// RunTied runs a program. Only the version for Windows ties it to this process.
func RunTied(cmd *exec.Cmd) error { return cmd.Run() }

// Group does nothing on this system, where callers use process groups instead.
func Group(int) (release func(kill bool)) { return func(bool) {} }
