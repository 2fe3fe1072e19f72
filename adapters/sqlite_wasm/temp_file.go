package sqlitewasm

import (
	"errors"
	"io"
	"os"

	"github.com/ncruces/go-sqlite3/vfs"
)

// tempFile is a temporary file of SQLite in a folder of our choice. Only one connection uses it, and
// nothing in it has to survive a crash, so it needs neither locks nor syncs.
type tempFile struct {
	*os.File
	named bool // Close must remove it, because Windows cannot remove an open file
}

func createTempFile(folder string) (vfs.File, error) {
	file, err := os.CreateTemp(folder, "tundish-*.tmp")
	if err != nil {
		return nil, err
	}
	return tempFile{File: file, named: os.Remove(file.Name()) != nil}, nil
}

// Close implements [vfs.File].
func (f tempFile) Close() error {
	err := f.File.Close()
	if f.named {
		err = errors.Join(err, os.Remove(f.Name()))
	}
	return err
}

// Size implements [vfs.File].
func (f tempFile) Size() (int64, error) { return f.Seek(0, io.SeekEnd) }

// Sync implements [vfs.File].
func (tempFile) Sync(vfs.SyncFlag) error { return nil }

// Lock implements [vfs.File].
func (tempFile) Lock(vfs.LockLevel) error { return nil }

// Unlock implements [vfs.File].
func (tempFile) Unlock(vfs.LockLevel) error { return nil }

// CheckReservedLock implements [vfs.File].
func (tempFile) CheckReservedLock() (bool, error) { return false, nil }

// SectorSize implements [vfs.File].
func (tempFile) SectorSize() int { return 4096 }

// DeviceCharacteristics implements [vfs.File].
func (tempFile) DeviceCharacteristics() vfs.DeviceCharacteristic { return 0 }
