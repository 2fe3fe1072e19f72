package interop_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// maxDelay is how long a lost machine may delay the other.
const maxDelay = 3 * time.Second

// Two hosts share an inbox and an outbox. One of them loses its network, or freezes, in the
// middle of a pull, a send and a delivery. The other one goes on. Nothing is lost or leased
// twice, and no prompt is delivered twice.
// Rules: PG-4.1, MSG-5.2, OUT-20.1, SRV-3.1
func TestOneHostGoesOnWhenTheOtherIsCutOff(t *testing.T) {
	short.Skip(t)
	n := newNetwork(t)
	first := n.machines[0]
	t.Run("unplugged", func(t *testing.T) { n.lose(t, "unplugged", "wait:go", first.unplug, first.plug) })
	t.Run("frozen", func(t *testing.T) { n.lose(t, "frozen", "stop", first.freeze, first.thaw) })
}

// host is what an agent does on a machine.
type host struct {
	*post
	name  string
	got   []int64       // what its pulls have printed and committed
	usual time.Duration // the most that a command took while the other host was there
	alone bool          // it is not there
}

func (n *network) host(p *post, m *machine, name, schema string) *host {
	own := *p
	own.site = p.at("postgres://tundish@" + serverIP + "/postgres?sslmode=disable&schema=" + schema)
	own.inside = m.prefix()
	return &host{post: &own, name: name}
}

// job is a command that runs in the background.
type job struct {
	cmd            *exec.Cmd
	stdout, stderr bytes.Buffer
}

func (h *host) start(args ...string) *job {
	h.t.Helper()
	j := &job{cmd: h.command(binaries[0], args...)}
	j.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // else a frozen one gets SIGHUP when a shell above the test ends
	j.cmd.Stdout, j.cmd.Stderr = &j.stdout, &j.stderr
	must(h.t, j.cmd.Start())
	return j
}

// do runs a command that must succeed, and in time.
func (h *host) do(args ...string) string {
	h.t.Helper()
	begun := time.Now()
	out := h.ok(binaries[0], args...)
	switch took := time.Since(begun); {
	case !h.alone:
		h.usual = max(h.usual, took)
	case took > maxDelay+h.usual:
		h.t.Errorf("%s took %s, want %s at most, and before %s", args[0], took, maxDelay, h.usual)
	}
	return out
}

// work publishes an item, and leases and acks all that there is.
func (h *host) work() {
	h.t.Helper()
	h.do("publish", "q", "1")
	for {
		leased := ids(h.t, h.do("pull", "work", "--as", h.name))
		if len(leased) == 0 {
			return
		}
		for _, id := range leased {
			h.do("ack", fmt.Sprint(id), "--as", h.name)
		}
		h.got = append(h.got, leased...)
	}
}

// lose loses the first machine for a time. Step is what its receiver does after it has stored
// a prompt.
func (n *network) lose(t *testing.T, schema, step string, away, back func()) {
	p := newPost(t)
	ann, bob := n.host(p, n.machines[0], "ann", schema), n.host(p, n.machines[1], "bob", schema)
	ann.do("subscribe", "work", "--as", "ann", "--queue", "q", "--share", "one", "--consume", "on-ack", "--lease", "1h")
	bob.do("subscribe", "work", "--as", "bob")
	ann.work()
	bob.work()
	ask := ann.start("send", "bob", "--as", "ann", "--wait", "50s", "ready?")
	bob.ok(binaries[0], "wait", "--due", "--as", "bob")
	question := strings.TrimSpace(bob.do("list", "mail:bob", "--jq", ".id"))
	p.plan("read store touch:begun " + step)
	ann.accept(binaries[0], "first")
	ann.post.work(binaries[0])
	p.until("a delivery", func() bool { return p.there("begun") })

	bob.do("publish", "q", "1")
	unlock := n.lock(t, schema)
	pull := ann.start("pull", "work", "--as", "ann")
	n.waiting(t, n.machines[0], 1)
	send := ann.start("send", "bob", "--as", "ann", "in the middle")
	n.waiting(t, n.machines[0], 2)
	away()
	bob.alone = true
	unlock()
	bob.work()
	bob.do("reply", question, "yes")
	worker := bob.post.work(binaries[0])
	bob.empty(binaries[0])
	for end := time.Now().Add(scale(time.Second, 20*time.Second)); time.Now().Before(end); {
		bob.work()
	}
	back()
	bob.alone = false

	ann.ended(pull, send)
	ann.answered(ask)
	worker.stop()
	p.put("go", "")
	ann.accept(binaries[0], "second")
	ann.empty(binaries[0])
	p.want("first", "second")
	bob.work()
	ann.work()
	ann.all(bob)
}

// ended checks the pull and the send in whose middle the host was lost.
func (h *host) ended(pull, send *job) {
	h.t.Helper()
	if err := pull.cmd.Wait(); err == nil {
		h.got = append(h.got, ids(h.t, pull.stdout.String())...)
	}
	h.t.Logf("pull: %s %q %q", pull.cmd.ProcessState, &pull.stdout, &pull.stderr)
	want := 1
	if err := send.cmd.Wait(); err != nil {
		want = 0
	}
	h.t.Logf("send: %s %q %q", send.cmd.ProcessState, &send.stdout, &send.stderr)
	if got := strings.Count(h.do("list", "mail:bob"), "in the middle"); got != want {
		h.t.Errorf("%d messages are there, want %d", got, want)
	}
}

// answered checks that the answer came once.
func (h *host) answered(ask *job) {
	h.t.Helper()
	if err := ask.cmd.Wait(); err != nil || ask.stdout.String() != "yes\n" {
		h.t.Errorf("the answer is %q: %v %s", &ask.stdout, err, &ask.stderr)
	}
	if mail := h.do("pull", "--due", "--as", h.name); strings.Contains(mail, "yes") {
		h.t.Errorf("it came as mail too: %q", mail)
	}
}

// all checks that the hosts got each item once.
func (h *host) all(other *host) {
	h.t.Helper()
	got := slices.Sorted(slices.Values(slices.Concat(h.got, other.got)))
	var there []int64
	for _, item := range h.site.list(binaries[0], "q") {
		there = append(there, item.ID)
	}
	if !slices.Equal(got, there) {
		h.t.Errorf("the hosts got %v, and %v are there", got, there)
	}
	if out := h.do("check"); out != "ok\n" {
		h.t.Errorf("check printed %q", out)
	}
}
