package agent

import (
	"bytes"
	"fmt"
	"path/filepath"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// called is what the command for an event runs.
func (h jsonHooks) called(words []string, event string) []string {
	if h.event {
		words = append(append([]string{}, words...), "--event", event)
	}
	return words
}

// line is the command for an event, as a host's shell takes it.
func (h jsonHooks) line(words []string, event string) string {
	switch {
	case h.direct:
		return CommandLine(h.called(words, event)...)
	case win.Is:
		return windowsLine(h.called(words, event))
	}
	before := guard()
	if h.rewake && wakes(words) {
		before = wakeGuard()
	}
	if auto(words) && filepath.IsAbs(words[0]) {
		return lineAt(h.home, append(withFallback(before), h.called(words, event)...))
	}
	return CommandLine(append(before, h.called(words, event)...)...)
}

// handler is a hook as JSON.
func (h jsonHooks) handler(event, line string) string {
	var b bytes.Buffer
	b.WriteByte('{')
	if h.typed {
		b.WriteString(`"type":"command",`)
	}
	if h.named {
		b.WriteString(`"name":"tundish",`)
	}
	words, _ := split(line)
	command := domain.JSON(line)
	if h.direct {
		command = domain.JSON(words[0]) + `,"args":` + domain.JSON(words[1:])
	}
	fmt.Fprintf(&b, `%s:%s,%s:%d`, domain.JSON(h.command[0]), command, domain.JSON(h.timeout), h.limitOf(event, line))
	if h.rewake && wakes(words) {
		b.WriteString(`,"asyncRewake":true`)
	}
	b.WriteByte('}')
	return b.String()
}

// entry is an element of an event's array.
func (h jsonHooks) entry(event, line string) string {
	if h.groups {
		return `{"hooks":[` + h.handler(event, line) + `]}`
	}
	return h.handler(event, line)
}

// setCommand changes the command of a hook.
func (h jsonHooks) setCommand(d *edit.JSON, at hook, line string) {
	if !h.direct {
		d.SetString(at.text, line)
		return
	}
	words, _ := split(line)
	d.SetString(at.text, words[0])
	if i := edit.Index(at.handler, "args"); i >= 0 {
		d.Remove(at.handler, i)
	}
	d.Insert(at.handler, "args", domain.JSON(words[1:]))
}

// edited returns the host with this editor.
func (h jsonHooks) edited() Host {
	h.host.editor = h
	return h.host
}
