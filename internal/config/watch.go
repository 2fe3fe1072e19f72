package config

import (
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Watch is the part of the file about watching branches on GitHub (WATCH-3).
type Watch struct {
	Every time.Duration // zero means the default
	Trust []string      // logins
	// Hosts maps names, in lower case, to the address of their API, or to "" for the usual one.
	Hosts map[string]string
}

func (w *Watch) keys() keys {
	return keys{{"every", &w.Every}, {"trust", w.readTrust}, {"hosts", w.readHosts}}
}

func (w *Watch) readTrust(v value) error {
	if v.node.Kind != yaml.SequenceNode {
		return v.wrong(`%s is not a list; write logins such as [ann, "review-app[bot]"]`, v.describe())
	}
	for _, node := range v.node.Content {
		login := strings.TrimPrefix(node.Value, "@")
		if entry := (value{node: node}); node.Kind != yaml.ScalarNode || entry.null() || login == "" || strings.ContainsAny(login, "*/@, ") {
			return v.wrong("%s is not a login; name each user or app, without teams or patterns", entry.describe())
		}
		w.Trust = append(w.Trust, login)
	}
	return nil
}

func (w *Watch) readHosts(v value) error {
	w.Hosts = map[string]string{}
	return v.each(func(host string, v value) error {
		if host == "" || strings.ContainsAny(host, ":/*@?# ") {
			return v.wrong("this is not the name of a host; write it without https:// and without a port")
		}
		var api string
		if err := v.read(keys{{"api", &api}}); err != nil {
			return err
		}
		if reason := badAPI(api); api != "" && reason != "" {
			return v.Wrong("api", reason) // without the value, which may hold a password
		}
		w.Hosts[strings.ToLower(host)] = api
		return nil
	})
}

// badAPI returns why a token cannot be sent to an address, or "".
func badAPI(address string) string {
	scheme, rest, _ := strings.Cut(address, "://")
	host, _, _ := strings.Cut(rest, "/")
	if name, hasPort := strings.CutSuffix(strings.TrimRight(host, "0123456789"), ":"); hasPort {
		host = name
	}
	switch {
	case scheme != "https" && scheme != "http", host == "", strings.ContainsAny(rest, `@?#\ `):
		return "this is not the address of an API; write one such as https://git.example.com/api/v3, without a user or a query"
	case scheme == "http" && host != "127.0.0.1" && host != "localhost" && host != "[::1]":
		return "http would send the token to " + host + " unencrypted; use https, or 127.0.0.1"
	}
	return ""
}
