package pgtest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// User is the superuser of the server.
const User = "tundish"

const (
	serverPort = 5432
	poolerPort = 6432
)

// Settings specifies how to start a server.
type Settings struct {
	Pooled bool     // run PgBouncer in front of the server
	Config []string // server settings, such as "max_connections=10"
	Hosts  string   // addresses that may connect in addition to the socket, such as "10.0.0.0/24"
}

// Server is a running server. Its directory contains the data and the sockets.
type Server struct {
	dir    string
	args   []string    // how it was started
	guards []io.Closer // closing one ends a process
	ended  []*exec.Cmd
}

// start creates a database cluster in a temporary folder and starts the server.
func start(settings Settings) (_ *Server, err error) {
	bin, err := find()
	if err != nil {
		return nil, err
	}

	dir, err := os.MkdirTemp(socketRoot(), "pg")
	if err != nil {
		return nil, err
	}
	s := &Server{dir: dir}
	defer func() {
		if err != nil {
			s.Stop()
		}
	}()
	if err := own(dir); err != nil {
		return nil, err
	}

	data := filepath.Join(dir, "data")
	initdb := exec.Command(filepath.Join(bin, "initdb"), "-D", data, "-U", User, "-E", "UTF8", "--locale=C", "--auth=trust", "--no-sync", "--no-instructions")
	if out, err := asUser(initdb, dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("initdb: %w\n%s", err, out)
	}
	if settings.Hosts != "" {
		rule := []byte("host all all " + settings.Hosts + " trust\n")
		if err := os.WriteFile(filepath.Join(data, "pg_hba.conf"), append([]byte("local all all trust\n"), rule...), 0o644); err != nil {
			return nil, err
		}
	}

	config := append([]string{
		"listen_addresses=", "max_connections=300", "log_min_messages=fatal", "unix_socket_directories=" + dir,
		"fsync=off", "full_page_writes=off", "wal_level=minimal", "max_wal_senders=0", "checkpoint_timeout=1h", "autovacuum=off", "jit=off", // quick
	}, settings.Config...)
	args := []string{filepath.Join(bin, "postgres"), "-D", data}
	for _, setting := range config {
		args = append(args, "-c", setting)
	}

	s.args = args
	if err := s.run("server.log", args); err != nil {
		return nil, err
	}
	if settings.Pooled {
		err = s.startPooler()
	}
	return s, err
}

// find returns the folder of initdb: that on PATH, or the newest one of Debian.
func find() (string, error) {
	if path, err := exec.LookPath("initdb"); err == nil {
		return filepath.Dir(path), nil
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if len(found) == 0 {
		return "", errors.New("initdb is not installed")
	}
	return filepath.Dir(found[len(found)-1]), nil
}

// socketRoot returns a folder with a short name, because that of a socket has at most 107
// bytes. If tests keep their files in memory, so does the server: each new schema is fifty files.
func socketRoot() string {
	if info, err := os.Stat("/tmp"); err == nil && info.IsDir() && os.TempDir() != "/dev/shm" {
		return "/tmp"
	}
	return os.TempDir()
}

// guard runs a program until its standard input ends, even if the test was killed. Then it
// removes the folder. PostgreSQL ends at once at the first signal, and pgbouncer at the
// second one: it ignores the first.
const guard = `"$@" & pid=$!; cat >/dev/null; kill -QUIT $pid 2>/dev/null; kill -TERM $pid 2>/dev/null; wait $pid; rm -rf "$PWD"`

// run starts a program that is ready when its socket takes connections.
func (s *Server) run(log string, args []string) error {
	out, err := os.Create(filepath.Join(s.dir, log))
	if err != nil {
		return err
	}
	defer out.Close()

	cmd := asUser(exec.Command("sh", append([]string{"-c", guard, "sh"}, args...)...), s.dir)
	cmd.Stdout, cmd.Stderr = out, out
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.guards, s.ended = append(s.guards, stdin), append(s.ended, cmd)

	port := serverPort
	if strings.Contains(args[0], "pgbouncer") {
		port = poolerPort
	}
	if err := s.await(port); err != nil {
		text, _ := os.ReadFile(out.Name())
		return fmt.Errorf("%w\n%s", err, bytes.TrimSpace(text))
	}
	return nil
}

func (s *Server) startPooler() error {
	pooler, err := exec.LookPath("pgbouncer")
	if err != nil {
		if pooler = "/usr/sbin/pgbouncer"; !exists(pooler) {
			return errors.New("pgbouncer is not installed")
		}
	}

	config := fmt.Sprintf(`[databases]
* = host=%[1]s port=%[2]d
[pgbouncer]
unix_socket_dir = %[1]s
listen_port = %[3]d
auth_type = trust
auth_file = %[1]s/users
pool_mode = transaction
max_client_conn = 500
default_pool_size = 60
`, s.dir, serverPort, poolerPort)

	file := filepath.Join(s.dir, "pgbouncer.ini")
	err = errors.Join(os.WriteFile(file, []byte(config), 0o644), os.WriteFile(filepath.Join(s.dir, "users"), []byte(`"`+User+`" ""`), 0o644))
	if err != nil {
		return err
	}
	return s.run("pgbouncer.log", []string{pooler, file})
}

func exists(path string) bool { _, err := os.Stat(path); return err == nil }

// Crash kills the server as a power failure would, and restarts it.
func (s *Server) Crash() error { return s.Outage(func() {}) }

// Outage is like [Server.Crash], but calls the given function while the server is down.
func (s *Server) Outage(meanwhile func()) error {
	stop := exec.Command(filepath.Join(filepath.Dir(s.args[0]), "pg_ctl"), "stop", "-D", filepath.Join(s.dir, "data"), "-m", "immediate")
	if out, err := asUser(stop, s.dir).CombinedOutput(); err != nil {
		return fmt.Errorf("pg_ctl: %w\n%s", err, out)
	}
	meanwhile()
	return s.run("server.log", s.args)
}

// Stop stops the server and removes its directory.
func (s *Server) Stop() {
	for i := len(s.guards) - 1; i >= 0; i-- {
		_ = s.guards[i].Close()
		_ = s.ended[i].Wait()
	}
	_ = os.RemoveAll(s.dir)
}

// await waits until a socket takes connections.
func (s *Server) await(port int) error {
	end := time.After(time.Minute)
	for look := time.Tick(10 * time.Millisecond); ; {
		err := s.ping(port)
		if err == nil {
			return nil
		}
		select {
		case <-look: // it tells nobody when it is ready
		case <-end:
			return err
		}
	}
}
