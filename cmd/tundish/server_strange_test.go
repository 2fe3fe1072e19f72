//go:build unix

package main_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// What listens at the address may be no PostgreSQL, or say nothing. That is one line, without
// the user.
// Rules: SRV-1.3, SRV-4.1, HOOK-2.2
func TestStrangeServerGivesOneLineWithoutTheUser(t *testing.T) {
	message := func(kind byte, body string) string {
		return string(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(body)+4))) + body
	}
	greets := func(parameters ...string) string {
		text := message('R', "\x00\x00\x00\x00")
		for i := 0; i < len(parameters); i += 2 {
			text += message('S', parameters[i]+"\x00"+parameters[i+1]+"\x00")
		}
		return text + message('Z', "I")
	}
	for name, test := range map[string]struct{ says, want string }{
		"silent":      {"", "it does not answer; look at the address, the server and the network"},
		"web server":  {"HTTP/1.1 400 Bad Request\r\n\r\n", "is not PostgreSQL"},
		"too old":     {greets("server_version", "13.4"), "PostgreSQL 13.4; use PostgreSQL 15 or newer"},
		"CockroachDB": {greets("server_version", "15.0", "crdb_version", "v25"), "is not PostgreSQL; use PostgreSQL 15 or newer"},
	} {
		t.Run(name, func(t *testing.T) {
			connectTimeout := 60
			if name == "silent" {
				short.Skip(t) // it tests the time limits
				connectTimeout = 1
			}

			t.Parallel()
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			go func() {
				for {
					conn, err := listener.Accept()
					if err != nil {
						return
					}
					_, _ = io.WriteString(conn, test.says)
					go func() { _, _ = io.Copy(io.Discard, conn) }()
				}
			}()
			address := fmt.Sprintf("postgres://olga@%s/mail?sslmode=disable&connect_timeout=%d", listener.Addr(), connectTimeout)
			cmd := command(t, builds[0], t.TempDir(), "status", "--db", address)
			out, _ := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != 1 || strings.Count(string(out), "\n") != 1 || !strings.Contains(string(out), test.want) || strings.Contains(string(out), "olga") {
				t.Errorf("it exits %d and says %s", cmd.ProcessState.ExitCode(), out)
			}
			if name != "silent" {
				return
			}
			slow := strings.Replace(address, "timeout=1", "timeout=9", 1)
			for _, late := range []struct{ want, words string }{
				{"nothing to deliver came within 100ms", "wait --due --as a --timeout 100ms"},
				{"the message was not sent: the server did not answer within 1s", "send b hello --as a --wait 1s"},
				{
					"cannot open the inbox at " + strings.Replace(slow, "olga@", "", 1) + " in the time given: --timeout 400ms leaves 300ms until the commit",
					"pull --due --as a --hook claude-code --plugin --timeout 400ms",
				},
			} {
				cmd := command(t, builds[0], t.TempDir(), append(strings.Fields(late.words), "--db", slow)...)
				cmd.Stdin = strings.NewReader(`{"hook_event_name":"SessionStart"}`)
				if out, _ := cmd.CombinedOutput(); string(out) != "tundish: "+late.want+"\n" {
					t.Errorf("%s says %s", late.words, out)
				}
			}
		})
	}
}
