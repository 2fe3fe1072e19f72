package agent

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/internal/agent/edit"
)

// State is the state of something that was checked.
type State string

// The states. What cannot be found out from here is Unknown; a Note is good to know
// and holds no mail back.
const (
	Good    State = "ok"
	Note    State = "note"
	Bad     State = "wrong"
	Unknown State = "unknown"
)

// Finding is the result of one check. What says what was found, and Remedy what to do.
// Both have no full stop. Remedy is empty if nothing is wrong.
type Finding struct {
	State  State  `json:"state"`
	What   string `json:"what"`
	Remedy string `json:"remedy,omitempty"`
}

func good(what string) Finding            { return Finding{Good, what, ""} }
func bad(what, remedy string) Finding     { return Finding{Bad, what, remedy} }
func unknown(what, remedy string) Finding { return Finding{Unknown, what, remedy} }

// Report is the state of a host's hook.
type Report struct {
	Host       string    `json:"host"`
	File       string    `json:"file"`
	Proven     bool      `json:"proven"` // the host was seen to take the hook
	InPlace    bool      `json:"in_place"`
	Delivers   bool      `json:"delivers"` // in place, and nothing is wrong
	Subscriber string    `json:"subscriber,omitempty"`
	Auto       bool      `json:"auto,omitempty"` // each session gets a name of its own
	Binary     string    `json:"binary,omitempty"`
	Plugin     string    `json:"plugin,omitempty"` // it delivers, and there is no hook
	Wakes      bool      `json:"wakes"`            // mail wakes an idle session
	Events     []string  `json:"events"`           // at which there is a hook of ours that pulls
	Findings   []Finding `json:"findings"`

	// Flags are the flags of the hook that say where its mail is: --db, --config.
	Flags []string `json:"-"`
	// Recipes are its flags --recipe.
	Recipes []string `json:"-"`

	role string
	none bool // there is no hook, and no error
}

// Add adds findings. If one of them is wrong, the hook does not deliver.
func (r *Report) Add(findings ...Finding) {
	r.Findings = append(r.Findings, findings...)
	r.Delivers = r.Delivers && !slices.ContainsFunc(findings, func(f Finding) bool { return f.State == Bad })
}

// Role returns the name in the hook's command. It is empty for --auto and for the plugin.
func (r *Report) Role() string { return r.role }

// Absent reports whether the host's file could be read and has no hook of tundish.
func (r *Report) Absent() bool { return r.none }

// Check checks whether the hook is installed and would deliver (SETUP-6). It must be
// there for all events, with a program that can be run and a reasonable time limit, and
// the host's files must not switch it off. If who is not empty, it must be for that
// subscriber. Check changes nothing.
func Check(h Host, p Place, who string) Report {
	r := Report{Host: h.Name, File: h.Path(p), Proven: h.Proven, Events: []string{}, Findings: []Finding{}}
	_, found, err := h.read(p)
	var place *edit.PlaceError
	switch {
	case errors.As(err, &place):
		r.Add(bad("the file cannot be understood: "+place.Error(), "correct it"))
		return r
	case err != nil:
		r.Add(bad(err.Error(), ""))
		return r
	case len(found) == 0 && !p.Project && r.plugged(h, p, who):
		return r
	case len(found) == 0:
		r.none = true
		r.Add(bad("no hook of tundish in "+r.File, repair(h.Name, p, nil, who)))
		return r
	}
	pulls := pulling(found)
	mine := max(0, slices.IndexFunc(pulls, func(at hook) bool { return Subscriber(at.words) == who }))
	words := pulls[mine].words
	r.Subscriber, r.Flags, r.Binary = Subscriber(words), globalFlags(words), pulls[mine].program()
	r.role, r.Auto, r.Recipes = r.Subscriber, auto(words), recipeFlags(words)
	r.InPlace, r.Delivers = true, true
	again := repair(h.Name, p, words, who)
	r.events(h, pulls, again)
	r.subscriber(h, pulls, who, again)
	r.waking(h, p, found, again)
	r.Subscriber = cmp.Or(who, r.Subscriber)
	r.binary(found, again)
	if i := slices.IndexFunc(found, func(at hook) bool { return at.bare }); i >= 0 {
		what := r.at(found[i]) + " passes exit code 2 on: when the system runs out of processes or memory, " + h.Title + " may refuse your prompt"
		r.Add(Finding{Note, what, again})
	}
	r.times(h, pulls)
	if h.watch != nil {
		r.Add(h.watch(p, r.File, found)...)
	}
	if plugin, ok := h.Plugin(p); ok {
		r.besidePlugin(h, p, plugin)
	}
	if !h.Proven {
		r.Add(unknown("whether "+h.Title+" takes it: written from its documentation, never seen to run", "watch a session"))
	}
	r.Delivers = r.Delivers && r.InPlace
	return r
}

// at returns the place of a hook.
func (r *Report) at(h hook) string { return fmt.Sprintf("%s:%d", r.File, h.line) }

func (r *Report) events(h Host, found []hook, again string) {
	for _, at := range found {
		if !slices.Contains(r.Events, at.event) {
			r.Events = append(r.Events, at.event)
		}
	}
	var hooked []string
	for _, event := range h.HookEvents() {
		switch {
		case slices.Contains(r.Events, event):
			hooked = append(hooked, event)
		case event == h.optional && !r.Auto:
			r.Add(Finding{Note, "no hook of tundish at " + event + " in " + r.File + ", so mail waits for the next event", again})
		default:
			r.InPlace = false
			r.Add(bad("no hook of tundish at "+event+" in "+r.File, again))
		}
	}
	if r.InPlace {
		r.Add(good("hooks at " + strings.Join(hooked, ", ") + " in " + r.File))
	}
	if !r.InPlace || !h.Sessions.Detached {
		return
	}
	for _, event := range []string{h.Sessions.Dialog, h.end} {
		if !slices.Contains(r.Events, event) {
			r.Add(Finding{Note, "no hook of tundish at " + event + " in " + r.File + ", so " + lossWithout(event), again})
		}
	}
}

// subscriber looks for events at which no hook pulls for the subscriber from the same
// database. More hooks for others do no harm.
func (r *Report) subscriber(h Host, found []hook, who, again string) {
	served := map[string]bool{}
	for _, at := range found {
		served[at.event] = served[at.event] || Subscriber(at.words) == r.Subscriber && slices.Equal(globalFlags(at.words), r.Flags)
	}
	other := slices.IndexFunc(found, func(at hook) bool { return !served[at.event] && slices.Contains(h.HookEvents(), at.event) })
	switch {
	case other >= 0:
		what := " uses another database than another hook"
		if is := Subscriber(found[other].words); is != r.Subscriber {
			what = " pulls for " + is + " and another hook for " + r.Subscriber
		}
		r.Add(bad(r.at(found[other])+what, again))
	case who == "" && r.Subscriber == "" && !r.Auto:
		r.Add(bad("the hook has no --as, and reads nothing in sessions without "+NameVariable, again))
	case who != "" && r.Subscriber != "" && who != r.Subscriber:
		r.Add(Finding{Note, "the hooks are for " + r.Subscriber + ", and for " + who + " in sessions that start with " + NameVariable + "=" + who, ""})
	}
}

func (r *Report) binary(found []hook, again string) {
	for _, at := range found {
		if at.misread {
			r.Add(bad(r.at(at)+" is spelled so that the host's shell does not find "+binaryOf(at.words), again))
			return
		}
		if why := unusable(at.program()); why != "" {
			r.Add(bad(r.at(at)+" runs "+binaryOf(at.words)+", "+why, again))
			return
		}
	}
	r.Add(good(r.Binary + " is there and can be run"))
}

// program returns the program that a hook would run now.
func (at hook) program() string {
	binary := binaryOf(at.words)
	if strings.Contains(at.command, fallback) && unusable(binary) != "" {
		if found, err := exec.LookPath("tundish"); err == nil {
			return found
		}
	}
	return binary
}

// unusable returns why a host cannot run a program, or "".
func unusable(binary string) string {
	if !filepath.IsAbs(binary) {
		return "which the host's PATH may not have"
	}
	info, err := os.Stat(binary)
	switch {
	case err != nil:
		return "which does not exist"
	case !info.Mode().IsRegular() || runtime.GOOS != "windows" && info.Mode()&0o111 == 0:
		return "which is no program"
	}
	return ""
}

// times reports the worst time limit that stops pulls or delays the session.
func (r *Report) times(h Host, found []hook) {
	for _, state := range []State{Bad, Note} {
		if i := slices.IndexFunc(found, func(at hook) bool { return h.limited(at.timeout) == state }); i >= 0 {
			what := r.at(found[i]) + " has the time limit " + cmp.Or(found[i].timeout, "none")
			r.Add(Finding{state, what, "set it to " + h.Limit})
			return
		}
	}
}

// limited returns the state of a time limit. Mail also comes with a long limit. Hosts
// with JSON files have a limit of their own if the hook has none.
func (h Host) limited(timeout string) State {
	shortest, longest := 200, 2000 // of gaff
	in, json := h.editor.(jsonHooks)
	if json {
		shortest, longest = in.limit()/5, 12*in.limit()
	}
	n, err := strconv.Atoi(timeout)
	switch {
	case h.Name == "opencode": // the plugin has its own
		return Good
	case json && (timeout == "" || err == nil && n > longest):
		return Note
	case err != nil || n < shortest || n > longest:
		return Bad
	}
	return Good
}

// readJSON reads a host's JSON file. It returns nil if that fails, because the check of
// the file reports the error.
func readJSON(path string) *edit.Value {
	f, err := readFile(path)
	if err != nil {
		return nil
	}
	d, err := edit.ParseJSON(f.text)
	if err != nil {
		return nil
	}
	return d.Root
}

// lastSetting returns a value as the last of some JSON files has it, and that file.
func lastSetting(files []string, key ...string) (value, file string) {
	for _, file := range slices.Backward(files) {
		if v := edit.At(readJSON(file), key...); v != nil {
			return edit.Raw(v), file
		}
	}
	return "", ""
}

// listIn returns the strings of a list in a JSON file.
func listIn(file string, key ...string) (list []string) {
	for _, it := range edit.Items(edit.At(readJSON(file), key...)) {
		list = append(list, edit.Scalar(it.Value))
	}
	return list
}

// disabled checks the setting that switches all hooks of a file off.
func disabled(path, name string) []Finding {
	if edit.Raw(edit.Member(readJSON(path), name)) == "true" {
		return []Finding{bad(name+" in "+path+" is true, so that no hook runs", "set it to false")}
	}
	return nil
}
