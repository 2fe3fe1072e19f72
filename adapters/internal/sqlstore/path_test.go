package sqlstore

import "testing"

// Network file systems are refused. Shared ones are read-only, or cause a warning.
// Rules: STO-5.6, STO-5.17, SETUP-9.3
func TestNetworkFileSystemsAreToldFromSharedAndLocalOnes(t *testing.T) {
	for kind, want := range map[string]suitability{
		"nfs": fsUnsuitable, "nfs4": fsUnsuitable, "smb2": fsUnsuitable, "cifs": fsUnsuitable, "smbfs": fsUnsuitable,
		"afs": fsUnsuitable, "afpfs": fsUnsuitable, "fuse.sshfs": fsUnsuitable,
		"9p": fsDoubtful, "virtiofs": fsLockless, "fuse.virtiofs": fsLockless,
		"fakeowner": fsLockless, "fuse.grpcfuse": fsLockless, "fuse.osxfs": fsLockless,
		"": fsSuitable, "ext4": fsSuitable, "apfs": fsSuitable,
		"fuse": fsUnknown, "fuse.bindfs": fsUnknown, "fuse.gocryptfs": fsUnknown, "fuseblk": fsUnknown, "macfuse": fsUnknown, "osxfuse": fsUnknown,
	} {
		if got := classifyFS(kind, func() bool { return false }); got != want {
			t.Errorf("classifyFS(%q) = %v, want %v", kind, got, want)
		}
	}
}

// Rules: STO-5.17
func TestOnlyVirtiofsIsSuitableAsTheRootMount(t *testing.T) {
	for kind, want := range map[string]suitability{
		"virtiofs": fsSuitable, "fuse.virtiofs": fsSuitable, "9p": fsDoubtful, "fakeowner": fsLockless, "nfs": fsUnsuitable,
	} {
		if got := classifyFS(kind, func() bool { return true }); got != want {
			t.Errorf("classifyFS(%q) = %v, want %v", kind, got, want)
		}
	}
}

// A local folder is fine.
// Rules: STO-5.6
func TestLocalFolderIsAccepted(t *testing.T) {
	if kind, suits := fileSystemOf(t.TempDir()); suits == fsUnsuitable {
		t.Errorf("a temporary folder is on %q", kind)
	}
	if kind, suits := fileSystemOf("/proc"); suits != fsSuitable {
		t.Errorf("/proc is on %q", kind)
	}
}
