package jq

import "testing"

// The member that was meant to be the payload's is found where the input is
// plainly the item, and nowhere else.
// Rules: CMD-3.3
func TestFieldMeantForThePayloadIsFound(t *testing.T) {
	for text, want := range map[string]string{
		".ok":                           "ok",
		".ok | not":                     "ok",
		`.state == "failed"`:            "state",
		`.["state"] == 1`:               "state",
		`.key == "a" and .n > 3`:        "n",
		`select(.n > 3)`:                "n",
		`select(.id > 3) | .title`:      "title",
		`. | .title`:                    "title",
		`"\(.id): \(.title)"`:           "title",
		`{id, title}`:                   "title",
		`{a: .title}`:                   "title",
		`[.id, -.n]`:                    "n",
		`if .id > 3 then .a else 1 end`: "a",
		`if .id then 1 elif .b then 2 else 3 end`: "b",
		`.ok?`:                           "ok",
		`try .ok`:                        "ok",
		`(.ok)`:                          "ok",
		`@json "x\(.ok)"`:                "ok",
		`.id as $x | .ok`:                "ok",
		`.payload.ok // .fallback`:       "fallback",
		".payload.ok":                    "",
		".payload | .ok":                 "",
		".payload[] | .ok":               "",
		".id, .queue, .key, .created_at": "",
		`{id, k: .payload.k}`:            "",
		`.n = 1`:                         "",
		`.n |= 1`:                        "",
		`. + {n: 1} | .n`:                "",
		`def f: .ok; f`:                  "",
		`.[] | .ok?`:                     "",
		`.payload as $p | $p.ok`:         "",
		`any(.payload[]; .ok)`:           "",
		`.payload.t == ".ok"`:            "",
		`.. | .ok?`:                      "",
		`to_entries | .[0]`:              "",
		`with_entries(.value)`:           "",
		`{$x}`:                           "",
		`.[0]`:                           "",
		`.[1:2]`:                         "",
		`((`:                             "",
		``:                               "",
	} {
		if got := New().Stray(text); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

func TestAssignmentInAFilterIsDetected(t *testing.T) {
	for filter, want := range map[string]bool{
		".payload.x = 1": true, ".a=1": true, `.key = "x"`: true, `.a["=="] = "a=\"=b"`: true, `."a\(.b | "|")" = 1`: true,
		".payload | .a = 1": true, "(.a = 1)": true, "(.a = 1) and .b": true, ".b or (.a = 1)": true, ".a == 1 and .b = 2": true,
		"select(.a = 1)": true, ".l[] | select(.a = 1) | .b": true, "if .a = 1 then .b end": true, "if .a then .b elif .c = 1 then .d end": true,
		"select(.a == 1)": false, "select(.a = 1 | .b)": false, "(if .a then .b = 1 end) | .b": false, "map(.a = 1) | .[0].b": false,
		"": false, ".a": false, ".a == 1": false, ".a != 1": false, ".a <= 1 or .b >= 2": false, ".a |= 1": false, ".a += 1": false,
		".a //= 1": false, `.a == "x = y"`: false, `.a == "\(.b = 1)"`: false, "(.a = 1) | .b": false, ".a = 1 | .b == 2": false,
		"def f: .a = 1; f": false, `"open`: false, `"\(`: false, ".a == -1": false,
	} {
		if got := New().Assigns(filter); got != want {
			t.Errorf("Assigns(%q) = %t", filter, got)
		}
	}
}
