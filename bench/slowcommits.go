package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish/bench/internal/delay"
)

// slowCommits says what makes each commit of the server slower. The zero value changes nothing.
type slowCommits struct {
	disk    time.Duration // added to each sync of the log
	standby time.Duration // the round trip to a synchronous standby
}

// during slows the server's commits while measure runs.
func (s slowCommits) during(ctx context.Context, dir, server string, measure func() error) (err error) {
	if s == (slowCommits{}) {
		return measure()
	}
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	defer func() {
		err = errors.Join(err, alterSystem(context.WithoutCancel(ctx), conn, "RESET commit_delay", "RESET commit_siblings", "RESET synchronous_standby_names"))
	}()

	// The server sleeps for commit_delay while it holds the lock of its log, as it does during a sync.
	if err := alterSystem(ctx, conn, fmt.Sprint("SET commit_delay = ", s.disk.Microseconds()), "SET commit_siblings = 0"); err != nil {
		return err
	}
	if s.standby == 0 {
		return measure()
	}
	return s.withStandby(ctx, dir, conn, measure)
}

func alterSystem(ctx context.Context, conn *pgx.Conn, changes ...string) error {
	for _, change := range changes {
		if _, err := conn.Exec(ctx, "ALTER SYSTEM "+change); err != nil {
			return err
		}
	}
	_, err := conn.Exec(ctx, "SELECT pg_reload_conf()")
	return err
}

// withStandby lets pg_receivewal be the standby. That stores and confirms the log as a server does, but takes
// none of this machine's processor time to replay it.
func (s slowCommits) withStandby(ctx context.Context, dir string, conn *pgx.Conn, measure func() error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var programs string
	if err := conn.QueryRow(ctx, "SELECT setting FROM pg_config WHERE name = 'BINDIR'").Scan(&programs); err != nil {
		return err
	}
	proxy, err := delay.Start(ctx, filepath.Join(conn.Config().Host, ".s.PGSQL.5432"), s.standby)
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp(dir, "standby")
	if err != nil {
		return err
	}
	primary := fmt.Sprintf("postgres://%s@%s?sslmode=disable", conn.Config().User, proxy.Addr())
	standby := exec.CommandContext(ctx, filepath.Join(programs, "pg_receivewal"), "--synchronous", "-D", folder, "-d", primary)
	standby.Stderr = os.Stderr
	if err := standby.Start(); err != nil {
		return err
	}
	defer func() {
		stop()
		_ = standby.Wait() // it was killed
	}()

	if err := alterSystem(ctx, conn, "SET synchronous_standby_names = '*'"); err != nil {
		return err
	}
	for end := time.Now().Add(fleetPatience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		var isSynchronous bool
		if err := conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync')").Scan(&isSynchronous); err != nil {
			return err
		}
		if isSynchronous {
			return measure()
		}
	}
	return errors.New("the standby did not connect")
}
