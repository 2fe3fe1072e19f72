package child

import (
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// maxBufferedBytes is more than the pipes of a program can hold when it exits.
const maxBufferedBytes = 2 << 20

// pipes copies a program's output to writers.
type pipes struct {
	readEnds, writeEnds []io.Closer
	copiers             sync.WaitGroup
	busyWriters         atomic.Int32 // how many calls of the writers are in progress
	copiedBytes         atomic.Int64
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

// close ends the copying. No writer is called after it has returned.
func (p *pipes) close() {
	closeAll(p.readEnds...)
	p.copiers.Wait()
}

// closeAll closes the ends of pipes. It ignores errors, because some are already closed.
func closeAll(ends ...io.Closer) {
	for _, end := range ends {
		_ = end.Close()
	}
}
