package session

import (
	"os"
	"path/filepath"
)

const askerEnding = ".asks"

// Ask records that a command of an agent waits for an answer, until release is called or
// the process ends. If that fails, or the folder is empty, nothing is recorded. Then the
// answer to a command that was killed comes later.
func Ask(folder, agent string) (release func()) {
	if folder == "" {
		return func() {}
	}
	return hold(folder, agent+askerEnding)
}

// hold locks a file in a folder until release is called or the process ends. Others can hold it
// too. Nobody removes it, because another command may have just opened it.
func hold(folder, name string) (release func()) {
	if err := os.MkdirAll(folder, 0o700); err == nil {
		if file, err := os.OpenFile(filepath.Join(folder, name), os.O_RDWR|os.O_CREATE, 0o600); err == nil {
			share(file)
			return func() { _ = file.Close() }
		}
	}
	return func() {}
}

// Asks reports whether a command of an agent may wait for an answer.
func Asks(folder, agent string) bool {
	if folder == "" {
		return true
	}
	file, err := os.OpenFile(filepath.Join(folder, agent+askerEnding), os.O_RDWR, 0)
	if err != nil {
		return true // unknown
	}
	defer file.Close()
	return shared(file)
}
