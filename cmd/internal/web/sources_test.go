package web

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/source"
)

// Rules: SRC-2.3
func TestThePageOffersNoAnswerToASource(t *testing.T) {
	r := newRig(t)
	for key, wantsForm := range map[string]bool{"source:issues": false, "other": true} {
		id := r.publish("mail:app", key, `{"from":"source:issues","text":"Fix each."}`)
		if text := r.get(fmt.Sprint("/item?id=", id)); strings.Contains(text, `action="/do/reply"`) != wantsForm {
			t.Errorf("with the key %s: %s", key, text)
		}
		if text := r.get(fmt.Sprint("/item?id=", id)) + r.get("/history"); !wantsForm && strings.Contains(text, "/agent?name=source") {
			t.Errorf("a link leads to a form: %s", text)
		}
	}
}

// Rules: SRC-6.1
func TestThePageListsAWrongFileOfSources(t *testing.T) {
	r := newRig(t)
	r.page.Sessions.Sources.ReadFile = func() source.File {
		return source.File{Parse: func() ([]source.Source, error) { return nil, errors.New("wrong") }}
	}
	if text := r.get("/"); strings.Count(text, "sources.yml cannot be used") != 1 || !strings.Contains(text, "<title>(1)") {
		t.Error(text)
	}
}
