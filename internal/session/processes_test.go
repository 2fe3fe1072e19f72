//go:build linux || darwin

package session

import (
	"os/exec"
	"slices"
	"testing"
	"time"
)

// The system tells what it takes to tell the terminals of Codex apart.
// Rules: WAKE-7.1
func TestWAKE7_WhatTheSystemTells(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "exec 3>a.lock; echo; read line")
	cmd.Dir = t.TempDir()
	input, _ := cmd.StdinPipe()
	ready, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
	_, _ = ready.Read(make([]byte, 1))
	p, _ := processOf(cmd.Process.Pid)
	if !Runs(p.id) || p.folder != resolve(cmd.Dir) || !slices.Contains(p.args, cmd.Args[2]) || !slices.Contains(openFiles(p.id), "a.lock") {
		t.Errorf("%+v has %q open", p, openFiles(p.id))
	}
	_ = input.Close()
	for end := time.Now().Add(time.Minute); Runs(p.id); <-time.After(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("it counts as running until its exit code is read")
		}
	}
}
