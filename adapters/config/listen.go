package config

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// Listen holds the webhook settings under the listen key.
type Listen struct {
	// Hosts lists the host names, in lowercase, that requests may be addressed to in addition to the loopback names.
	Hosts    []string
	Webhooks []Webhook // in the order they appear in the file
}

// Webhook holds the settings for one service whose webhook events are accepted.
type Webhook struct {
	Sender     string // github, gitlab, slack or json
	Queue      string
	SecretFile string // a path, or empty if the key is missing
	value             // the webhook's file and line, which the method Wrong puts into errors
}

func (l *Listen) keys(home func() (string, error)) keys {
	all := keys{{"hosts", func(v value) error {
		if v.node.Kind != yaml.SequenceNode {
			return v.errorf("%s is not a list; write names such as [hooks.example.com]", v.describeDiscreetly())
		}
		for _, node := range v.node.Content {
			if node.Kind != yaml.ScalarNode || node.Value == "" || strings.ContainsAny(node.Value, ":/* ") {
				return v.errorf("%s is not the name of a host; write it without https:// and without a port", value{node: node}.describe())
			}
			l.Hosts = append(l.Hosts, strings.ToLower(node.Value))
		}
		return nil
	}}}

	for _, sender := range []string{"github", "gitlab", "slack", "json"} {
		all = append(all, key{sender, func(v value) error {
			hook := Webhook{Sender: sender, Queue: sender, value: v}
			err := v.read(keys{{"queue", &hook.Queue}, {"secret_file", func(v value) error {
				return readScalar(v, &hook.SecretFile, "", "a path", func(text string) (string, error) { return resolvePath(text, v.file, home) })
			}}})
			if err == nil && inbox.CheckQueue(hook.Queue) != nil {
				err = hook.Wrong("queue", inbox.CheckQueue(hook.Queue).Error())
			}
			l.Webhooks = append(l.Webhooks, hook)
			return err
		}})
	}
	return all
}

// Secret reads the webhook's secret from its file and trims any surrounding white space. An empty secret is an error
// (HOOK-IN-3).
func (w *Webhook) Secret() (string, error) {
	if w.SecretFile == "" {
		return "", w.Wrong("secret_file", "the key is missing; name a file with the secret")
	}
	text, err := stdio.ReadSecret(w.SecretFile, maxFileBytes)
	if errors.Is(err, os.ErrNotExist) {
		return "", w.Wrong("secret_file", w.SecretFile+" does not exist; create it: (umask 077; openssl rand -hex 32 >FILE)")
	}
	if err != nil {
		return "", w.Wrong("secret_file", err.Error())
	}
	if text == "" {
		return "", w.Wrong("secret_file", w.SecretFile+" is empty; write the secret into it")
	}
	return text, nil
}

// Check returns an error for each sender whose secret cannot be read (IN-4).
func (l *Listen) Check() (errs []error) {
	for _, hook := range l.Webhooks {
		if info, err := os.Stat(hook.SecretFile); err == nil && info.Mode()&os.ModeNamedPipe != 0 {
			continue // reading a named pipe would block, and would consume the secret that listen needs
		}
		if _, err := hook.Secret(); err != nil {
			errs = append(errs, fmt.Errorf("tundish listen would not start: %w", err))
		}
	}
	return errs
}
