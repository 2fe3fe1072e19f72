package settings

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/internal/setup/edit"
	"github.com/tundish-go/tundish/internal/shell"
)

// unset removes all hooks of tundish. It also removes the containers that this leaves empty, unless base
// has them.
func (h jsonHooks) unset(text, base []byte) ([]byte, error) {
	before, err := edit.ParseJSON(base)
	if err != nil {
		before = &edit.JSON{}
	}
	d, err := edit.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	found, err := h.list(d)
	if err != nil {
		return nil, err
	}
	for _, at := range slices.Backward(found) { // backward, so that the indexes of the others stay valid
		h.drop(d, at)
	}
	was := edit.Member(before.Root, "hooks")
	for _, at := range found {
		prune(d, edit.Member(d.Root, "hooks"), at.event, edit.Member(was, at.event))
	}
	prune(d, d.Root, "hooks", was)
	h.dropVersion(d, before.Root)
	return remainingText(d, before, base), nil
}

// remainingText returns the text of a file after the entries of tundish were removed, or nil if nothing is
// left.
func remainingText(d, before *edit.JSON, base []byte) []byte {
	switch {
	case d.Root == nil || !d.Emptied(d.Root, before.Root):
	case base != nil:
		return d.WithoutAddedRoot(base)
	case len(bytes.TrimSpace(slices.Concat(d.Root.BeforeExtra, d.Root.AfterExtra))) == 0:
		return nil
	}
	return d.Text()
}

// prune removes a member that is empty now and did not exist before. was is its value in the original text,
// or nil.
func prune(d *edit.JSON, parent *edit.Value, name string, was *edit.Value) {
	i := edit.Index(parent, name)
	if i >= 0 && d.Emptied(edit.Items(parent)[i].Value, was) {
		d.Remove(parent, i)
	}
}

// dropVersion removes the member "version" if init has added it, unless hooks that were added since may
// need it.
func (h jsonHooks) dropVersion(d *edit.JSON, before *edit.Value) {
	all := edit.Member(d.Root, "hooks")
	addedByInit := h.version && edit.Member(before, "version") == nil
	hooksChanged := all != nil && edit.Raw(all) != edit.Raw(edit.Member(before, "hooks"))
	if !addedByInit || hooksChanged {
		return
	}
	for i, it := range edit.Items(d.Root) {
		isVersion := it.Name() == "version" && edit.Raw(it.Value) == "1"
		if isVersion && (before != nil || len(edit.Items(d.Root)) == 1) {
			d.Remove(d.Root, i)
			return
		}
	}
}

func (h jsonHooks) loses(before, after []byte) bool {
	found, unread := h.find(before)
	next, again := h.find(after)
	if errors.Join(unread, again) != nil {
		return true // cannot happen, since both texts were parsed before
	}
	type purpose struct {
		event string
		wakes bool
	}
	stays := map[purpose]string{} // the commands
	for _, at := range next {
		stays[purpose{at.event, isWakeCommand(at.words)}] = at.command
	}
	seen := map[purpose]bool{}
	for _, at := range found {
		p := purpose{at.event, isWakeCommand(at.words)}
		command, stay := stays[p]
		switch {
		case seen[p]: // a second hook with the same purpose was added by hand, and is dropped
			return true
		case stay && command != at.command && !h.commandIsUnedited(at), !stay && !h.hookIsUnedited(at):
			return true // a hook that stays can lose only edits of its command
		}
		seen[p] = true
	}
	return false
}

// commandIsUnedited reports whether a hook's command is as init writes it, for any subscriber. The first
// release wrote it without a guard.
func (h jsonHooks) commandIsUnedited(at hook) bool {
	words := withoutEvent(at.words)
	if !h.commands().isUnedited(words) {
		return false
	}
	withGuard, withoutGuard := h.line(words, at.event), shell.Join(h.commandAt(words, at.event)...)
	return asEarlierRelease(at.command) == asEarlierRelease(withGuard) || at.command == withoutGuard
}

// hookIsUnedited reports whether a hook is as init writes it, apart from white space. That includes its
// group if the group would be removed with it.
func (h jsonHooks) hookIsUnedited(at hook) bool {
	is, want := at.handler, h.handler(at.event, at.command)
	if at.onlyHookInGroup() {
		is, want = edit.Items(at.array)[at.entryIndex].Value, h.entry(at.event, at.command)
	}
	if at.hasEarlierWakeLimit() {
		want = strings.Replace(want, ":"+strconv.Itoa(wakeLimit), ":"+earlierWakeLimit, 1)
	}
	var b bytes.Buffer
	err := json.Compact(&b, []byte(edit.Raw(is))) // takes no comments, which init does not write
	events := h.pullEvents(namesSessions(at.words))
	if isWakeCommand(at.words) {
		events = h.wakeEvents
	}
	sameJSON := err == nil && b.String() == want
	return sameJSON && h.commandIsUnedited(at) && slices.Contains(events, at.event)
}

// othersFollow reports whether another program's hook comes after a hook of tundish at the same event.
func othersFollow(found []hook) bool {
	mine := func(handler *edit.Value) bool {
		return slices.ContainsFunc(found, func(at hook) bool { return at.handler == handler })
	}
	for _, at := range found {
		for i, group := range edit.Items(at.array)[at.entryIndex:] {
			for j, it := range edit.Items(edit.Member(group.Value, "hooks")) {
				if (i > 0 || j > at.handlerIndex) && !mine(it.Value) {
					return true
				}
			}
		}
	}
	return false
}
