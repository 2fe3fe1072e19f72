package textsearch

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: WEB-6.6
func TestMatcherFindsTextAsAScreenShowsIt(t *testing.T) {
	for _, c := range []struct {
		payload, text string
		want          bool
	}{
		{`{"n":5}`, "", true},
		{`"Fix It"`, "fIX i", true},
		{`{"n":5,"m":6}`, `"n": 5,`, true},
		{`{"n" : 5 ,"m":6}`, `"N": 5,   "m": 6 }`, true},
		{`{"a":[1,{"b":2}]}`, "\"a\": [\n    1,\n    {\n      \"b\"", true},
		{`{"n":55,"m":6}`, `"n": 5,`, false},
		{`"the first\nline"`, "first line", true},
		{`"the firstline"`, "first line", false},
		{`"the first line\n"`, "firstline", false},
		{`"say \"yes\""`, `say "yes"`, true},
		{`{"a":"say \"yes\""}`, `"a": "say \"yes\""`, true},
		{`"in C:\\temp"`, `C:\temp`, true},
		{`"in C:\\windows"`, `C:\windows`, true},
		{`"a \u003cb\u003e"`, "<b>", true},
		{`"CAF\u00c9"`, "café", true},
		{`"caf\u00e9"`, "u00e9", true},
		{`"\ud83d\ude00!"`, "😀!", true},
		{`"\ud83d alone"`, "😀", false},
		{`"a\nb"`, `\u00`, false},
		{`"a\nb"`, `b\`, false},
		{`"ab"`, " ", false},
		{`"a\"b"`, `\t`, false},
	} {
		if got := Matcher(c.text)(inbox.Item{Payload: []byte(c.payload)}); got != c.want {
			t.Errorf("%q in %s: got %t, want %t", c.text, c.payload, got, c.want)
		}
	}
}

// Rules: WEB-6.4
func TestMatcherFindsAKey(t *testing.T) {
	item := inbox.Item{Key: new("Order-7"), Payload: []byte("1")}
	if !Matcher("ORDER-7")(item) || Matcher("order-8")(item) {
		t.Error("the search does not compare the key")
	}
}
