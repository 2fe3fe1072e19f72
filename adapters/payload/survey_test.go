package payload

import (
	"fmt"
	"strings"
	"testing"
)

// Rules: PUB-1.2, PUB-1.6
func TestSurveyFindsTheDepthAndRepeatedNames(t *testing.T) {
	var manyNames strings.Builder
	for i := range 300 {
		fmt.Fprintf(&manyNames, `"n%d":0,`, i)
	}
	for _, row := range []struct {
		text      string
		depth     int
		mayRepeat bool
	}{
		{`"a"`, 0, false},
		{`["a","a",[]]`, 2, false},
		{`{"a":"a","b":"a"}`, 1, false},
		{`{"a":{"a":1},"b":[{"a":1},{"a":1}]}`, 3, false},
		{`{"a":"\":{[\"a\":","b":"\\"}`, 1, false},
		{`{"a\\":1,"a\"":2,"a":3}`, 1, false},
		{`{` + manyNames.String() + `"last":0}`, 1, false},
		{`{"":1,"":2}`, 1, true},
		{`{"a":{"b":[1]},"c":"\\","a":2}`, 3, true},
		{`[{"a":1,"a":2},[[[]]]]`, 4, true},
		{`{` + manyNames.String() + `"n0":0}`, 1, true},
	} {
		if depth, mayRepeat := survey([]byte(row.text)); depth != row.depth || mayRepeat != row.mayRepeat {
			t.Errorf("%.50s: got the depth %d, and %t for a repeated name", row.text, depth, mayRepeat)
		}
	}
}
