package exits

import (
	"strings"
	"testing"
)

// Rules: WORK-2.4
func TestPlaceholdersThatNothingReplaces(t *testing.T) {
	for line, want := range map[string]bool{
		"echo,{}":                          true,
		"claude,-p,Please find this: {}":   true,
		"cat":                              false,
		"/usr/bin/xargs,-I{},echo,{}":      false,
		"sh,-c,head -n 1|parallel echo {}": false,
		"find,.,-exec,cat,{},+":            false,
	} {
		if got := ExpectsJobInArguments(strings.Split(line, ",")); got != want {
			t.Errorf("%s: got %t", line, got)
		}
	}
}
