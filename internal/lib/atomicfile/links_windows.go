package atomicfile

import (
	"os"
	"syscall"
)

// hasOtherLinks reports whether a file has more than one name.
func hasOtherLinks(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	var info syscall.ByHandleFileInformation
	return syscall.GetFileInformationByHandle(syscall.Handle(file.Fd()), &info) == nil && info.NumberOfLinks > 1
}
