//go:build !linux && !darwin

package process

// These systems do not reveal which terminal shows which conversation, so Codex cannot be woken.

func All() []Process { return nil }

func OpenFiles(int) []string { return nil }

func PIDNamespace() string { return "" }
