//go:build !linux

package session

import (
	"os/exec"
	"strconv"
	"strings"
)

// processes lists the processes of this user, as ps does.
func processes() (all []process) {
	out, _ := exec.Command("ps", "-x", "-o", "pid=,ppid=,tty=,args=").Output()
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		if len(words) < 4 {
			continue
		}
		id, err := strconv.Atoi(words[0])
		parent, unread := strconv.Atoi(words[1])
		if err == nil && unread == nil {
			all = append(all, process{id: id, parent: parent, terminal: strings.Trim(words[2], "?-") != "", args: words[3:]})
		}
	}
	return all
}
