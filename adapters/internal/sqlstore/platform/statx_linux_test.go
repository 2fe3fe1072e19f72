package platform

import "testing"

// Rules: STO-5.17
func TestRootMountIsToldFromOthers(t *testing.T) {
	if _, isKnown := mountID("/"); !isKnown {
		t.Skip("this kernel does not identify mounts")
	}
	for folder, want := range map[string]bool{"/": true, "/proc/..": true, "/proc": false, "/no/such/folder": false} {
		if got := IsOnRootMount(folder); got != want {
			t.Errorf("IsOnRootMount(%q) = %v, want %v", folder, got, want)
		}
	}
}
