package config

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/shellsyntax"
)

// Notify holds the settings under the key notify (NOTIFY-1).
type Notify struct {
	Command []string // the program and its arguments; nil for none
	As      string   // the name whose mail causes notifications; empty for the user whom agents are told to ask
	// NoPlainStops says that plain_stops is false, so a stop without a reason is neither listed nor notified (SEE-8.6).
	NoPlainStops bool
}

func (n *Notify) keys(home func() (string, error)) keys {
	return keys{
		{"command", func(v value) error { return n.readCommand(v, home) }},
		{"plain_stops", func(v value) error {
			isOn := true
			err := v.read(&isOn)
			n.NoPlainStops = !isOn
			return err
		}},
		{"as", func(v value) error {
			if err := v.read(&n.As); err != nil {
				return err
			}
			if _, err := inbox.Mailbox(n.As); err != nil {
				return v.errorf("%v", err)
			}
			return nil
		}},
	}
}

func (n *Notify) readCommand(v value, home func() (string, error)) (err error) {
	if v.node.Kind != yaml.SequenceNode || len(v.node.Content) == 0 {
		return v.errorf("%s is not a program with its arguments; write a list such as [curl, -d, \"@-\", ADDRESS]", v.describeDiscreetly())
	}
	for i, node := range v.node.Content {
		if node.Kind != yaml.ScalarNode || i == 0 && node.Value == "" {
			return v.errorf("%s is not a word of a command; put it in quotation marks", value{node: node}.describe())
		}
		n.Command = append(n.Command, node.Value)
	}
	if strings.Contains(n.Command[0], "://") { // the whole command was written as one word; each failed run would log its secret URL
		return v.errorf("the first word is not a program; put commas between the words, as in [curl, -d, \"@-\", ADDRESS]")
	}
	if warning := shellsyntax.Warning(n.Command); warning != "" && v.warnings != nil {
		*v.warnings = append(*v.warnings, v.place()+": "+warning)
	}
	n.Command[0], err = UnderHome(n.Command[0], home)
	return err
}

// UserFile returns the path of the configuration that is read without --config.
func UserFile(home func() (string, error)) (string, error) { return UnderHome(defaultFile, home) }
