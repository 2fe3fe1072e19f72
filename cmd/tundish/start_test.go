//go:build unix

package main_test

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// preparedBytes returns how many bytes each package of a program allocates before main, and their sum. It leaves
// out the standard library, whose share changes with each version of Go, and gojq and goldmark (decision 14).
func preparedBytes(t *testing.T, program string) (byPackage map[string]int, all int) {
	t.Helper()
	cmd := exec.Command(program, "--version")
	cmd.Env = append(cmd.Environ(), "GODEBUG=inittrace=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	byPackage = map[string]int{}
	for _, init := range regexp.MustCompile(`(?m)^init (\S+) @.* (\d+) bytes, `).FindAllStringSubmatch(string(out), -1) {
		name := init[1]
		bytes, err := strconv.Atoi(init[2])
		if err != nil {
			t.Fatal(err)
		}
		host, _, _ := strings.Cut(name, "/")
		isStandard := !strings.Contains(host, ".") && name != "main"
		isExempt := strings.HasPrefix(name, "github.com/itchyny/gojq") || strings.HasPrefix(name, "github.com/yuin/goldmark")
		if !isStandard && !isExempt {
			byPackage[name] = bytes
			all += bytes
		}
	}
	if len(byPackage) < 5 {
		t.Fatalf("found only %d packages in\n%s", len(byPackage), out)
	}
	return byPackage, all
}

// A hook's process starts before every prompt of an agent: what packages prepare
// before main is paid each time, whether it is needed or not. yaml's regular
// expressions are 26 KB and cost 0.1 ms.
// Rules: OUT-16.7
func TestLittleIsPreparedBeforeMain(t *testing.T) {
	const packageBytes, yamlBytes, allBytes = 24 << 10, 28 << 10, 56 << 10
	for _, b := range builds {
		if b.driver == "turns" {
			continue
		}
		t.Run(b.driver, func(t *testing.T) {
			byPackage, all := preparedBytes(t, b.path)
			for name, bytes := range byPackage {
				bound := packageBytes
				if name == "go.yaml.in/yaml/v3" {
					bound = yamlBytes
				}
				if bytes > bound {
					t.Errorf("%s prepares %d bytes before main, more than %d", name, bytes, bound)
				}
			}
			if all > allBytes {
				t.Errorf("packages prepare %d bytes before main, more than %d: %v", all, allBytes, byPackage)
			}
		})
	}
}

// Hooks for a PostgreSQL inbox start tundish-net.
func TestLittleIsPreparedBeforeMainOfNet(t *testing.T) {
	const most = 280 << 10
	if byPackage, all := preparedBytes(t, builds[0].path+"-net"); all > most {
		t.Errorf("packages prepare %d bytes before main, more than %d: %v", all, most, byPackage)
	}
}
