package sample

import (
	"os"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

func TestPasses(t *testing.T) { t.Log("chatter") }

func TestSkips(t *testing.T) {
	t.Log("chatter")
	t.Skip("no moon tonight")
}

func TestIsLong(t *testing.T) {
	short.Skip(t)
	t.Error("chatter")
}

func TestNeedsRoot(t *testing.T) {
	t.Run("sub", func(t *testing.T) { t.Skip("only root can") })
}

func TestFails(t *testing.T) { t.Error("wrong answer") }

func TestDies(t *testing.T) {
	t.Log("last words")
	os.Exit(3)
}
