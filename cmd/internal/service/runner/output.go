package runner

import (
	"bytes"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/capture"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// searchedBytes is how much of each end of an output is searched for a host's messages. A gateway's error page or a
// stack trace may follow them.
const searchedBytes = 64 << 10

// output is a writer that keeps both ends of what a program prints.
type output struct {
	*capture.Tail
	head, end []byte
}

func newOutput() *output { return &output{Tail: capture.NewTail()} }

func (o *output) Write(p []byte) (int, error) {
	o.head = append(o.head, p[:min(len(p), searchedBytes-len(o.head))]...)
	if o.end = append(o.end, p...); len(o.end) > 2*searchedBytes {
		o.end = append(o.end[:0], o.end[len(o.end)-searchedBytes:]...)
	}
	return o.Tail.Write(p)
}

func (o *output) isBlank() bool { return len(bytes.TrimSpace(o.end)) == 0 }

func (o *output) ends() host.Output { return host.Output{Head: linesOf(o.head), End: linesOf(o.end)} }

// excerpt returns the last lines, which explain a failure.
func (o *output) excerpt() string {
	return o.Censor(humanize.Ending(strings.Join(o.LastLines(lastLineCount), "\n"), excerptBytes))
}

// longExcerpt returns enough of the end for an agent to repair what has failed.
func (o *output) longExcerpt() string {
	const maxBytes = 6000
	lines := linesOf(o.end)
	first := len(lines) - 1
	for size := len(lines[first]); first > 0 && size+len(lines[first-1]) < maxBytes; first-- {
		size += len(lines[first-1]) + 1
	}

	text := o.Censor(strings.Join(lines[first:], "\n"))
	return strings.ToValidUTF8(text[max(0, len(text)-maxBytes):], "") // one line may be longer
}

func linesOf(text []byte) []string {
	return strings.Split(strings.TrimSpace(inbox.Strip(strings.ReplaceAll(string(text), "\r", "\n"))), "\n")
}
