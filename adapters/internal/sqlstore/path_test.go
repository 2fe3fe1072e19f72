package sqlstore

import (
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/platform"
)

// Network file systems are refused. Shared ones cause a warning.
// Rules: STO-5.6, STO-5.17, SETUP-9.3
func TestNetworkFileSystemsAreRefusedAndSharedOnesWarn(t *testing.T) {
	for kind, want := range map[string]suitability{
		"nfs": fsUnsuitable, "nfs4": fsUnsuitable, "smb2": fsUnsuitable, "cifs": fsUnsuitable, "smbfs": fsUnsuitable,
		"afs": fsUnsuitable, "afpfs": fsUnsuitable, "fuse.sshfs": fsUnsuitable,
		"9p": fsDoubtful, "virtiofs": fsDoubtful,
		"fakeowner": fsLockless, "fuse.grpcfuse": fsLockless, "fuse.osxfs": fsLockless,
		"": fsSuitable, "ext4": fsSuitable, "apfs": fsSuitable,
		"fuse": fsUnknown, "fuse.bindfs": fsUnknown, "fuse.gocryptfs": fsUnknown, "fuseblk": fsUnknown, "macfuse": fsUnknown, "osxfuse": fsUnknown,
	} {
		if got := classifyFS(kind); got != want {
			t.Errorf("classifyFS(%q) = %v, want %v", kind, got, want)
		}
	}
}

// A local folder is fine.
// Rules: STO-5.6
func TestLocalFolderIsAccepted(t *testing.T) {
	if kind := platform.FileSystem(t.TempDir()); classifyFS(kind) == fsUnsuitable {
		t.Errorf("a temporary folder is on %q", kind)
	}
	if kind := platform.FileSystem("/proc"); classifyFS(kind) != fsSuitable {
		t.Errorf("/proc is on %q", kind)
	}
}

// The list of migrations leads to the schema of today, in rising order.
func TestMigrationsLeadToTheCurrentSchemaInOrder(t *testing.T) {
	last := int64(inboxSchema - 1)
	for _, m := range migrations() {
		if m.version != last+1 {
			t.Errorf("version %d follows %d", m.version, last)
		}
		last = m.version
	}
	if last != schemaVersion {
		t.Errorf("the last migration leads to %d, not %d", last, schemaVersion)
	}
}
