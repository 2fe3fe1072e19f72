package porttest_test

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// This test compares only names, so it cannot tell two methods of the same name apart.
func TestSuiteCallsEachMethodOfThePort(t *testing.T) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	var suite strings.Builder
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		suite.Write(text)
	}

	for _, port := range []reflect.Type{
		reflect.TypeFor[storage.Store](), reflect.TypeFor[storage.Writer](), reflect.TypeFor[storage.Lines](), reflect.TypeFor[storage.Remote](),
		reflect.TypeFor[storage.OutboxReader](), reflect.TypeFor[storage.SharedLaneWriter](), reflect.TypeFor[storage.PromptReader](),
	} {
		for method := range port.Methods() {
			if !strings.Contains(suite.String(), "."+method.Name+"(") {
				t.Errorf("the suite never calls %s of %s; add a test", method.Name, port)
			}
		}
	}
}
