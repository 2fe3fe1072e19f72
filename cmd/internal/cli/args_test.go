package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
)

// newEnv is a call of a program with two commands, which do nothing.
func newEnv(args ...string) *Env {
	publish := func(*Env) *cobra.Command {
		cmd := &cobra.Command{Use: "publish QUEUE [JSON]"}
		cmd.Flags().String("key", "", "")
		cmd.Flags().Bool("lines", false, "")
		return cmd
	}
	list := func(*Env) *cobra.Command { return &cobra.Command{Use: "list [QUEUE]"} }
	return NewEnv(Program{Args: args, Commands: []Group{{Title: "All", Commands: []Command{{Name: "publish", New: publish}, {Name: "list", New: list}}}}})
}

// A number below zero is a payload, and nothing else moves.
// Rules: CMD-5.2
func TestNegativeNumberIsAPayload(t *testing.T) {
	for _, test := range []struct{ args, want string }{
		{"publish q -5", "publish -- q -5"},
		{"publish q -0.5e3 --key k", "publish --key k -- q -0.5e3"},
		{"publish -5 {}", "publish -- -5 {}"},
		{"--db -1 publish q -5", "--db -1 publish -- q -5"},
		{"publish --key -5 q", "publish --key -5 q"},
		{"publish --key=-5 q -6", "publish --key=-5 -- q -6"},
		{"publish --lines q -6", "publish --lines -- q -6"},
		{"publish --nosuch q -6", "publish --nosuch -- q -6"},
		{"publish q -- -5", "publish q -- -5"},
		{"publish q -5 -- --key", "publish -- q -5 --key"},
		{"publish q -", "publish q -"},
		{"publish q -V -5", "publish -V -- q -5"},
		{"publish q --key", "publish q --key"},
		{"list q --limit -5", "list q --limit -5"},
		{"--limit publish -5", "--limit publish -- -5"},
		{"show -5", "show -5"},
		{"-- publish q -5", "-- publish q -5"},
		{"", ""},
	} {
		args := strings.Fields(test.args)
		got := strings.Join(protectHyphenOperands(args, newEnv(args...).Root()), " ")
		if got != test.want {
			t.Errorf("%q became %q, want %q", test.args, got, test.want)
		}
	}
}

func FuzzArgs(f *testing.F) {
	for _, line := range []string{"publish q -5", "publish q --key k -- -5", "--db x publish -5 - --", "pull s --as a", "\n-0\n--=", "publish\n--key\n-5\n-6"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		args := strings.Split(line, "\n")
		if !strings.Contains(line, "\n") {
			args = strings.Fields(line)
		}
		before := slices.Clone(args)
		got := protectHyphenOperands(args, newEnv(args...).Root())
		if diff := cmp.Diff(before, args); diff != "" {
			t.Errorf("the arguments themselves changed: %s", diff)
		}
		if diff := cmp.Diff(sorted(args), sorted(got)); diff != "" {
			t.Errorf("words were lost or added: %s", diff)
		}
		if again := protectHyphenOperands(got, newEnv(got...).Root()); !slices.Equal(again, got) {
			t.Errorf("%q became %q, and that became %q", args, got, again)
		}
	})
}

// sorted are the words without --, in an order of their own.
func sorted(args []string) []string {
	words := slices.DeleteFunc(slices.Clone(args), func(word string) bool { return word == "--" })
	slices.Sort(words)
	return append([]string{}, words...)
}

func TestNumberIsParsedOrRefused(t *testing.T) {
	for _, test := range []struct {
		text  string
		least int64
		want  int64
		fails string
	}{
		{"7", 1, 7, ""}, {"-1", -1, -1, ""}, {"0", 1, 0, "use 1 or more"}, {"-2", -1, 0, "use -1 or more"},
		{"", 0, 0, `""`}, {"1.5", 0, 0, `"1.5"`}, {"99999999999999999999", 0, 0, "too large"}, {" 1", 0, 0, `" 1"`},
	} {
		got, err := Number("limit", test.text, test.least)
		switch {
		case test.fails == "" && (err != nil || got != test.want):
			t.Errorf("Number(%q) = %d, %v", test.text, got, err)
		case test.fails != "" && (exitCode(err) != 2 || !strings.Contains(err.Error(), test.fails) || !strings.Contains(err.Error(), "--limit")):
			t.Errorf("Number(%q) fails with %v, want %q", test.text, err, test.fails)
		}
	}
}
