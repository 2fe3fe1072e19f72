package web

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/lib/xnu"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// isFromOwnUser reports whether a request comes from a process of the user who runs the server. On
// a shared machine, a code or a cookie alone proves too little: browsers send a cookie to all ports
// of a host, and other users can read a browser's command line. Only Linux and macOS reveal the
// owner of a connection; elsewhere it returns true.
func isFromOwnUser(r *http.Request) bool {
	here, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	there, err := netip.ParseAddrPort(r.RemoteAddr)
	if !ok || err != nil || win.Is {
		return true
	}

	if users := xnu.SocketUsers(int(there.Port()), here.Port); len(users) > 0 {
		return slices.Contains(users, os.Getuid())
	}

	from, to := fmt.Sprintf(":%04X", there.Port()), fmt.Sprintf(":%04X", here.Port)
	own, foreign := strconv.Itoa(os.Getuid()), false
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		rows, _ := os.ReadFile(table)
		for row := range strings.Lines(string(rows)) {
			columns := strings.Fields(row) // sl, local, remote, state, queues, timer, repeats, user
			if len(columns) < 8 || !strings.HasSuffix(columns[1], from) || !strings.HasSuffix(columns[2], to) {
				continue
			}
			if columns[7] == own {
				return true
			}
			foreign = true
		}
	}
	return !foreign
}
