package settings

import "slices"

// WaiterArgs returns the arguments of the hook that waits for the same mail as a running hook with the
// arguments pull. It returns nil if there is none, or if the user keeps the host from running it. plugin
// says that the running hook is the plugin's (HEAL-2).
//
// Only the flags that pace wake-ups come from the host's files, because a project may have written those.
func (s Settings) WaiterArgs(p Place, pull []string, plugin bool) []string {
	args := func(flags []string) []string {
		naming := namingFlags(Subscriber(pull))
		if Subscriber(pull) != "" && namesSessions(pull) {
			naming = append(naming, "--auto")
		}
		return slices.Concat([]string{"wake", s.Name}, naming, flags, globalFlags(pull))
	}
	if plugin {
		found, ok := s.Plugin(p)
		if ok && s.plugin.checkHooksEnabled != nil && slices.ContainsFunc(s.plugin.checkHooksEnabled(p, found.ID), func(f Finding) bool { return f.State == Bad }) {
			return nil
		}
		return args(nil)
	}

	for _, p.Project = range []bool{true, false} {
		_, found, _ := s.read(s.hookFile, p) // the host cannot read such a file either
		found = slices.DeleteFunc(found, func(installed hook) bool {
			return Subscriber(installed.words) != Subscriber(pull) || !slices.Equal(globalFlags(installed.words), globalFlags(pull))
		})
		i := slices.IndexFunc(found, hook.wakes)
		if i < 0 {
			continue
		}
		// If the host's settings let no hook run although one does, it was told to ignore them.
		if s.hostRuns(p, found[i]) || !slices.ContainsFunc(found, func(installed hook) bool { return s.hostRuns(p, installed) }) {
			return args(wakeFlagsOf(found[i].words))
		}
	}
	return nil
}
