package host

import (
	"path/filepath"
	"strings"
)

// Conversation is one that a host has saved. It is stored as JSON.
type Conversation struct {
	Host   string `json:"host"`
	ID     string `json:"id"`
	Folder string `json:"folder"`
	// StateFolder is the absolute path to which a variable had moved the host's own folder; empty if none had.
	StateFolder string `json:"state_folder,omitempty"`
}

// StateVariable returns the name of the variable that moves its host's own folder, or "".
func (c Conversation) StateVariable() string {
	for _, h := range All() {
		if h.Name == c.Host {
			return h.stateVariable
		}
	}
	return ""
}

// ResumeCommand returns the command that opens the conversation in its folder, or "" if its host or id is not valid.
func (c Conversation) ResumeCommand() string {
	for _, h := range All() {
		if h.Name == c.Host && h.Sessions.Resume != "" && isUUID(c.ID) {
			return h.Sessions.Resume + " " + c.ID
		}
	}
	return ""
}

func isUUID(id string) bool {
	return len(id) == 36 && id[0] != '-' && strings.Trim(id, "0123456789abcdef-") == ""
}

// HeadlessRun describes a program that is about to start, and may run a host.
type HeadlessRun struct {
	Folder string // without symbolic links
	Input  string
	Home   string
	Getenv func(string) string
}

// HeadlessDefaults returns the variables that the hosts need to finish a job, each as NAME=VALUE. It omits those to which
// the user has given a value (WORK-2.2).
func HeadlessDefaults(getenv func(string) string) (settings []string) {
	for _, h := range All() {
		for _, setting := range h.headlessDefaults {
			if name, _, _ := strings.Cut(setting, "="); getenv(name) == "" {
				settings = append(settings, setting)
			}
		}
	}
	return settings
}

// conversationFinder returns the ids of the conversations that a finished run may have had, given the first lines of
// its outputs. An empty id stands for one that is not certain to be the run's.
type conversationFinder func(firstLines []string) []string

// WatchConversations returns a function to call after the run. That returns the run's conversation, or the zero value
// if there is any doubt (WORK-7.2).
func (run HeadlessRun) WatchConversations() func(firstLines []string) Conversation {
	finders := map[string]conversationFinder{}
	for _, h := range All() {
		if h.watchConversations != nil {
			finders[h.Name] = h.watchConversations(run)
		}
	}
	return func(firstLines []string) Conversation {
		var found []Conversation
		for name, find := range finders {
			for _, id := range find(firstLines) {
				found = append(found, Conversation{Host: name, ID: id, Folder: run.Folder})
			}
		}
		if len(found) != 1 || !isUUID(found[0].ID) {
			return Conversation{}
		}

		conversation := found[0]
		conversation.StateFolder = run.Getenv(conversation.StateVariable())
		if conversation.StateFolder != "" && !filepath.IsAbs(conversation.StateFolder) {
			conversation.StateFolder = filepath.Join(run.Folder, conversation.StateFolder)
		}
		return conversation
	}
}

// stateFolder returns the folder that a variable names, or else the one with the usual name in the home folder.
func (run HeadlessRun) stateFolder(variable, usual string) string {
	if folder := run.Getenv(variable); folder != "" {
		return folder
	}
	return filepath.Join(run.Home, usual)
}
