package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

// publishers is how many agents publish an item a second each, while somebody looks (WEB-6).
const publishers = 16

// visit is a page that is timed.
type visit struct{ name, path string }

func visits() []visit {
	return []visit{
		{"first page", "/"}, {"agent", "/agent?name=a7"}, {"agent without messages", "/agent?name=a70"},
		{"queue", "/queue?name=q0"}, {"item", "/item?id=500000"},
		{"outbox", "/outbox"}, {"search for a name", "/queue?find=q77"}, {"search for a text that is nowhere", "/queue?find=nowhere"},
		{"the same in one queue", "/queue?name=q0&find=nowhere"},
	}
}

// web makes the table of the pages of tundish web on a large database.
func web(ctx context.Context, dir string, programs []program, o options) error {
	db, config := o.web, filepath.Join(dir, "config.yml")
	if o.server != "" {
		db, programs = o.server+"&schema="+o.web, programs[:1]
	}
	const noLimit = "format: 1\nqueues: {q0: {}}\n" // or each publish would remove old items of that queue
	if err := os.WriteFile(config, []byte(noLimit), 0o600); err != nil {
		return err
	}

	embedded := filepath.Join(dir, "embedded")
	if err := buildGo(ctx, programs[0].name == "cgo", embedded, "./bench/embedded"); err != nil {
		return err
	}
	if known, err := exec.CommandContext(ctx, programs[0].path, "--db", db, "list").Output(); err != nil || len(known) == 0 {
		fmt.Fprintln(os.Stderr, "bench: make a large database")
		if err := makeLarge(dir, programs[0], embedded, db); err != nil {
			return err
		}
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%s, load %s, %d rounds: median, 95th percentile and most in ms\n\n| page |", machine(), load(), o.runs)
	columns := make([][]string, len(programs))
	for i, p := range programs {
		var err error
		if columns[i], err = look(ctx, p, db, config, o.runs); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		fmt.Fprintf(&b, " %s |", p.name)
	}
	b.WriteString("\n|---|" + strings.Repeat("---:|", len(programs)) + "\n")

	names := []string{"first page after a start", "first agent after a start"}
	for _, v := range visits() {
		names = append(names, v.name)
	}
	for row, name := range append(names, "processor time of the server for a page") {
		fmt.Fprintf(&b, "| %s |", name)
		for _, column := range columns {
			fmt.Fprintf(&b, " %s |", column[row])
		}
		b.WriteString("\n")
	}

	_, err := os.Stdout.WriteString(b.String())
	return err
}

// look starts the page and the publishers, and returns the cells of a column.
func look(ctx context.Context, p program, db, config string, rounds int) (cells []string, err error) {
	server := exec.CommandContext(ctx, p.path+"-net", "--db", db, "--config", config, "web", "--listen", "127.0.0.1:0", "--as", "ann")
	server.Stderr = os.Stderr
	out, err := server.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	defer func() {
		err = errors.Join(err, server.Process.Signal(syscall.SIGTERM), server.Wait())
		if err == nil {
			spent := server.ProcessState.UserTime() + server.ProcessState.SystemTime()
			cells = append(cells, fmt.Sprintf("%.1f", ms(spent)/float64(2+rounds*len(visits()))))
		}
	}()

	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return nil, err
	}
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	client := &http.Client{Jar: jar}

	entry := strings.TrimSpace(address)
	address, _, _ = strings.Cut(address, "/?")
	for _, page := range []string{entry, address + "/agent?name=a7"} {
		first, err := fetch(ctx, client, page)
		if err != nil {
			return nil, err
		}
		cells = append(cells, fmt.Sprintf("%.0f", ms(first)))
	}

	defer crowdOf(ctx, p, db, config)()
	took := make([][]time.Duration, len(visits()))
	for range rounds {
		for i, v := range visits() {
			one, err := fetch(ctx, client, address+v.path)
			if err != nil {
				return nil, err
			}
			took[i] = append(took[i], one)
		}
	}

	for _, all := range took {
		slices.Sort(all)
		cells = append(cells, fmt.Sprintf("%.0f, %.0f, %.0f", ms(median(all)), ms(all[len(all)*95/100]), ms(all[len(all)-1])))
	}
	return cells, nil
}

// fetch returns how long a page takes.
func fetch(ctx context.Context, client *http.Client, address string) (time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return 0, err
	}
	begun := time.Now()
	answer, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s\n%s", address, answer.Status, text)
	}
	return time.Since(begun), err
}

// crowdOf lets processes publish until the returned function is called.
func crowdOf(ctx context.Context, p program, db, config string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for i := range publishers {
		all.Go(func() {
			<-time.After(time.Second * time.Duration(i) / publishers) // not all at once
			again := time.NewTicker(time.Second)
			defer again.Stop()

			for ctx.Err() == nil {
				_, err := run(command{args: []string{p.path, "--db", db, "--config", config, "publish", fmt.Sprint("q", i*10), document(i)}})
				if err != nil {
					fmt.Fprintln(os.Stderr, "bench:", err)
				}
				select {
				case <-ctx.Done():
				case <-again.C:
				}
			}
		})
	}

	return func() { cancel(); all.Wait() }
}

// load is how many processes wanted a core, on average of 1, 5 and 15 minutes.
func load() string {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return "unknown"
	}
	return strings.Join(strings.Fields(string(text))[:3], " ")
}
