package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// chatScene measures some rows of the outbox's table. The server is 5 ms away, unless a row says otherwise.
type chatScene struct {
	rows    []string
	measure func(context.Context, *chatRun) []float64
}

func chatScenes() []chatScene {
	lone := func(where string, database func(*chatRun) string) chatScene {
		return chatScene{
			[]string{"ms for a lone accept" + where, "ms from a lone accept to its send" + where},
			func(ctx context.Context, r *chatRun) []float64 { return r.lonePrompts(ctx, database(r)) },
		}
	}
	file := func(r *chatRun) string { return r.events + ".db" }

	return []chatScene{
		{[]string{"requests for an accept, with 16 callers"}, measureAccepts},
		{[]string{"requests for a delivery from a backlog, with 8 replicas", "deliveries a second from a backlog, with 8 replicas"},
			func(ctx context.Context, r *chatRun) []float64 { return r.backlog(ctx, 8, r.direct, r.distant) }},
		{[]string{"kB for a List, beside 1,000 running sends"}, measureList},
		{[]string{"rows for an idle tick, beside 100,000 waiting prompts"}, measureIdleTick},
		lone("", func(r *chatRun) string { return r.distant }),
		lone(", beside the server", func(r *chatRun) string { return r.direct }),
		lone(", on SQLite", file),
		{[]string{"deliveries a second on SQLite"},
			func(ctx context.Context, r *chatRun) []float64 { return r.backlog(ctx, 1, file(r), file(r))[1:] }},
	}
}

// chatFleet makes the table of replicas that share an outbox.
func chatFleet(ctx context.Context, dir string, o options) error {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return err
	}
	ours, earlier, err := buildBeside(ctx, dir, "chat", o)
	if err != nil {
		return err
	}

	const head = "%s, medians of %d rounds in turn\n\n| the outbox | tundish | %s |\n|---|---:|---:|\n"
	if _, err := fmt.Fprintf(os.Stdout, head, machine(), o.fleet, cmp.Or(o.beside, "-beside")); err != nil {
		return err
	}

	for _, scene := range chatScenes() {
		if !slices.ContainsFunc(scene.rows, only.MatchString) {
			continue
		}
		if err := scene.print(ctx, dir, slices.DeleteFunc([]string{ours, earlier}, func(p string) bool { return p == "" }), o); err != nil {
			return fmt.Errorf("%s: %w", scene.rows[0], err)
		}
	}
	return nil
}

func (s chatScene) print(ctx context.Context, dir string, programs []string, o options) error {
	figures := make([][2][]float64, len(s.rows)) // by row and program
	for range o.fleet {
		for i, program := range programs {
			r, err := newChatRun(ctx, dir, o.server, program)
			if err != nil {
				return err
			}
			got := s.measure(ctx, r)
			if r.stop(); r.err != nil {
				return r.err
			}

			for row, figure := range got {
				figures[row][i] = append(figures[row][i], figure)
			}
		}
	}

	for row, name := range s.rows {
		var cells [2]string
		for i := range programs {
			cells[i] = fmt.Sprintf("%.1f", median(figures[row][i]))
		}
		if _, err := fmt.Fprintf(os.Stdout, "| %s | %s | %s |\n", name, cells[0], cells[1]); err != nil {
			return err
		}
	}
	return nil
}

// fill accepts a prompt for each of n sessions.
func (r *chatRun) fill(ctx context.Context, database string, n int) {
	r.start(ctx, 1, database, "")
	r.tell("accept 0 %d 16 %[1]d", n)
}

func measureAccepts(ctx context.Context, r *chatRun) []float64 {
	const n = 800
	r.fill(ctx, r.distant, 16)
	requests, _ := r.traffic(func() { r.tell("accept 16 %d 16 %[1]d", n) })
	return []float64{requests / n}
}

// backlog returns the requests for a delivery, and the deliveries a second.
func (r *chatRun) backlog(ctx context.Context, replicas int, near, far string) []float64 {
	const n = 1200
	r.fill(ctx, near, n)
	r.start(ctx, replicas, far, "")
	begun, ended := float64(time.Now().UnixMilli()), 0.0
	requests, _ := r.traffic(func() {
		r.tell("run")
		for at := range maps.Values(r.await("hooked", n)) {
			ended = max(ended, at)
		}
	})
	r.await("sending", n) // fails if a prompt was sent twice
	return []float64{requests / n, n / (ended - begun) * 1000}
}

func measureList(ctx context.Context, r *chatRun) []float64 {
	const sends, lists = 1000, 20
	r.fill(ctx, r.direct, sends)
	r.start(ctx, 5, r.direct, "slow")
	r.tell("run")
	r.await("sending", sends)
	workers := r.replicas
	r.replicas = nil
	r.start(ctx, 1, r.distant, "")
	_, kB := r.traffic(func() { r.tell("list %d", lists) })
	r.replicas = append(r.replicas, workers...)
	return []float64{kB / lists}
}

// measureIdleTick counts the rows and index entries that the server reads during a worker's first ticks.
func measureIdleTick(ctx context.Context, r *chatRun) []float64 {
	const ticks = 4
	work := func(ticks int) {
		r.start(ctx, 1, r.distant, "later")
		r.tell("run")
		time.Sleep(time.Duration(ticks)*time.Second - time.Second/2) // the first tick is at once
		r.stop()
	}

	r.fill(ctx, r.direct, 1)
	work(2)

	server, _, _ := strings.Cut(r.direct, "&schema=")
	conn, err := pgx.Connect(ctx, server+"&search_path="+r.schema)
	if r.err = errors.Join(r.err, err); err != nil {
		return nil
	}
	defer func() { _ = conn.Close(ctx) }()

	_, err = conn.Exec(ctx, `INSERT INTO outbox_entry OVERRIDING USER VALUE
SELECT copy.* FROM outbox_entry AS e, generate_series(2, 100000) AS n, jsonb_populate_record(e, jsonb_build_object('id', n, 'session', n)) AS copy;
ANALYZE outbox_entry; SELECT pg_stat_force_next_flush()`)
	r.err = errors.Join(r.err, err)

	rowsRead := func() (rows float64) {
		time.Sleep(time.Second / 2) // a connection reports its counts after it has ended
		r.err = errors.Join(r.err, conn.QueryRow(ctx, `SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables WHERE schemaname = $1)
  + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE schemaname = $1)`, r.schema).Scan(&rows))
		return rows
	}

	before := rowsRead()
	work(ticks)
	return []float64{(rowsRead() - before) / ticks}
}

// lonePrompts returns the milliseconds of an accept, and those from its call to its send.
func (r *chatRun) lonePrompts(ctx context.Context, database string) []float64 {
	const n = 30
	r.fill(ctx, database, 1)
	r.tell("run")
	for i := 1; i < n; i++ {
		time.Sleep(100 * time.Millisecond) // lets the last delivery end
		r.tell("accept %d 1 1 %d", i, n)
	}
	return []float64{r.between("accepting", "accepted", n), r.between("accepting", "sending", n)}
}
