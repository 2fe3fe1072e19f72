//go:build unix

package opencodetest_test

import (
	"os"
	"testing"

	"github.com/tundish-go/tundish/internal/test/testcache"
)

func TestMain(m *testing.M) { os.Exit(testcache.Run(m.Run)) }
