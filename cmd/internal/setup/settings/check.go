package settings

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// Expected says what Check requires beyond working hooks.
type Expected struct {
	Subscriber string // whose mail the hooks must be able to pull; empty for anybody's
	Wake       bool   // mail must wake idle sessions
}

// Check reports whether the hooks are installed and would deliver (SETUP-6). They must be there for all
// events, with a program that can be run and a reasonable time limit, and the host's files must not switch
// them off. Check changes nothing.
func (s Settings) Check(p Place, expected Expected) Report {
	r := Report{Host: s.Name, File: s.Path(p), Proven: s.Proven, Events: []string{}, Findings: []Finding{}}
	_, found, err := s.read(s.hookFile, p)
	syntax, isSyntaxError := errors.AsType[*edit.PositionError](err)
	plugin, hasPlugin := s.Plugin(p)

	switch {
	case isSyntaxError:
		r.Add(bad("the file cannot be understood: "+syntax.Error(), "correct it"))
	case err != nil:
		r.Add(bad(err.Error(), ""))
	case len(found) > 0:
		r.checkHooks(s, p, found, expected)
		if hasPlugin {
			r.notePlugin(s, p, plugin)
		}
		for _, limit := range s.Limits(p) {
			r.Add(Finding{Note, limit, ""})
		}
		if !s.Proven {
			r.Add(unknown("whether "+s.Title+" takes it: written from its documentation, never seen to run", "watch a session"))
		}
	case hasPlugin && !p.Project && s.ServedSubscriber(p) == "":
		r.checkPlugin(s, p, plugin, expected.Subscriber)
	default:
		r.absent = true
		r.Add(bad("no hook of tundish in "+r.File, repairRemedy(s.Name, p, nil, expected.Subscriber)))
	}
	return r
}

// checkHooks checks the hooks in the host's file, of which there is at least one.
func (r *Report) checkHooks(s Settings, p Place, found []hook, expected Expected) {
	pulls := pullHooks(found)
	chosen := pulls[max(0, slices.IndexFunc(pulls, func(installed hook) bool { return Subscriber(installed.words) == expected.Subscriber }))]
	r.role = Subscriber(chosen.words)
	r.Subscriber = r.role
	r.Auto = namesSessions(chosen.words)
	r.Binary = chosen.program()
	r.Flags = globalFlags(chosen.words)
	r.Recipes = recipeFlags(chosen.words)
	r.InPlace, r.Delivers = true, true

	repair := repairRemedy(s.Name, p, chosen.words, expected.Subscriber)
	r.checkEvents(s, pulls, repair)
	r.checkSubscriber(s, pulls, expected.Subscriber, repair)
	r.checkWakeHooks(s, p, found, expected.Wake, repair)
	r.Subscriber = cmp.Or(expected.Subscriber, r.Subscriber)
	r.checkProgram(found, repair)
	r.checkScriptsAreCurrent(s, p, repair)
	r.checkCompanion(s, p, repair)
	if i := slices.IndexFunc(found, func(installed hook) bool { return installed.unguarded }); i >= 0 {
		what := r.positionOf(found[i]) + " passes exit code 2 on: when the system runs out of processes or memory, " + s.Title + " may refuse your prompt"
		r.Add(Finding{Note, what, repair})
	}
	r.checkTimeLimits(s.timeLimit, pulls)
	r.checkSwitches(s, p)
	if s.checkHooksEnabled != nil {
		r.Add(s.checkHooksEnabled(p, r.File, found)...)
	}
	r.Delivers = r.Delivers && r.InPlace
}

// checkScriptsAreCurrent names the scripts that an earlier release has written, because only init renews them (SETUP-6.6).
func (r *Report) checkScriptsAreCurrent(s Settings, p Place, repair string) {
	for _, managed := range append([]managedFile{s.hookFile}, s.wakeFiles...) {
		editor, isScript := managed.editor.(script)
		if !isScript {
			continue
		}
		f, _, err := s.read(managed, p)
		if err == nil && editor.isOutdated(f.text) { // other checks report the error
			r.Add(Finding{Note, f.path + " is from an earlier release of tundish, and lacks its later fixes", repair})
		}
	}
}

// checkSwitches checks the settings with which the host turns hooks off (SETUP-6.10).
func (r *Report) checkSwitches(s Settings, p Place) {
	if s.checkSwitches == nil {
		return
	}
	found := s.checkSwitches(p, r.Wakes)
	r.Add(found...)
	r.SwitchedOff = slices.DeleteFunc(found, func(f Finding) bool { return f.State != Bad })
}

// positionOf returns the file and line of a hook.
func (r *Report) positionOf(h hook) string { return fmt.Sprintf("%s:%d", r.File, h.line) }

// checkEvents checks that each event has a hook that pulls. repair is the remedy that rewrites the hooks,
// here and in the checks below.
func (r *Report) checkEvents(s Settings, found []hook, repair string) {
	for _, installed := range found {
		if !slices.Contains(r.Events, installed.event) {
			r.Events = append(r.Events, installed.event)
		}
	}

	var hooked []string
	for _, event := range s.HookEvents() {
		switch {
		case slices.Contains(r.Events, event):
			hooked = append(hooked, event)
		case event == s.optionalEvent && !r.Auto:
			r.Add(Finding{Note, "no hook of tundish at " + event + " in " + r.File + ", so mail waits for the next event", repair})
		default:
			r.InPlace = false
			r.Add(bad("no hook of tundish at "+event+" in "+r.File, repair))
		}
	}
	if r.InPlace {
		r.Add(good("hooks at " + strings.Join(hooked, ", ") + " in " + r.File))
	}

	if !r.InPlace || !s.Sessions.Detached {
		return
	}
	for _, event := range []string{s.Sessions.DialogEvent, s.Sessions.EndEvent} {
		if !slices.Contains(r.Events, event) {
			r.Add(Finding{Note, "no hook of tundish at " + event + " in " + r.File + ", so " + lossWithout(s.Host, event), repair})
		}
	}
}

// checkSubscriber checks that every event has a hook for the report's subscriber and database. Further
// hooks for other subscribers do no harm.
func (r *Report) checkSubscriber(s Settings, found []hook, who, repair string) {
	served := map[string]bool{}
	for _, installed := range found {
		served[installed.event] = served[installed.event] || Subscriber(installed.words) == r.Subscriber && slices.Equal(globalFlags(installed.words), r.Flags)
	}
	other := slices.IndexFunc(found, func(installed hook) bool {
		return !served[installed.event] && slices.Contains(s.HookEvents(), installed.event)
	})

	switch {
	case other >= 0:
		what := " uses another database than another hook"
		if is := Subscriber(found[other].words); is != r.Subscriber {
			what = " pulls for " + is + " and another hook for " + r.Subscriber
		}
		r.Add(bad(r.positionOf(found[other])+what, repair))
	case who == "" && r.Subscriber == "" && !r.Auto:
		r.Add(bad("the hook has no --as, and reads nothing in sessions without "+host.NameVariable, repair))
	case who != "" && r.Subscriber != "" && who != r.Subscriber:
		r.Add(Finding{Note, "the hooks are for " + r.Subscriber + ", and for " + who + " in sessions that start with " + host.NameVariable + "=" + who, ""})
	}
}

// checkProgram checks that the host can run the program of every hook.
func (r *Report) checkProgram(found []hook, repair string) {
	for _, installed := range found {
		if installed.misread {
			r.Add(bad(r.positionOf(installed)+" is spelled so that the host's shell does not find "+binaryOf(installed.words), repair))
			return
		}
		if why := whyUnusable(installed.program()); why != "" {
			r.Add(bad(r.positionOf(installed)+" runs "+binaryOf(installed.words)+", "+why, repair))
			return
		}
	}
	r.Add(good(r.Binary + " is there and can be run"))
}

// whyUnusable returns why a host cannot run a program, or "".
func whyUnusable(binary string) string {
	if !filepath.IsAbs(binary) {
		return "which the host's PATH may not have"
	}
	info, err := os.Stat(binary)
	switch {
	case err != nil:
		return "which does not exist"
	case !info.Mode().IsRegular() || runtime.GOOS != "windows" && info.Mode()&0o111 == 0:
		return "which is not a program"
	}
	return ""
}

// lossWithout describes what the user loses if the hook for the host's dialog event or end event is
// missing. Those two hooks deliver no mail. For any other event it returns "".
func lossWithout(h host.Host, event string) string {
	switch event {
	case h.Sessions.DialogEvent:
		return "nothing tells you of a permission prompt"
	case h.Sessions.EndEvent:
		return "a conversation that you archive in an app stays open until the app quits"
	}
	return ""
}

// timeLimit describes the acceptable time limits of a hook, in the unit of the host's file. The zero value
// accepts any.
type timeLimit struct {
	recommended       string // with its unit, such as "5 s"
	shortest, longest int
	optional          bool // mail also arrives if the limit is missing or longer
}

// state reports whether a time limit is acceptable. written is the limit's text in the host's file,
// or "" if the hook has no limit.
func (l timeLimit) state(written string) State {
	n, err := strconv.Atoi(written)
	tooLong := err == nil && n > l.longest
	switch {
	case l == timeLimit{}:
		return Good
	case l.optional && (written == "" || tooLong):
		return Note
	case err != nil, n < l.shortest, tooLong:
		return Bad
	}
	return Good
}

// checkTimeLimits reports the worst time limit: one that stops pulls, or else one that can delay the session.
func (r *Report) checkTimeLimits(limit timeLimit, found []hook) {
	for _, state := range []State{Bad, Note} {
		if i := slices.IndexFunc(found, func(installed hook) bool { return limit.state(installed.timeout) == state }); i >= 0 {
			what := r.positionOf(found[i]) + " has the time limit " + cmp.Or(found[i].timeout, "none")
			r.Add(Finding{state, what, "set it to " + limit.recommended})
			return
		}
	}
}
