package faultdrv

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"slices"
	"sync"
)

// Fault says which operation fails, and how. Operations are the calls of database/sql:
// to connect, prepare, exec, query, read the next row, begin, commit, roll back, and
// close.
type Fault struct {
	// At is the number of the operation since [Plan.Arm], from 0. If it is negative,
	// none fails.
	At int
	// Err is the error that the operation returns.
	Err error
	// After lets the operation run first. If it fails itself, Err replaces its error. A
	// close always runs, as in SQLite.
	After bool
	// Ended ends the open transaction first, as SQLite does after some failures.
	Ended bool
	// Dead simulates the death of the process: later operations have no effect, and
	// nothing is closed. The files stay as they are.
	Dead bool
	// Strike, if not nil, is called at the moment of the fault.
	Strike func()
}

// Plan is the planned failure of all connections that share it. It is safe for
// concurrent use.
type Plan struct {
	mu     sync.Mutex
	fault  Fault
	count  int
	struck string
	dead   bool
	open   []io.Closer // of the wrapped driver, the oldest first
}

// New returns a plan without a failure.
func New() *Plan { return &Plan{fault: Fault{At: -1}} }

// Connector wraps a connector of the driver.
func (p *Plan) Connector(inner driver.Connector) driver.Connector { return connector{inner, p} }

// Arm sets the fault and starts to count operations from 0.
func (p *Plan) Arm(f Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault, p.count, p.struck = f, 0, ""
}

// Disarm lets all later operations succeed, unless the fault was Dead.
func (p *Plan) Disarm() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fault.At = -1
}

// Count returns the number of operations since Arm.
func (p *Plan) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.count
}

// Struck returns the name of the operation that has failed, such as "exec COMMIT", or
// an empty string.
func (p *Plan) Struck() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.struck
}

// Bury closes what Dead has left open. Copy the files before, because this ends
// transactions and may checkpoint a log.
func (p *Plan) Bury() error {
	p.mu.Lock()
	open := p.open
	p.open = nil
	p.mu.Unlock()
	var err error
	for _, c := range slices.Backward(open) {
		err = errors.Join(err, c.Close())
	}
	return err
}

// hold records what must be closed.
func (p *Plan) hold(c io.Closer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = append(p.open, c)
}

// release closes it, unless the process is dead.
func (p *Plan) release(name string, c io.Closer) error {
	var err error
	failed := p.do(context.Background(), name, nil, true, func() error {
		p.mu.Lock()
		p.open = slices.DeleteFunc(p.open, func(held io.Closer) bool { return held == c })
		p.mu.Unlock()
		err = c.Close()
		return nil
	})
	return errors.Join(failed, err)
}

// do counts an operation on c, and lets it succeed or fail. With always, it runs also
// if it fails, except after Dead.
func (p *Plan) do(ctx context.Context, name string, c *conn, always bool, act func() error) error {
	f, now, dead := p.next()
	switch {
	case dead:
		return f.Err
	case now && !f.After && (!always || f.Dead):
		return p.fail(ctx, f, name, c)
	}
	err := act()
	if failed := err != nil && !errors.Is(err, io.EOF); !now || failed && !f.After {
		return err
	}
	return p.fail(ctx, f, name, c)
}

// drop closes the result of an operation that was not returned, as a failing driver
// does. After Dead, it closes nothing.
func (p *Plan) drop(made io.Closer) {
	p.mu.Lock()
	i := slices.Index(p.open, made)
	if i < 0 || p.dead {
		p.mu.Unlock()
		return
	}
	p.open = slices.Delete(p.open, i, i+1)
	p.mu.Unlock()
	_ = made.Close() // the caller returns the fault
}

// next counts an operation and reports whether it must fail.
func (p *Plan) next() (f Fault, now, dead bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.dead {
		return p.fault, false, true
	}
	now = p.count == p.fault.At
	p.count++
	return p.fault, now, false
}

func (p *Plan) fail(ctx context.Context, f Fault, name string, c *conn) error {
	if f.Ended && c != nil {
		c.end(context.WithoutCancel(ctx))
	}
	if f.Strike != nil {
		f.Strike()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.struck, p.dead = name, f.Dead
	return f.Err
}

// connector returns connections with planned failures.
type connector struct {
	driver.Connector
	plan *Plan
}

// Connect implements [driver.Connector].
func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	var made driver.Conn
	err := c.plan.do(ctx, "connect", nil, false, func() (err error) {
		if made, err = c.Connector.Connect(ctx); err == nil {
			c.plan.hold(made)
		}
		return err
	})
	if err != nil {
		c.plan.drop(made)
		return nil, err
	}
	return &conn{made, c.plan}, nil
}
