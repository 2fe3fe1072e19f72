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

	events "github.com/tundish-go/tundish/internal/domain/history"
	"github.com/tundish-go/tundish/internal/session"
)

// eventGap is the time between two events of a history, so that twelve hours have 360 of them.
const eventGap = 2 * time.Minute

// pastInbox is an inbox with a history, and a home folder of its own.
type pastInbox struct {
	program program
	home    string
}

func (p pastInbox) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, p.program.path, append([]string{"--db", filepath.Join(p.home, "t.db")}, args...)...)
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
		for _, count := range []int{small, large} {
			past := pastInbox{p, filepath.Join(dir, p.name+strconv.Itoa(count))}
			if err := past.fill(ctx, count); err != nil {
				return err
			}
			log, page, err := past.measure(ctx, o.runs)
			if err != nil {
				return err
			}
			table += fmt.Sprintf("| %s | %d | %.1f | %.1f |\n", p.name, count, ms(log), ms(page))
		}
	}
	_, err = os.Stdout.WriteString(table)
	return err
}

// fill stores a history that ends now. A tenth of its events are messages to five agents, and each of
// these wakes its reader. The others are pushes and verdicts.
func (p pastInbox) fill(ctx context.Context, count int) error {
	if err := os.Mkdir(p.home, 0o700); err != nil {
		return err
	}
	records := session.Open(p.home, filepath.Join(p.home, "t.db"), false).Records
	if err := records.Put(ctx, "bench", ""); err != nil {
		return err
	}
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
			event := events.Event{Kind: events.Pushed, Repo: "me/app", Branch: "fix/login", Commit: "cc1538a"}
			if n%2 == 1 {
				event.Kind, event.Reason = events.Checks, "passed"
			}
			if n < 2*batch/10 {
				lastMessage++
				event = events.Event{Kind: events.Woken, Items: []int64{lastMessage}}
			}
			event.At, event.Agent = at.Add(time.Duration(n)*eventGap), name
			records.Record(event)
		}
	}
	return nil
}

// measure returns the median times of the command and of the page.
func (p pastInbox) measure(ctx context.Context, runs int) (log, page time.Duration, err error) {
	server := p.command(ctx, "web", "--listen", "127.0.0.1:0")
	out, err := server.StdoutPipe()
	if err != nil {
		return 0, 0, err
	}
	if err := server.Start(); err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, server.Process.Signal(syscall.SIGTERM), server.Wait()) }()
	entry, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return 0, 0, err
	}
	jar, _ := cookiejar.New(nil) // it fails only with options
	client := &http.Client{Jar: jar}
	if _, err := fetch(ctx, client, strings.TrimSpace(entry)); err != nil {
		return 0, 0, err
	}
	address, _, _ := strings.Cut(entry, "?")

	var logs, pages []time.Duration
	for range runs {
		begun := time.Now()
		text, err := p.command(ctx, "log", "--since", "12h").Output()
		logs = append(logs, time.Since(begun))
		if err != nil || !strings.Contains(string(text), "was woken by a message from ann") {
			return 0, 0, errors.Join(err, errors.New("the log tells of no wake-up"))
		}
		took, err := fetch(ctx, client, address)
		if err != nil {
			return 0, 0, err
		}
		pages = append(pages, took)
	}
	return median(logs), median(pages), nil
}
