package host

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
)

// callCodex calls a method for a thread on Codex's shared server. That is needed for the few things that
// Codex's command line does not offer. It fails if no such server runs.
func callCodex(ctx context.Context, lookup searchpath.Lookup, method, thread string, result any) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	proxy := lookup.Command(ctx, "codex", "app-server", "proxy")
	to, err := proxy.StdinPipe()
	if err != nil {
		return err
	}
	from, err := proxy.StdoutPipe()
	if err != nil {
		return err
	}

	proxy.Cancel = func() error { return errors.Join(to.Close(), from.Close()) } // a signal would reach only npm's launcher
	proxy.WaitDelay = time.Second
	if err := proxy.Start(); err != nil {
		return err
	}

	err = codexSocket{bufio.NewReader(from), to}.call(method, thread, result)
	cancel()
	_ = proxy.Wait() // cancel has stopped the proxy, so an error is expected
	return err
}

// codexSocket is a JSON-RPC client that implements just enough of WebSocket for one call. A
// WebSocket library would link net/http into tundish, which must stay small because every hook
// starts it.
type codexSocket struct {
	from *bufio.Reader
	to   io.Writer
}

func (c codexSocket) call(method, thread string, result any) error {
	_, err := io.WriteString(c.to, "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
	for line := ""; err == nil && line != "\r\n"; {
		line, err = c.from.ReadString('\n')
	}
	if err == nil {
		err = c.request("initialize", `{"clientInfo":{"name":"tundish","version":"1"},"capabilities":{"experimentalApi":true}}`, nil)
	}
	if err != nil {
		return err
	}
	return c.request(method, `{"threadId":`+domain.JSON(thread)+`}`, result)
}

// request sends a request, and waits for its response. The method's name also serves as the request's id.
func (c codexSocket) request(method, params string, result any) error {
	if err := c.write(fmt.Sprintf(`{"id":%q,"method":%[1]q,"params":%s}`, method, params)); err != nil {
		return err
	}

	for {
		text, err := c.read()
		if err != nil {
			return err
		}

		answer := struct {
			ID     any `json:"id"`
			Result any `json:"result"`
			Error  any `json:"error"`
		}{Result: result}
		if json.Unmarshal(text, &answer) != nil || answer.ID != method {
			continue
		}
		if answer.Error != nil {
			return fmt.Errorf("%s failed: %v", method, answer.Error)
		}
		return nil
	}
}

// The first two bytes of a frame (RFC 6455, section 5.2).
const (
	wholeText = 0x81
	masked    = 0x80
	length16  = 126
	length64  = 127
)

// write sends a short text frame. Its mask is all zeros, which leaves the text unchanged.
func (c codexSocket) write(text string) error {
	frame := []byte{wholeText, masked | byte(min(len(text), length16))}
	if len(text) >= length16 {
		frame = binary.BigEndian.AppendUint16(frame, uint16(len(text)))
	}
	_, err := c.to.Write(append(append(frame, 0, 0, 0, 0), text...))
	return err
}

// read returns the content of the next frame.
func (c codexSocket) read() ([]byte, error) {
	var head [2]byte
	var length [8]byte
	_, err := io.ReadFull(c.from, head[:])
	length[7] = head[1] // a short frame has its length there; a longer one overwrites it below
	switch head[1] {
	case length16:
		_, err = io.ReadFull(c.from, length[6:])
	case length64:
		_, err = io.ReadFull(c.from, length[:])
	}
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(c.from, int64(min(binary.BigEndian.Uint64(length[:]), 16<<20))))
}
