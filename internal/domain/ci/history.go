package ci

import (
	"fmt"
	"hash/fnv"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
)

// History is what earlier looks at a branch tell about its head.
type History struct {
	Head   string   `json:"head,omitempty"`
	Groups []string `json:"groups,omitempty"` // of its checks
	Before []string `json:"before,omitempty"` // those of the last commit before it that had any
	// Names has the name of each of these groups, unless an earlier release has stored them.
	Names map[string]string `json:"names,omitempty"`

	Woke            int64  `json:"woke,omitempty"`             // when a failure last woke a session
	WokeFingerprint string `json:"woke_fingerprint,omitempty"` // of the checks at that time
}

// AfterPoll returns the history with the checks of another look.
func (h History) AfterPoll(look forge.Look) History {
	if look.Head != h.Head {
		h.Head, h.Woke, h.WokeFingerprint = look.Head, 0, ""
		if len(h.Groups) > 0 {
			h.Before = h.Groups
		}
	}

	names := h.PreviousGroups()
	maps.DeleteFunc(names, func(_, name string) bool { return name == "" })
	h.Groups = nil
	for _, check := range look.Checks {
		if !check.Unprompted && !slices.Contains(h.Groups, check.Group) {
			h.Groups = append(h.Groups, check.Group)
			names[check.Group] = check.Name // a run comes before its jobs
		}
	}
	h.Names = names
	return h
}

// IsFromEarlierRelease reports whether the poller of an earlier release has stored the history.
func (h History) IsFromEarlierRelease() bool { return len(h.Groups) > 0 && len(h.Names) == 0 }

// PreviousGroups returns the groups of Before, each with its name.
func (h History) PreviousGroups() map[string]string {
	names := map[string]string{}
	for _, group := range h.Before {
		names[group] = h.Names[group]
	}
	return names
}

// AfterMail returns the history after the mail that a look has given.
func (h History) AfterMail(look forge.Look, mail []forge.Mail) History {
	if slices.ContainsFunc(mail, func(m forge.Mail) bool { return m.Kind == "failed" && m.Wake && m.SHA == look.Head }) {
		h.Woke, h.WokeFingerprint = look.Time, fingerprint(look.Checks)
	}
	return h
}

// fingerprint returns a text that changes when a check starts or ends. Earlier releases compute
// the same text, so the pollers of both can serve one request.
func fingerprint(checks []forge.Check) string {
	var sum uint64
	for _, c := range checks {
		if !c.Unprompted {
			one := fnv.New64a()
			_, _ = fmt.Fprintln(one, c.Group, c.Key, c.Attempt, c.Result, c.Stopped) // it never fails
			sum += one.Sum64()
		}
	}
	return fmt.Sprintf("%x", sum)
}
