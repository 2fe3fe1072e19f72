package child

import (
	"bytes"
	"errors"
	"io"
	"os/exec"
	"time"
)

// Capture calls run, which must run cmd to its end, and then waits until cmd.Stdout and cmd.Stderr have got the
// command's output. It gives up after linger, because a child of the command may keep the pipes open. That is not an error.
// The two writers may be nil, and are called concurrently.
//
// [exec.Cmd.WaitDelay] does not serve here: it also runs out while this process is suspended, and then cuts off
// output that is waiting in a pipe.
func Capture(cmd *exec.Cmd, linger time.Duration, run func() error) (err error) {
	var p pipes
	defer func() {
		closeAll(p.writeEnds...)
		p.drain(linger)
		p.close()
	}()

	for _, output := range []*io.Writer{&cmd.Stdout, &cmd.Stderr} {
		if *output == nil {
			continue
		}
		if *output, err = p.to(*output); err != nil {
			return err
		}
	}
	return run()
}

// Output is [exec.Cmd.Output] with the waiting of [Capture].
func Output(cmd *exec.Cmd, linger time.Duration) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr

	err := Capture(cmd, linger, cmd.Run)
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		failed.Stderr = stderr.Bytes()
	}
	return stdout.Bytes(), err
}
