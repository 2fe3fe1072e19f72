package config

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/shellsyntax"
)

// Notify holds the settings under the notify key (NOTIFY-1).
type Notify struct {
	Command []string // the program and its arguments; nil for none
	As      string   // whose mail triggers notifications; defaults to the user that agents are told to ask
	// NoPlainStops indicates that plain_stops is false, so a stop without a reason is not listed and does not trigger a
	// notification (SEE-8.6).
	NoPlainStops bool
}

func (n *Notify) keys(home func() (string, error)) keys {
	return keys{
		{"command", func(v value) error { return v.readCommand(&n.Command, `[curl, -d, "@-", ADDRESS]`, home) }},
		{"plain_stops", func(v value) error {
			isOn := true
			err := v.read(&isOn)
			n.NoPlainStops = !isOn
			return err
		}},
		{"as", func(v value) error { return v.readMailboxOwner(&n.As) }},
	}
}

// readMailboxOwner reads a name that can get messages.
func (v value) readMailboxOwner(name *string) error {
	if err := v.read(name); err != nil {
		return err
	}
	if _, err := inbox.Mailbox(*name); err != nil {
		return v.errorf("%v", err)
	}
	return nil
}

// readCommand reads a program with its arguments. Its errors show the example.
func (v value) readCommand(command *[]string, example string, home func() (string, error)) (err error) {
	if v.node.Kind != yaml.SequenceNode || len(v.node.Content) == 0 {
		return v.errorf("%s is not a program with its arguments; write a list such as %s", v.describeDiscreetly(), example)
	}

	var words []string
	for i, node := range v.node.Content {
		if node.Kind != yaml.ScalarNode || i == 0 && node.Value == "" {
			return v.errorf("%s is not a word of a command; put it in quotation marks", value{node: node}.describe())
		}
		words = append(words, node.Value)
	}

	if strings.Contains(words[0], "://") { // the whole command was written as one word; each failed run would log its secret URL
		return v.errorf("the first word is not a program; put commas between the words, as in %s", example)
	}
	if warning := shellsyntax.Warning(words); warning != "" && v.warnings != nil {
		*v.warnings = append(*v.warnings, v.place()+": "+warning)
	}

	words[0], err = UnderHome(words[0], home)
	*command = words
	return err
}

// UserFile returns the path of the configuration file that is read when --config is not given.
func UserFile(home func() (string, error)) (string, error) { return UnderHome(defaultFile, home) }
