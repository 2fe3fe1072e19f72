package settings

import (
	"slices"
	"strings"
)

// checkWakeHooks checks the hooks that wake idle sessions, if there are any or they are required. They must
// have the same subscriber and database as the hooks that pull.
func (r *Report) checkWakeHooks(s Settings, p Place, found []hook, required bool, repair string) {
	if why := s.WakeUnsupportedReason(); why != "" {
		r.Add(Finding{Note, why, ""})
		return
	}
	repair += " --wake"
	if len(s.wakeFiles) > 0 {
		r.checkWakeFiles(s, p, required, repair)
		return
	}
	if !required && !slices.ContainsFunc(found, hook.wakes) {
		return
	}

	var there, missing []string
	for _, event := range s.wakeEvents {
		i := slices.IndexFunc(found, func(installed hook) bool { return isWakeCommand(installed.words) && installed.event == event })
		if i < 0 && slices.Contains(s.rearmEvents, event) {
			missing = append(missing, event)
			continue
		}
		there = append(there, event)
		if i < 0 {
			r.Add(bad("no hook at "+event+" in "+r.File+" wakes an idle session", repair))
			return
		}
		if words := found[i].words; Subscriber(words) != r.Subscriber || !slices.Equal(globalFlags(words), r.Flags) {
			r.Add(bad(r.positionOf(found[i])+" waits for the mail of "+Subscriber(words)+", and the hooks that pull are for "+r.Subscriber+", or for another database", repair))
			return
		}
	}

	r.Wakes = true
	r.Add(good("hooks at " + strings.Join(there, ", ") + ", to wake idle sessions" + s.WakeCondition())) // the host may not run them
	if i := slices.IndexFunc(found, hook.hasEarlierWakeLimit); i >= 0 {
		r.Add(Finding{Note, r.positionOf(found[i]) + " stops waking a session that has been idle for a day", strings.TrimSuffix(repair, " --wake")})
	}
	if len(missing) > 0 {
		r.Add(Finding{Note, "mail may not wake a session after an error or Esc: no hook waits at " + strings.Join(missing, " and "), repair})
	}
}

// checkWakeFiles is checkWakeHooks for a host that has wakeFiles.
func (r *Report) checkWakeFiles(s Settings, p Place, required bool, repair string) {
	var there []string
	for _, other := range s.wakeFiles {
		if other.isHostsCopy {
			continue
		}
		_, found, err := s.read(other, p)
		if err != nil || len(found) == 0 {
			if len(there) > 0 || required {
				r.Add(bad("nothing in "+other.path(p)+" wakes an idle session", repair))
			}
			return
		}
		if words := found[0].words; words != nil && (Subscriber(words) != r.Subscriber || !slices.Equal(globalFlags(words), r.Flags)) {
			r.Add(bad(other.path(p)+" waits for the mail of "+Subscriber(words)+", and the hooks that pull are for "+r.Subscriber+", or for another database", repair))
			return
		}
		there = append(there, other.path(p))
	}
	r.Wakes = true
	r.Add(good("entries in " + strings.Join(there, " and ") + ", to wake idle sessions")) // the host may not load them
}

// StillWakes returns a finding if the plugin, the user's hooks or the project's hooks wake sessions
// in the project's folder. Callers use it to verify that waking is really off when the user has
// asked for that (WAKE-1).
func (s Settings) StillWakes(p Place) []Finding {
	if plugin, ok := s.Plugin(p); ok && s.ServedSubscriber(p) == "" {
		return []Finding{bad("the plugin "+plugin.ID+" wakes idle sessions until a hook of init runs in its place", "to remove it, run "+plugin.Remove)}
	}
	for _, p.Project = range []bool{false, true} {
		if r := s.Check(p, Expected{}); r.Wakes {
			return []Finding{bad("waking is on for the hooks in "+r.File, "run "+s.InitLine(p, r.role, r.Flags, "--wake=false"))}
		}
	}
	return nil
}

// HasAnyHook reports whether the plugin, the user's files or those of the project in p.Folder have a hook of
// tundish.
func (s Settings) HasAnyHook(p Place) bool {
	for _, p.Project = range []bool{false, true} {
		if r := s.Check(p, Expected{}); !r.Absent() {
			return true
		}
	}
	_, hasPlugin := s.Plugin(p)
	return hasPlugin
}
