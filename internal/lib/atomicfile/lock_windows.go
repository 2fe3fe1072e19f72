package atomicfile

import (
	"os"

	"golang.org/x/sys/windows"
)

// lock does nothing on Windows, where isLocked only needs to detect that the file is open.
func lock(*os.File) {}

// isLocked reports whether a process is writing the file at path, or may be.
func isLocked(path string) bool {
	alone, err := windows.CreateFile(windows.StringToUTF16Ptr(path), windows.GENERIC_READ, 0, nil, windows.OPEN_EXISTING, 0, 0)
	return err != nil || windows.CloseHandle(alone) != nil
}
