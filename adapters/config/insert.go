package config

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain/forges"
)

// WithTrust adds a watch.trust list to the text of a configuration file that does not have one. The rest of the text is
// left unchanged. It returns an error if the file's layout does not allow that.
func WithTrust(text []byte, logins []string) ([]byte, error) {
	lines := []string{"trust:"}
	for _, login := range logins {
		lines = append(lines, "  - "+strconv.Quote(login))
	}
	return withSetting(text, []string{"watch"}, lines, func(c Config) bool { return slices.Equal(c.Watch.Trust, logins) })
}

// WithServer is like WithTrust, but adds a missing server to watch.hosts. The new entry does not include a token_file.
func WithServer(text []byte, name string, entry forges.Entry) ([]byte, error) {
	return withSetting(text, []string{"watch", "hosts"}, []string{ServerLine(name, entry)}, func(c Config) bool { return c.Watch.Hosts[name] == entry })
}

// ServerLine returns the line that WithServer adds.
func ServerLine(name string, entry forges.Entry) string {
	line := name + ": {kind: " + entry.Kind.Forge().Names[0]
	if entry.API != "" {
		line += ", api: " + strconv.Quote(entry.API)
	}
	return line + "}"
}

// withSetting adds the lines of a setting to the mapping at a path of keys, and creates the keys that are
// missing. hasSetting checks the result, because in an unusual layout the lines may mean something else.
func withSetting(text []byte, path, setting []string, hasSetting func(Config) bool) ([]byte, error) {
	root, err := parseDocument("", text)
	if err != nil {
		return nil, err
	}
	parent, indent := root, ""
	for len(path) > 0 && parent.child(path[0]).node != nil {
		parent, path, indent = parent.child(path[0]), path[1:], indent+"  "
		if len(parent.node.Content) > 0 {
			indent = strings.Repeat(" ", parent.node.Content[0].Column-1)
		}
	}

	lines := slices.Collect(strings.Lines(string(text)))
	isInBraces := parent.node != nil && parent.node.Style&yaml.FlowStyle != 0 && parent.node.Line <= len(lines)
	if isInBraces && len(setting) == 1 {
		lines[parent.node.Line-1] = addedInBraces(lines[parent.node.Line-1], parent.node, path, setting[0])
	} else {
		at, added := len(lines), nested(indent, path, setting)
		if root.node == nil {
			added = "format: 1\n" + added
		} else if parent.node != root.node {
			at = min(parent.line, at) // right below its key
		}
		if at > 0 && !strings.HasSuffix(lines[at-1], "\n") {
			added = "\n" + added
		}
		if bytes.Contains(text, []byte("\r\n")) {
			added = strings.ReplaceAll(added, "\n", "\r\n")
		}
		lines = slices.Insert(lines, at, added)
	}

	text = []byte(strings.Join(lines, ""))
	if c, err := parse("", text, 0o600, func() (string, error) { return "/", nil }); err != nil || !hasSetting(c) {
		return nil, errors.New("the layout of the file does not allow adding lines to it")
	}
	return text, nil
}

// nested returns the lines of a setting below the keys of a path.
func nested(indent string, path, setting []string) (text string) {
	for _, key := range path {
		text += indent + key + ":\n"
		indent += "  "
	}
	return text + indent + strings.Join(setting, "\n"+indent) + "\n"
}

// addedInBraces returns the line in which a mapping opens, with a setting as its first entry.
func addedInBraces(line string, mapping *yaml.Node, path []string, setting string) string {
	for _, key := range slices.Backward(path) {
		setting = key + ": {" + setting + "}"
	}
	if len(mapping.Content) > 0 {
		setting += ", "
	}
	characters := []rune(line)
	afterBrace := min(mapping.Column, len(characters))
	return string(characters[:afterBrace]) + setting + string(characters[afterBrace:])
}
