//go:build unix

package main_test

import (
	"os/exec"
	"regexp"
	"strconv"
	"testing"
)

// A hook's process starts before every prompt of an agent: what packages prepare
// before main is paid each time, whether it is needed or not. yaml's regular
// expressions are 26 KB and cost 0.1 ms; the tables of jq's functions are eight times
// that (decision 0014).
// Rules: OUT-16.7
func TestLittleIsPreparedBeforeMain(t *testing.T) {
	const packageBytes, yamlBytes, allBytes = 24 << 10, 28 << 10, 80 << 10
	line := regexp.MustCompile(`(?m)^init (\S+) @.* (\d+) bytes, `)
	for _, b := range builds {
		if b.driver == "turns" {
			continue
		}
		t.Run(b.driver, func(t *testing.T) {
			cmd := exec.Command(b.path, "--version")
			cmd.Env = append(cmd.Environ(), "GODEBUG=inittrace=1")
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatal(err)
			}
			all := 0
			inits := line.FindAllSubmatch(out, -1)
			for _, init := range inits {
				bytes, err := strconv.Atoi(string(init[2]))
				if err != nil {
					t.Fatal(err)
				}
				all += bytes
				bound := packageBytes
				if string(init[1]) == "go.yaml.in/yaml/v3" {
					bound = yamlBytes
				}
				if bytes > bound {
					t.Errorf("%s prepares %d bytes before main, more than %d", init[1], bytes, bound)
				}
			}
			if len(inits) < 5 || all > allBytes {
				t.Errorf("%d packages prepare %d bytes before main, more than %d, in\n%s", len(inits), all, allBytes, out)
			}
		})
	}
}

// Hooks for a PostgreSQL inbox start tundish-net. Without its patch, goldmark alone prepares 500 KB.
func TestLittleIsPreparedBeforeMainOfNet(t *testing.T) {
	const most = 400 << 10
	cmd := exec.Command(builds[0].path+"-net", "--version")
	cmd.Env = append(cmd.Environ(), "GODEBUG=inittrace=1")
	out, err := cmd.CombinedOutput()
	all := 0
	for _, init := range regexp.MustCompile(`(\d+) bytes, `).FindAllSubmatch(out, -1) {
		bytes, _ := strconv.Atoi(string(init[1]))
		all += bytes
	}
	if err != nil || all == 0 || all > most {
		t.Errorf("packages prepare %d bytes before main, want at most %d (%v):\n%s", all, most, err, out)
	}
}
