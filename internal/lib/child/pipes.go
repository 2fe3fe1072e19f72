package child

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"
)

// maxBufferedBytes is more than the pipes of a program can hold when it exits.
const maxBufferedBytes = 2 << 20

// endOfPipeTime is how long a copier gets to reach the end of a pipe that nobody writes to any more.
const endOfPipeTime = 10 * time.Millisecond

// pipes copies a program's output to writers.
type pipes struct {
	readEnds    []*os.File
	writeEnds   []io.Closer
	copiers     sync.WaitGroup
	busyWriters atomic.Int32 // how many calls of the writers are in progress
	copiedBytes atomic.Int64
}

// to returns the write end of a new pipe, whose content is copied to w until all processes have closed that
// end or close is called. The errors of w are ignored, so that the program never blocks on a full pipe.
func (p *pipes) to(w io.Writer) (*os.File, error) {
	readEnd, writeEnd, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.readEnds, p.writeEnds = append(p.readEnds, readEnd), append(p.writeEnds, writeEnd)

	p.copiers.Go(func() {
		buffer := make([]byte, 32<<10)
		for {
			n, err := readEnd.Read(buffer)
			if errors.Is(err, os.ErrDeadlineExceeded) {
				discardRest(readEnd)
			}
			if err != nil {
				return
			}
			p.busyWriters.Add(1)
			_, _ = w.Write(buffer[:n])
			p.busyWriters.Add(-1)
			p.copiedBytes.Add(int64(n))
		}
	})
	return writeEnd, nil
}

// drain waits until the output of a program that has exited is copied. It gives up after linger, because the
// program's children may keep the pipes open. Waiting for a slow writer, such as a pager, does not count.
func (p *pipes) drain(linger time.Duration) {
	copied := make(chan struct{})
	go func() {
		p.copiers.Wait()
		close(copied)
	}()
	const steps = 10
	ownBytes := p.copiedBytes.Load() + maxBufferedBytes
	for step := 0; step < steps; {
		select {
		case <-copied:
			return
		case <-time.After(linger / steps):
		}
		if waitsForWriter := p.busyWriters.Load() > 0 && p.copiedBytes.Load() < ownBytes; !waitsForWriter {
			step++
		}
	}
}

// handOver ends the copying, but lets the processes that a program has left behind go on writing. Their next write
// to a closed pipe would kill them. On Windows, where pipes have no deadlines, it does nothing.
func (p *pipes) handOver() {
	deadline := time.Now().Add(endOfPipeTime)
	for _, end := range p.readEnds {
		if err := end.SetReadDeadline(deadline); err != nil {
			return
		}
	}
	p.copiers.Wait()
}

// discardRest starts a process that empties a pipe until its last writer has ended, which may be after this process.
func discardRest(readEnd *os.File) {
	cat := exec.Command("cat") //nolint:noctx // it must outlive every context
	cat.Stdin, cat.Dir, cat.SysProcAttr = readEnd, "/", detachedAttributes()
	if err := cat.Start(); err != nil {
		return // the program's result stands, and nothing else can be done for what it has left
	}
	go func() { _ = cat.Wait() }()
}

// close ends the copying. No writer is called after it has returned.
func (p *pipes) close() {
	for _, end := range p.readEnds {
		closeAll(end)
	}
	p.copiers.Wait()
}

// closeAll closes the ends of pipes. It ignores errors, because some are already closed.
func closeAll(ends ...io.Closer) {
	for _, end := range ends {
		_ = end.Close()
	}
}
