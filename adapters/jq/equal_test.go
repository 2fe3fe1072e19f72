package jq

import "testing"

// Rules: LIB-2.12
func TestOnlyTheLayoutOfEqualExpressionsDiffers(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{`.payload.by == "a"`, `.payload.by=="a"`}:         true,
		{`.id > 1 and .key`, "\t.id>1 # new\n and .key\n"}: true,
		{`.id > 1`, `((.id > 1))`}:                         true,
		{`"\(.id + 1)a"`, `"\( .id+1 )\u0061"`}:            true,
		{"", ""}:                                           true,
		{"(", "("}:                                         true,

		{`.key == "a b"`, `.key == "ab"`}:           false,
		{`.key == "a # b"`, `.key == "a # c"`}:      false,
		{`(.a or .b) and .c`, `.a or .b and .c`}:    false,
		{`"fixed builds" as $withdraw | .a`, `.a`}:  false,
		{`.id == 1`, `.id == "1"`}:                  false,
		{`def f: 1; (.id == f)`, `def f: 2; (.id)`}: false,
		{"", "."}:         false,
		{"", "# comment"}: false,
		{"(", "."}:        false,
	} {
		if a, b := pair[0], pair[1]; New().Equal(a, b) != want || New().Equal(b, a) != want {
			t.Errorf("Equal(%q, %q) is not %t in both orders", a, b, want)
		}
	}
}
