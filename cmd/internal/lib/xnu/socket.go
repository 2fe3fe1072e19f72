package xnu

import "encoding/binary"

// The records of net.inet.tcp.pcblist_n begin with their length and their kind. See
// netinet/in_pcb.h and sys/socketvar.h.
const (
	headBytes  = 24   // xinpgen, before and after the records
	kindSocket = 0x01 // xsocket_n, which follows its xinpcb_n
	kindPorts  = 0x10 // xinpcb_n

	remotePortAt = 16
	localPortAt  = 18
	userAt       = 64
)

// SocketUsers returns the ids of the users who own the TCP sockets with the given local and remote
// port. On systems other than macOS, it returns none.
func SocketUsers(localPort, remotePort int) []int {
	return socketUsers(sockets(), localPort, remotePort)
}

func socketUsers(table []byte, localPort, remotePort int) (users []int) {
	var wanted bool
	for at := headBytes; ; {
		size := numberAt(table, at)
		if size <= headBytes || size > len(table)-at {
			return users
		}
		switch record := table[at : at+size]; numberAt(record, 4) {
		case kindPorts:
			wanted = int(binary.BigEndian.Uint16(record[localPortAt:])) == localPort && int(binary.BigEndian.Uint16(record[remotePortAt:])) == remotePort
		case kindSocket:
			if user := numberAt(record, userAt); wanted && user >= 0 {
				users = append(users, user)
			}
		}
		at += (size + 7) &^ 7
	}
}
