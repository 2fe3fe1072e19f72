package records

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/session"
)

// fields lists what a record's file holds, as lines of a name and a value. Each hook
// reads a record, and encoding/json would spend more time on reflection than SES-17 allows.
// Released names must stay.
func fields(s *session.Session) map[string]any {
	return map[string]any{
		"name": &s.Name, "key": &s.Key, "host": &s.Host, "role": &s.Role, "began": &s.Began,
		"folder": &s.Folder, "named-after": &s.NamedAfter, "branch": &s.Branch,
		"headless": &s.Headless, "script": &s.Script, "app": &s.App, "remote": &s.Remote,
		"given": &s.Roles.Terminal, "stray": &s.Roles.Server,
		"process": &s.Process, "birth": &s.Birth, "space": &s.Space,
		"conversation": &s.Conversation, "notified": &s.Notified, "trace": &s.Trace, "transcript": &s.Transcript, "replay": &s.Replay, "asked": &s.Asked,
		"recipe": &s.Recipes, "watched": &s.Watched, "stamp": &s.Stamp, "git-error": &s.GitError, "retry": &s.Retry,
		"has-pushes": &s.HasPushes, "has-push-news": &s.HasPushNews,
		"pending": &s.Pending.Lines, "pending-folder": &s.Pending.Folder, "pending-since": &s.Pending.Since,
		"forge": &s.Upstream.Host, "repo": &s.Upstream.Repo, "pushed": &s.Upstream.Branch, "route": &s.Routes, "doubt": &s.PollBy,
	}
}

// head returns the first line of the file. Its length is fixed, so that a hook can overwrite it.
func head(s *session.Session) []byte {
	return fmt.Appendf(nil, "%017d %5t %017d %5t\n", s.Worked, s.Working, s.Shown, s.Greeted)
}

// body returns the other lines.
func body(s *session.Session) (text []byte) {
	all := fields(s)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		var values []string
		switch field := all[name].(type) {
		case *string:
			values = []string{*field}
		case *int:
			values = []string{strconv.Itoa(*field)}
		case *int64:
			values = []string{strconv.FormatInt(*field, 10)}
		case *bool:
			values = []string{strconv.FormatBool(*field)}
		case *[]string:
			values = *field
		}
		for _, value := range values {
			text = fmt.Appendf(text, "%s %q\n", name, value)
		}
	}
	return text
}

// parse returns nil for a text that is no record. A value that cannot be read stays empty.
func parse(text string) *session.Session {
	first, rest, _ := strings.Cut(text, "\n")
	head := strings.Fields(first)
	if len(head) != 4 {
		return nil
	}
	s := &session.Session{Worked: number(head[0]), Working: head[1] == "true", Shown: number(head[2]), Greeted: head[3] == "true"}
	all := fields(s)
	for line := range strings.SplitSeq(rest, "\n") {
		name, quoted, _ := strings.Cut(line, " ")
		switch value, _ := strconv.Unquote(quoted); field := all[name].(type) {
		case *string:
			*field = value
		case *int:
			*field, _ = strconv.Atoi(value)
		case *int64:
			*field = number(value)
		case *bool:
			*field = value == "true"
		case *[]string:
			*field = append(*field, value)
		}
	}
	if s.Key == "" {
		return nil
	}
	return s
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

// pushesText returns lines of values with tabs between them. It is empty without branches.
func pushesText(p session.Pushes) (text []byte) {
	if len(p.Branches) == 0 {
		return nil
	}
	text = fmt.Appendf(text, "since\t%d\n", p.Since)
	for _, queue := range slices.Sorted(maps.Keys(p.Seen)) {
		text = fmt.Appendf(text, "seen\t%s\t%d\n", queue, p.Seen[queue])
	}
	for _, b := range p.Branches {
		text = fmt.Appendf(text, "push\t%s\t%s\t%s\t%s\t%d\t%t\t%t\t%d\n", b.Host, b.Repo, b.Branch, b.Commit, b.At, b.Unread, b.Closed, b.Evidence)
	}
	return text
}

func parsePushes(text string) (p session.Pushes) {
	if text == "" {
		return p
	}
	p.Seen, p.Branches = map[string]int64{}, make([]session.Push, 0, strings.Count(text, "\npush\t"))
	for line := range strings.SplitSeq(text, "\n") {
		var v [9]string
		for i := range v {
			v[i], line, _ = strings.Cut(line, "\t")
		}
		switch v[0] {
		case "since":
			p.Since = number(v[1])
		case "seen":
			p.Seen[v[1]] = number(v[2])
		case "push":
			p.Branches = append(p.Branches, session.Push{
				Upstream: session.Upstream{Host: v[1], Repo: v[2], Branch: v[3]},
				Commit:   v[4], At: number(v[5]), Unread: v[6] == "true", Closed: v[7] == "true", Evidence: number(v[8]),
			})
		}
	}
	return p
}
