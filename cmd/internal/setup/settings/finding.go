package settings

import "slices"

// State is the state of something that was checked.
type State string

// The values of State. Unknown means that the check cannot be decided from here. Note marks
// something that is good to know, but does not keep mail from arriving.
const (
	Good    State = "ok"
	Note    State = "note"
	Bad     State = "wrong"
	Unknown State = "unknown"
)

// Finding is the result of one check. What says what was found, and Remedy what to do about it. Neither
// ends with a full stop. Remedy is empty if nothing is wrong.
type Finding struct {
	State  State  `json:"state"`
	What   string `json:"what"`
	Remedy string `json:"remedy,omitempty"`
}

func good(what string) Finding { return Finding{Good, what, ""} }

func bad(what, remedy string) Finding { return Finding{Bad, what, remedy} }

func unknown(what, remedy string) Finding { return Finding{Unknown, what, remedy} }

// Report is the state of a host's hooks in one place. It is also the JSON output of init --check.
type Report struct {
	Host       string    `json:"host"`
	File       string    `json:"file"`
	Proven     bool      `json:"proven"` // hooks have been seen to run in this kind of host
	InPlace    bool      `json:"in_place"`
	Delivers   bool      `json:"delivers"` // in place, and nothing is wrong
	Subscriber string    `json:"subscriber,omitempty"`
	Auto       bool      `json:"auto,omitempty"` // each session gets a name of its own
	Binary     string    `json:"binary,omitempty"`
	Plugin     string    `json:"plugin,omitempty"` // the ID of the plugin, if it delivers in place of a hook
	Wakes      bool      `json:"wakes"`            // mail wakes an idle session
	Events     []string  `json:"events"`           // the events that have a hook that pulls
	Findings   []Finding `json:"findings"`

	// Flags are the flags of the hook that say where its mail is: --db, --config.
	Flags []string `json:"-"`
	// Recipes are the hook's flags --recipe, each followed by its value.
	Recipes []string `json:"-"`
	// SwitchedOff has those of Findings that name a setting which turns the hooks, or waking, off.
	SwitchedOff []Finding `json:"-"`

	role             string
	absent           bool      // there is no hook, and no error
	missingCompanion []Finding // applies only to the versions of the host that need the file
}

// Add adds findings. If one of them is wrong, the hook does not deliver.
func (r *Report) Add(findings ...Finding) {
	r.Findings = append(r.Findings, findings...)
	r.Delivers = r.Delivers && !slices.ContainsFunc(findings, func(f Finding) bool { return f.State == Bad })
}

// Role returns the name in the hook's command. It is empty for --auto and for the plugin.
func (r *Report) Role() string { return r.role }

// Absent reports whether the host's file could be read and has no hook of tundish. It is false if
// the report describes the plugin instead.
func (r *Report) Absent() bool { return r.absent }
