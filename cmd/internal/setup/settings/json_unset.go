package settings

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/cmd/internal/shell"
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

	for _, installed := range slices.Backward(found) { // backward, so that the indexes of the others stay valid
		h.drop(d, installed)
	}

	was := edit.Member(before.Root, "hooks")
	for _, installed := range found {
		prune(d, edit.Member(d.Root, "hooks"), installed.event, edit.Member(was, installed.event))
	}
	prune(d, d.Root, "hooks", was)
	h.dropVersion(d, before.Root)
	return remainingText(d, before, base), nil
}

// remainingText returns the text of a file after the entries of tundish were removed, or nil if nothing is
// left.
func remainingText(d, before *edit.JSON, base []byte) []byte {
	switch {
	case d.Root == nil || !d.RestoreAndCheckRemovable(d.Root, before.Root):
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
	if i >= 0 && d.RestoreAndCheckRemovable(edit.Items(parent)[i].Value, was) {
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
	found, beforeErr := h.find(before)
	next, afterErr := h.find(after)
	if errors.Join(beforeErr, afterErr) != nil {
		return true // cannot happen, since both texts were parsed before
	}

	type purpose struct {
		event string
		wakes bool
	}
	stays := map[purpose]string{} // the commands
	for _, installed := range next {
		stays[purpose{installed.event, isWakeCommand(installed.words)}] = installed.command
	}

	seen := map[purpose]bool{}
	for _, installed := range found {
		p := purpose{installed.event, isWakeCommand(installed.words)}
		command, stay := stays[p]
		switch {
		case seen[p]: // a second hook with the same purpose was added by hand, and is dropped
			return true
		case stay && command != installed.command && !h.commandIsUnedited(installed):
			return true // a hook that stays can lose only edits of its command
		case !stay && !h.hookIsUnedited(installed):
			return true
		}
		seen[p] = true
	}
	return false
}

// commandIsUnedited reports whether a hook's command is as init writes it, for any subscriber. The first
// release wrote it without a guard.
func (h jsonHooks) commandIsUnedited(installed hook) bool {
	words := withoutEvent(installed.words)
	if !h.commands().isUnedited(words) {
		return false
	}
	withGuard, withoutGuard := h.line(words, installed.event), shell.Join(h.commandAt(words, installed.event)...)
	return asEarlierRelease(installed.command) == asEarlierRelease(withGuard) || installed.command == withoutGuard
}

// hookIsUnedited reports whether a hook is as init writes it, apart from white space. If it is the
// only hook in its group, the whole group is compared, because removing the hook removes that too.
func (h jsonHooks) hookIsUnedited(installed hook) bool {
	is, want := installed.handler, h.handler(installed.event, installed.command)
	if installed.onlyHookInGroup() {
		is, want = edit.Items(installed.array)[installed.entryIndex].Value, h.entry(installed.event, installed.command)
	}
	if installed.hasEarlierWakeLimit() {
		want = strings.Replace(want, ":"+strconv.Itoa(wakeLimit), ":"+earlierWakeLimit, 1)
	}
	for _, label := range wakeLabels() {
		if edit.Member(installed.handler, label.member) == nil { // a hook that was written before 0.4.0 has none
			want = strings.Replace(want, label.asMember(), "", 1)
		}
	}

	var b bytes.Buffer
	err := json.Compact(&b, []byte(edit.Raw(is))) // takes no comments, which init does not write

	events := h.pullEvents(namesSessions(installed.words))
	if isWakeCommand(installed.words) {
		events = h.wakeEvents
	}

	sameJSON := err == nil && b.String() == want
	return sameJSON && h.commandIsUnedited(installed) && slices.Contains(events, installed.event)
}

// othersFollow reports whether another program's hook comes after a hook of tundish at the same event.
func othersFollow(found []hook) bool {
	mine := func(handler *edit.Value) bool {
		return slices.ContainsFunc(found, func(installed hook) bool { return installed.handler == handler })
	}
	for _, installed := range found {
		for i, group := range edit.Items(installed.array)[installed.entryIndex:] {
			for j, it := range edit.Items(edit.Member(group.Value, "hooks")) {
				if (i > 0 || j > installed.handlerIndex) && !mine(it.Value) {
					return true
				}
			}
		}
	}
	return false
}
