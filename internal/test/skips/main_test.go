package main

import (
	"os"
	"testing"

	"github.com/tundish-go/tundish/internal/test/testcache"
)

func TestMain(m *testing.M) { os.Exit(testcache.Run(m.Run)) }
