package session

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// processes lists the processes of this user, in the order of their ids.
func processes() (all []process) {
	own := fmt.Appendf(nil, "\nUid:\t%d\t", os.Getuid()) // the owner of the folder can be root
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		id, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		folder := "/proc/" + entry.Name()
		if status, _ := os.ReadFile(folder + "/status"); !bytes.Contains(status, own) {
			continue
		}
		args, _ := os.ReadFile(folder + "/cmdline")
		stat, err := os.ReadFile(folder + "/stat")
		p := process{id: id, args: strings.Split(strings.TrimSuffix(string(args), "\x00"), "\x00")}
		var state string
		var group, session, terminal int
		fields := stat[bytes.LastIndexByte(stat, ')')+1:]
		if _, unread := fmt.Sscan(string(fields), &state, &p.parent, &group, &session, &terminal); err != nil || unread != nil {
			continue // it has ended
		}
		p.terminal = terminal != 0
		p.folder, _ = os.Readlink(folder + "/cwd")
		all = append(all, p)
	}
	return all
}
