package cli

import (
	"bufio"
	"slices"
	"strings"
	"testing"
)

// writeSizes records the length of each write.
type writeSizes []int

func (sizes *writeSizes) Write(p []byte) (int, error) {
	*sizes = append(*sizes, len(p))
	return len(p), nil
}

// A second write would fail once head or grep -q has read the first, and so make tundish --help exit 1.
func TestALongHelpIsOneWrite(t *testing.T) {
	var sizes writeSizes
	env := NewEnv(Program{})
	env.text = bufio.NewWriter(&sizes)
	help := strings.Repeat("x", 2*env.text.Size())

	env.Print("%s", help)
	if err := env.text.Flush(); err != nil {
		t.Fatal(err)
	}

	if want := (writeSizes{len(help)}); !slices.Equal(sizes, want) {
		t.Errorf("the writes have the sizes %v, want %v", sizes, want)
	}
}
