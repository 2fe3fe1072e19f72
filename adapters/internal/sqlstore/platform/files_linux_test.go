package platform

import (
	"testing"
)

// STO-5: the numbers are those of statfs(2).
// Rules: STO-5.6
func TestStatfsNumbersNameTheirFileSystems(t *testing.T) {
	for number, want := range map[int64]string{
		0x6969: "nfs", 0x517B: "smb", 0xFE534D42: "smb2", 0xFF534D42: "cifs", 0x5346414F: "afs",
		0x01021997: "9p", 0x6A656A63: "fakeowner", 0xEF53: "", 0x01021994: "",
		int64(int32(-0x00ACB2BE)): "cifs", // where the number has a sign
	} {
		if got := fsNameByMagic(number); got != want {
			t.Errorf("%#x: %q, want %q", number, got, want)
		}
	}
}

// Rules: STO-5.6
func TestFuseTypeIsReadFromTheMountTable(t *testing.T) {
	const line = "36 35 0:51 / /home/x/remote rw,nosuid shared:1 - fuse.sshfs user@host:/ rw"
	if kind, ok := parseMountLine(line, "0:51"); !ok || kind != "fuse.sshfs" {
		t.Errorf("mountKind is %q, %v", kind, ok)
	}
	for _, other := range []string{"0:5", "36:35", ""} {
		if kind, ok := parseMountLine(line, other); ok {
			t.Errorf("device %q is %q", other, kind)
		}
	}
}
