package config

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// Watch holds the poller settings under the watch key (WATCH-3).
type Watch struct {
	Every time.Duration // the time between polls; zero means the default
	Trust []string      // trusted logins; nil only if the file has no such list
	Hosts forges.Servers

	KeepAwake time.Duration // zero means the default
	MaySleep  bool          // keep_awake is false
}

func (w *Watch) keys(home func() (string, error)) keys {
	readHosts := func(v value) error { return w.readHosts(v, home) }
	return keys{{"every", &w.Every}, {"trust", w.readTrust}, {"hosts", readHosts}, {"keep_awake", w.readKeepAwake}}
}

// AwakeLimit returns how long the poller keeps the machine awake for any one event that a session is waiting for, or 0
// if it never does. The default is longer than the five-hour usage limit imposed by an agent's host (WATCH-16).
func (w *Watch) AwakeLimit() time.Duration {
	if w.MaySleep {
		return 0
	}
	return cmp.Or(w.KeepAwake, 6*time.Hour)
}

func (w *Watch) readKeepAwake(v value) error {
	var on bool
	if v.read(&on) == nil {
		w.MaySleep = !on
		return nil
	}
	if v.read(&w.KeepAwake) != nil {
		return v.errorf("%s is neither false nor a duration; write false to let the machine sleep, or a limit such as 2h", v.describe())
	}
	return nil
}

func (w *Watch) readTrust(v value) error {
	if v.node.Kind != yaml.SequenceNode {
		return v.errorf(`%s is not a list; write logins such as [ann, "review-app[bot]"]`, v.describeDiscreetly())
	}
	w.Trust = []string{}
	for _, node := range v.node.Content {
		login := strings.TrimPrefix(node.Value, "@")
		entry := value{node: node}
		isText := node.Kind == yaml.ScalarNode && !entry.isNull()
		if !isText || login == "" || strings.ContainsAny(login, "*/@, ") {
			return v.errorf("%s is not a login; name each user or app, without teams or patterns", entry.describe())
		}
		w.Trust = append(w.Trust, login)
	}
	return nil
}

func (w *Watch) readHosts(v value, home func() (string, error)) error {
	w.Hosts = forges.Servers{}
	return v.forEachKey(func(host string, v value) error {
		if host == "" || strings.ContainsAny(host, ":/*@?# ") {
			return v.errorf("this is not the name of a host; write it without https:// and without a port")
		}

		var entry forges.Entry
		err := v.read(keys{
			{"kind", func(v value) error { return readScalar(v, &entry.Kind, "", "a kind of forge", parseKind) }},
			{"api", &entry.API},
			{"token_file", func(v value) error {
				return readScalar(v, &entry.TokenFile, "", "a path", func(text string) (string, error) { return resolvePath(text, v.file, home) })
			}},
		})
		if err != nil {
			return err
		}

		if reason := CheckAPIAddress(entry.API); entry.API != "" && reason != "" {
			return v.Wrong("api", reason) // without the value, which may hold a password
		}
		if strings.EqualFold(host, forges.PublicGitHub) && entry.Kind != forges.GitHub {
			return v.Wrong("kind", "github.com is a GitHub server; leave the key out")
		}

		w.Hosts[strings.ToLower(host)] = entry
		return nil
	})
}

func parseKind(name string) (forges.Kind, error) {
	forge, isKnown := forges.Named(name)
	if isKnown {
		return forge.Kind, nil
	}
	var names []string
	for _, forge := range forges.All() {
		names = append(names, forge.Names...)
	}
	return "", fmt.Errorf("%q is not a kind of forge; write one of %s", domain.Shorten(name), strings.Join(names, ", "))
}

// CheckAPIAddress returns the reason why a token must not be sent to an address, or "" if the address is acceptable.
func CheckAPIAddress(address string) string {
	scheme, rest, _ := strings.Cut(address, "://")
	host, _, _ := strings.Cut(rest, "/")
	if name, hasPort := strings.CutSuffix(strings.TrimRight(host, "0123456789"), ":"); hasPort {
		host = name
	}
	isHTTP := scheme == "https" || scheme == "http"
	isLoopback := host == "127.0.0.1" || host == "localhost" || host == "[::1]"
	switch {
	case !isHTTP, host == "", strings.ContainsAny(rest, `@?#\ `):
		return "this is not the address of an API; write one such as https://git.example.com/api/v3, without a user or a query"
	case scheme == "http" && !isLoopback:
		return "http would send the token to " + host + " unencrypted; use https, or 127.0.0.1"
	}
	return ""
}
