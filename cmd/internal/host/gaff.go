package host

// Gaff describes gaff, which runs handlers inside the hooks of other hosts. It gives its handlers an empty
// standard input, and cuts their output at the size in its configuration.
func Gaff() Host {
	return Host{
		Name: "gaff", Title: "gaff", Proven: true, EventVariable: "GAFF_EVENT",
		Events: []Event{
			{Name: "session_start", Form: Text, Hooked: true},
			{Name: "prompt", Form: Text, Hooked: true},
			{Name: "tool_batch", Form: Text, Hooked: true},
			{Name: "stop", Form: Text, Continues: true, Hooked: true},
		},
	}
}
