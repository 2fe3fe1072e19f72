package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// eventGap is the time between two events of a history, so that twelve hours have 360 of them.
const eventGap = 2 * time.Minute

// pastInbox is an inbox with a history, and a home folder of its own.
type pastInbox struct {
	program program
	home    string

	client      *http.Client
	address     string // of its first page
	logs, pages []time.Duration
}

func (p *pastInbox) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, p.program.path, append([]string{"--config", filepath.Join(p.home, "config.yml")}, args...)...)
	cmd.Env = []string{"HOME=" + p.home, "USER=ann"}
	return cmd
}

// compareHistories makes the table of tundish log and the first page with a short and a long history.
func compareHistories(ctx context.Context, dir string, programs []program, o options) error {
	small, large, err := sizes(o.history)
	if err != nil {
		return err
	}
	table := fmt.Sprintf("%s, load %s, %d runs: median in ms\n\n| build | events | log --since 12h | first page |\n|---|---:|---:|---:|\n", machine(), load(), o.runs)
	for _, p := range programs {
		rows, err := historyRows(ctx, dir, p, []int{small, large}, o.runs)
		if err != nil {
			return err
		}
		table += rows
	}
	_, err = os.Stdout.WriteString(table)
	return err
}

// fill stores a history that ends now. A tenth of its events are messages to five agents, and each of
// these wakes its reader. The others are pushes and verdicts.
func (p *pastInbox) fill(ctx context.Context, count int) error {
	if err := os.Mkdir(p.home, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(p.home, "config.yml"), []byte("format: 1\ndatabase: t.db\n"), 0o600); err != nil {
		return err
	}
	path, err := p.startHistory(ctx)
	if err != nil {
		return err
	}

	var events []byte
	const batch = 100 // one command sends the messages of so many events
	first, lastMessage := time.Now().Add(-time.Duration(count)*eventGap), int64(0)
	for i := 0; i < count; i += batch {
		at, name := first.Add(time.Duration(i)*eventGap), fmt.Sprint("agent", i/batch%5)
		send := p.command(ctx, "--now", strconv.FormatInt(at.Unix(), 10), "publish", "mail:"+name, "--lines")
		send.Stdin = strings.NewReader(strings.Repeat(`{"from":"ann","text":"Please look at the review."}`+"\n", batch/10))
		if out, err := send.CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}

		for n := batch / 10; n < batch; n++ {
			const commit = `"repo":"me/app","branch":"fix/login","commit":"cc1538a"`
			fields := `"kind":"pushed",` + commit
			if n%2 == 1 {
				fields = `"kind":"checks","reason":"passed",` + commit
			}
			if n < 2*batch/10 {
				lastMessage++
				fields = fmt.Sprintf(`"kind":"woken","items":[%d]`, lastMessage)
			}
			events = fmt.Appendf(events, "\n%d {%s,\"agent\":%q}", at.Add(time.Duration(n)*eventGap).UnixMilli(), fields, name)
		}
	}

	return os.WriteFile(path, events, 0o600)
}

// startHistory makes the program record a pause, and returns the file to which it has written that.
func (p *pastInbox) startHistory(ctx context.Context) (events string, _ error) {
	for _, args := range [][]string{{"pause", "1h"}, {"pause", "--lift"}} {
		if out, err := p.command(ctx, args...).CombinedOutput(); err != nil {
			return "", fmt.Errorf("%w: %s", err, out)
		}
	}
	err := filepath.WalkDir(p.home, func(path string, _ os.DirEntry, err error) error {
		if filepath.Base(path) == "events" {
			events = path
		}
		return err
	})
	if events == "" {
		return "", errors.Join(err, fmt.Errorf("%s has written no history below %s", p.program.path, p.home))
	}
	return events, err
}

// historyRows measures the histories in turn, so that a change of the machine's load affects all alike.
func historyRows(ctx context.Context, dir string, p program, counts []int, runs int) (rows string, err error) {
	var inboxes []*pastInbox
	for _, count := range counts {
		past := &pastInbox{program: p, home: filepath.Join(dir, p.name+strconv.Itoa(count))}
		if err := past.fill(ctx, count); err != nil {
			return "", err
		}
		stop, err := past.serve(ctx)
		if err != nil {
			return "", err
		}
		defer stop()
		inboxes = append(inboxes, past)
	}

	for range runs {
		for _, past := range inboxes {
			if err := past.measure(ctx); err != nil {
				return "", err
			}
		}
	}

	for i, past := range inboxes {
		rows += fmt.Sprintf("| %s | %d | %.1f | %.1f |\n", p.name, counts[i], ms(median(past.logs)), ms(median(past.pages)))
	}
	return rows, nil
}

// serve starts the web page, and signs in.
func (p *pastInbox) serve(ctx context.Context) (stop func(), err error) {
	server := p.command(ctx, "web", "--listen", "127.0.0.1:0")
	out, err := server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	stop = func() { _, _ = server.Process.Signal(syscall.SIGTERM), server.Wait() }

	jar, _ := cookiejar.New(nil) // it fails only with options
	p.client = &http.Client{Jar: jar}
	entry, err := bufio.NewReader(out).ReadString('\n')
	if err == nil {
		_, err = fetch(ctx, p.client, strings.TrimSpace(entry))
	}
	if err != nil {
		stop()
		return nil, err
	}
	p.address, _, _ = strings.Cut(entry, "?")
	return stop, nil
}

// measure times the command and the page once.
func (p *pastInbox) measure(ctx context.Context) error {
	begun := time.Now()
	text, err := p.command(ctx, "log", "--since", "12h").Output()
	p.logs = append(p.logs, time.Since(begun))
	if err != nil || !strings.Contains(string(text), "was woken by a message from ann") {
		return errors.Join(err, errors.New("the log tells of no wake-up"))
	}
	took, err := fetch(ctx, p.client, p.address)
	p.pages = append(p.pages, took)
	return err
}
