// Package redact keeps the secrets in addresses out of errors (OUT-15.17). The path or the query of a webhook is
// often all that it takes to post to it, so an error shows only an address's scheme and host.
package redact

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// mark stands for what is left out.
const mark = "…"

// leastSecretBytes is the length from which a part of an address may be a secret by itself.
const leastSecretBytes = 8

// Address returns an address as errors show it: "https://example.com/…" for one with a path or a query. A
// slash at the end of a path stays, because it is the reason for many redirects.
func Address(u *url.URL) string {
	origin := (&url.URL{Scheme: u.Scheme, Host: u.Host}).String()
	return origin + hidePath(u.EscapedPath(), u.RawQuery != "")
}

func hidePath(path string, hasQuery bool) string {
	switch hasPath := strings.Trim(path, "/") != ""; {
	case hasPath && strings.HasSuffix(path, "/"):
		return "/" + mark + "/"
	case hasPath || hasQuery:
		return "/" + mark
	}
	return path
}

// Echoes removes from a server's answer what it may repeat of its address, as in "Cannot POST /hooks/T0K3N":
// the path, the query, and each of their parts that has eight bytes or more.
func Echoes(text string, u *url.URL) string {
	parts := []string{u.RawQuery, strings.Trim(u.Path, "/"), strings.Trim(u.EscapedPath(), "/")}
	for _, whole := range parts {
		parts = append(parts, strings.FieldsFunc(whole, func(r rune) bool { return strings.ContainsRune("/&=;", r) })...)
	}
	for _, values := range u.Query() {
		parts = append(parts, values...)
	}
	parts = slices.DeleteFunc(parts, func(part string) bool { return len(part) < leastSecretBytes })
	slices.SortFunc(parts, func(a, b string) int { return cmp.Compare(len(b), len(a)) })

	for _, part := range parts {
		text = strings.ReplaceAll(text, part, mark)
	}
	return text
}

// Text returns a text in which each HTTP address is shortened as by [Address], and passwords are masked.
func Text(text string) string { return domain.MaskPasswords(shortenAddresses(text)) }

// shortenAddresses shortens each HTTP address in a text. An address ends before a space, a quotation mark or a
// backslash, and punctuation at its end belongs to the sentence.
func shortenAddresses(text string) string {
	var b strings.Builder
	for {
		before, rest, found := strings.Cut(text, "://")
		b.WriteString(before)
		if !found {
			return b.String()
		}
		b.WriteString("://")
		if scheme := strings.ToLower(before[max(0, len(before)-len("https")):]); scheme != "https" && !strings.HasSuffix(scheme, "http") {
			text = rest
			continue
		}

		address, _ := cutAny(rest, " \t\r\n\"'`<>\\")
		address = strings.TrimRight(address, ".,:;)]}")
		masked := strings.TrimPrefix(domain.MaskPasswords("://"+address), "://") // a slash in a password does not end the host
		host, tail := cutAny(masked, "/?#")
		path, query := cutAny(tail, "?#")
		b.WriteString(host[strings.LastIndex(host, "@")+1:] + hidePath(path, query != ""))
		text = rest[len(address):]
	}
}

// cutAny splits a text before the first of some characters.
func cutAny(text, characters string) (before, rest string) {
	if at := strings.IndexAny(text, characters); at >= 0 {
		return text[:at], text[at:]
	}
	return text, ""
}

// Stored returns an entry without the addresses that releases up to 0.10.0 have stored in its errors.
func Stored(e outbox.Entry) outbox.Entry {
	e.LastError, e.ParkedError = storedError(e.LastError), storedError(e.ParkedError)
	return e
}

// storedError knows the wording of those releases. They named the receiver before they quoted its answer, and
// named the target of a redirect even if it had no host.
func storedError(text string) string {
	if before, _, hasAnswer := strings.Cut(text, " answered "); hasAnswer {
		receiver, err := url.Parse(before[strings.LastIndex(before, " ")+1:])
		if err == nil && receiver.Host != "" && !strings.Contains(before, mark) {
			text = before + Echoes(text[len(before):], receiver)
		}
	}
	if before, rest, isRedirect := strings.Cut(text, " (to /"); isRedirect {
		if path, after, ok := strings.Cut(rest, "; redirects are not followed"); ok {
			text = before + " (to " + hidePath("/"+path, false) + "; redirects are not followed" + after
		}
	}
	return Text(text)
}
