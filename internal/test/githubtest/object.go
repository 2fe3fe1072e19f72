package githubtest

import (
	"fmt"
	"hash/crc32"
	"maps"
	"net/url"
	"strings"
	"time"
)

const (
	site    = "https://github.com/"
	longAgo = "2020-01-01T00:00:00Z"
)

// object is a JSON object.
type object map[string]any

func (o object) and(more ...object) object {
	for _, other := range more {
		maps.Copy(o, other)
	}
	return o
}

// fill sets fields that GitHub always sends and no test varies.
func (o object) fill(value any, names string) object {
	for name := range strings.FieldsSeq(names) {
		o[name] = value
	}
	return o
}

// urls adds a field NAME_url for each name, below the object's own address.
func (o object) urls(names string) object {
	base, _ := o["url"].(string)
	for name := range strings.FieldsSeq(names) {
		o[name+"_url"] = base + "/" + name
	}
	return o
}

func node(id int64) object { return object{"id": id, "node_id": fmt.Sprint("N_", id)} }

// idOf gives an id to what tests know only by name.
func idOf(name string) int64 { return int64(crc32.ChecksumIEEE([]byte(name))) }

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func timestamp(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UTC().Format(time.RFC3339)
}

// user is null for the empty login, which stands for a deleted account.
func (q request) user(login string) object {
	if login == "" {
		return nil
	}
	o := object{"login": login}
	if q.brief {
		return o
	}
	kind := "User"
	if strings.HasSuffix(login, "[bot]") {
		kind = "Bot"
	}
	return o.and(node(idOf(login)), object{
		"type": kind, "site_admin": false, "gravatar_id": "",
		"url": q.api + "/users/" + url.PathEscape(login), "html_url": site + url.PathEscape(login),
	}).urls("avatar events followers following gists organizations received_events repos starred subscriptions")
}

func (q request) profile() object {
	return q.user(Login).fill(nil, "bio blog company email hireable location name").
		fill(0, "followers following public_gists public_repos").fill(longAgo, "created_at updated_at")
}

// url is the address of something in a repository, for programs.
func (q request) url(r *Repo, path ...any) string {
	return q.api + "/repos/" + r.name + fmt.Sprint(path...)
}

// page is the address of something in a repository, for people.
func (r *Repo) page(path ...any) string { return site + r.name + fmt.Sprint(path...) }
