package interop_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
)

// network is a PostgreSQL server on one machine, and two others that reach it by cable.
type network struct {
	server   *pgtest.Server
	hub      *machine
	machines []*machine
}

// machine is a network namespace. It ends with a process that holds it, which ends with the
// test, also if that was killed.
type machine struct {
	t    *testing.T
	hub  *machine
	pid  int
	port string // of the switch
	ip   string
}

const serverIP = "10.9.0.1"

func newNetwork(t *testing.T) *network {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can connect network namespaces")
	}
	if out, err := exec.Command("unshare", "--net", "ip", "link").CombinedOutput(); err != nil {
		t.Skipf("no network namespaces: %v %s", err, out)
	}
	n := &network{hub: newMachine(t)}
	n.hub.sh("ip link set lo up; ip link add lan type bridge; ip addr add " + serverIP + "/24 dev lan; ip link set lan up")
	for i := range 2 {
		m := newMachine(t)
		m.hub, m.port, m.ip = n.hub, fmt.Sprint("port", i), fmt.Sprintf("10.9.0.%d", i+2)
		n.hub.sh(fmt.Sprintf("ip link add %s type veth peer name eth0 netns %d; ip link set %[1]s master lan up", m.port, m.pid))
		m.sh("ip link set lo up; ip addr add " + m.ip + "/24 dev eth0; ip link set eth0 up")
		n.machines = append(n.machines, m)
	}
	n.hub.enter(func() {
		n.server = pgtest.Start(t, pgtest.Settings{Hosts: serverIP + "/24", Config: []string{"listen_addresses=" + serverIP}})
	})
	return n
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	holder := exec.Command("unshare", "--net", "cat")
	in, err := holder.StdinPipe()
	must(t, err)
	out, err := holder.StdoutPipe()
	must(t, err)
	must(t, holder.Start())
	t.Cleanup(func() {
		_ = in.Close()
		_ = holder.Wait()
	})
	_, err = in.Write([]byte("x"))
	must(t, err)
	_, err = io.ReadFull(out, make([]byte, 1)) // it is cat now, and in its namespace
	must(t, err)
	return &machine{t: t, pid: holder.Process.Pid}
}

// prefix is the command that runs others on the machine.
func (m *machine) prefix() []string {
	return []string{"nsenter", fmt.Sprintf("--net=/proc/%d/ns/net", m.pid)}
}

func (m *machine) sh(script string) {
	m.t.Helper()
	args := append(m.prefix(), "sh", "-ec", script)
	if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		m.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// enter runs do on the machine. The processes that it starts stay there.
func (m *machine) enter(do func()) {
	m.t.Helper()
	runtime.LockOSThread() // if do ends the test, this thread ends too
	own, err := os.Open("/proc/thread-self/ns/net")
	must(m.t, err)
	defer own.Close()
	other, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", m.pid))
	must(m.t, err)
	defer other.Close()
	must(m.t, unix.Setns(int(other.Fd()), unix.CLONE_NEWNET))
	do()
	must(m.t, unix.Setns(int(own.Fd()), unix.CLONE_NEWNET))
	runtime.UnlockOSThread()
}

// unplug takes the cable out of the switch. Nobody is told.
func (m *machine) unplug() { m.hub.sh("ip link set " + m.port + " nomaster") }

func (m *machine) plug() { m.hub.sh("ip link set " + m.port + " master lan") }

func (m *machine) freeze() { m.signal(unix.SIGSTOP) }

func (m *machine) thaw() { m.signal(unix.SIGCONT) }

// signal sends a signal to all processes of the machine.
func (m *machine) signal(signal unix.Signal) {
	m.t.Helper()
	own, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", m.pid))
	must(m.t, err)
	all, err := filepath.Glob("/proc/[0-9]*")
	must(m.t, err)
	count := 0
	for _, dir := range all {
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if where, err := os.Readlink(dir + "/ns/net"); err == nil && where == own && pid != m.pid && unix.Kill(pid, signal) == nil {
			count++
		}
	}
	if count == 0 {
		m.t.Error("no process runs on the machine")
	}
}

// lock keeps all writers of an inbox waiting until unlock.
func (n *network) lock(t *testing.T, schema string) (unlock func()) {
	t.Helper()
	address, _, _ := strings.Cut(n.server.Address(""), "&schema")
	holder := exec.Command("psql", "-XqAt", address)
	in, err := holder.StdinPipe()
	must(t, err)
	out, err := holder.StdoutPipe()
	must(t, err)
	must(t, holder.Start())
	_, err = fmt.Fprintf(in, "BEGIN; LOCK TABLE %s.counter IN EXCLUSIVE MODE; SELECT 1;\n", schema)
	must(t, err)
	_, err = io.ReadFull(out, make([]byte, 1))
	must(t, err)
	return func() {
		must(t, in.Close())
		must(t, holder.Wait())
	}
}

// waiting waits until so many processes of a machine wait for a lock.
func (n *network) waiting(t *testing.T, m *machine, count int) {
	t.Helper()
	const query = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND client_addr = $1::text::inet"
	for n.server.Query(t, query, m.ip) != fmt.Sprint(count) {
		<-time.After(5 * time.Millisecond)
	}
}
