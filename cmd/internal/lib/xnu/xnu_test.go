package xnu

import (
	"slices"
	"testing"
)

// layout returns so many bytes, with some texts at their offsets.
func layout(size int, fields map[int]string) []byte {
	raw := make([]byte, size)
	for at, text := range fields {
		copy(raw[at:], text)
	}
	return raw
}

func TestProcessIsDecodedFromKernelData(t *testing.T) {
	answers := map[[3]int][]byte{
		{2, 9, 0}: layout(2352, map[int]string{151: "x/Users/ann/my app", 1328: "/"}),
		{2, 1, 0}: layout(24, map[int]string{0: "\x03", 4: "\x02", 8: "\x04", 12: "\x01", 16: "\x05", 20: "\x01"}), // a socket, a file, a closed one
		{3, 2, 4}: layout(1200, map[int]string{175: "x/a.lock"}),
	}
	p := Process(func(call, flavor, arg, size int) []byte {
		if answer := answers[[3]int{call, flavor, arg}]; len(answer) <= size {
			return answer
		}
		return nil
	})
	if p.Folder() != "/Users/ann/my app" || !slices.Equal(p.Files(), []string{"/a.lock"}) {
		t.Errorf("it works in %q with %q", p.Folder(), p.Files())
	}
}

// Rules: SES-7.3
func TestArgumentsAndEnvironmentAreToldApart(t *testing.T) {
	const command = "\x04\x00\x00\x00/bin/codex\x00\x00\x00codex\x00\x00a b\x00TUNDISH_AS=argument\x00"
	for rest, want := range map[string][]string{
		"HOME=/\x00TUNDISH_AS=ann\x00\x00\x00ptr_munge=\x00": {"HOME=/", "TUNDISH_AS=ann", "ptr_munge="},
		"": nil, // a restricted program
	} {
		args, environment := Arguments([]byte(command + rest))
		if !slices.Equal(args, []string{"codex", "", "a b", "TUNDISH_AS=argument"}) || !slices.Equal(environment, want) {
			t.Errorf("the arguments are %q, and the environment is %q; want %q", args, environment, want)
		}
	}
}

func connection(ports, user string) []byte {
	return slices.Concat(
		layout(104, map[int]string{0: "\x68", 4: "\x10", 16: ports}),
		layout(104, map[int]string{0: "\x68", 4: "\x01", 64: user}),
		layout(208, map[int]string{0: "\xcc", 4: "\x20"}), // with padding
	)
}

// Rules: SEC-3.4
func TestSocketsAreMappedToTheirUsers(t *testing.T) {
	head := layout(24, map[int]string{0: "\x18", 4: "\x01"})
	table := slices.Concat(head, connection("\xc0\x00\x1e\x25", "\xf5\x01"), connection("\x1e\x25\xc0\x00", "\xf6\x01"), head)
	for ports, want := range map[[2]int][]int{{7717, 49152}: {501}, {49152, 7717}: {502}, {49153, 7717}: nil} {
		if got := socketUsers(table, ports[0], ports[1]); !slices.Equal(got, want) {
			t.Errorf("%v belongs to %v, want %v", ports, got, want)
		}
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add([]byte{})
	f.Add(append(make([]byte, 24), connection("", "")...))
	f.Fuzz(func(t *testing.T, raw []byte) {
		p := Process(func(_, _, _, _ int) []byte { return raw })
		args, environment := Arguments(raw)
		if n := max(len(p.Folder()), len(p.Files()), len(args)+len(environment), len(socketUsers(raw, 0, 0))); n > len(raw) {
			t.Errorf("%d results from %d bytes", n, len(raw))
		}
	})
}
