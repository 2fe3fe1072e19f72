package agent

import (
	"slices"
	"strings"
)

// waking checks the hooks that wake idle sessions, if there are some. They need the
// subscriber and the database of the hooks that pull.
func (r *Report) waking(h Host, p Place, found []hook, again string) {
	if why := h.NotHere(); why != "" {
		r.Add(Finding{Note, why, ""})
		return
	}
	again += " --wake"
	if len(h.wakeFiles) > 0 {
		r.besideWaking(h, p, again)
		return
	}
	if h.wakeFlags(found) == nil {
		return
	}
	var there, missing []string
	for _, event := range h.WakeEvents {
		i := slices.IndexFunc(found, func(at hook) bool { return wakes(at.words) && at.event == event })
		if i < 0 && slices.Contains(h.rearm, event) {
			missing = append(missing, event)
			continue
		}
		there = append(there, event)
		if i < 0 {
			r.Add(bad("no hook at "+event+" in "+r.File+" wakes an idle session", again))
			return
		}
		if words := found[i].words; Subscriber(words) != r.Subscriber || !slices.Equal(globalFlags(words), r.Flags) {
			r.Add(bad(r.at(found[i])+" waits for the mail of "+Subscriber(words)+", and the hooks that pull are for "+r.Subscriber+", or for another database", again))
			return
		}
	}
	r.Wakes = true
	r.Add(good("hooks at " + strings.Join(there, ", ") + ", to wake idle sessions" + h.WakesFrom())) // the host may not run them
	if i := slices.IndexFunc(found, hook.waitsADay); i >= 0 {
		r.Add(Finding{Note, r.at(found[i]) + " stops waking a session that has been idle for a day", strings.TrimSuffix(again, " --wake")})
	}
	if len(missing) > 0 {
		r.Add(Finding{Note, "mail may not wake a session after an error or Esc: no hook waits at " + strings.Join(missing, " and "), again})
	}
}

// besideWaking is waking for a host that has other files for that.
func (r *Report) besideWaking(h Host, p Place, again string) {
	var there []string
	for _, other := range h.wakeFiles {
		_, found, err := other.read(p)
		if err != nil || len(found) == 0 {
			if len(there) > 0 || h.wake != nil {
				r.Add(bad("nothing in "+other.Path(p)+" wakes an idle session", again))
			}
			return
		}
		if words := found[0].words; words != nil && (Subscriber(words) != r.Subscriber || !slices.Equal(globalFlags(words), r.Flags)) {
			r.Add(bad(other.Path(p)+" waits for the mail of "+Subscriber(words)+", and the hooks that pull are for "+r.Subscriber+", or for another database", again))
			return
		}
		there = append(there, other.Path(p))
	}
	r.Wakes = true
	r.Add(good("mail wakes idle sessions, by " + strings.Join(there, " and ")))
}

// StillWakes is the check for a user who wants no wake-ups. It returns what wakes sessions in
// the project's folder: the plugin, the user's hooks or the project's (WAKE-1).
func (h Host) StillWakes(p Place) []Finding {
	if plugin, ok := h.Plugin(p); ok && h.Served(p) == "" {
		return []Finding{bad("the plugin "+plugin.ID+" wakes idle sessions until a hook of init runs in its place", "to remove it, run "+plugin.Remove)}
	}
	for _, p.Project = range []bool{false, true} {
		if r := Check(h, p, ""); r.Wakes {
			return []Finding{bad("waking is on for the hooks in "+r.File, "run "+h.Init(p, r.role, r.Flags, "--wake=false"))}
		}
	}
	return nil
}
