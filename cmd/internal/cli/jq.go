package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports"
)

// jqFlag holds the state of the flag --jq.
type jqFlag struct {
	text   string
	query  ports.Query
	apply  func(value []byte, yield func(output string) error) error // nil if the flag was not given
	failed error                                                     // the first failure; nothing is printed after it
}

// AddJSON adds --json to a command that prints one result.
func (env *Env) AddJSON(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print the result as JSON")
}

// addJQ adds --jq to a command that can print JSON (VIEW-4).
func (env *Env) addJQ(cmd *cobra.Command) {
	if cmd.Flags().Lookup("json") != nil {
		cmd.Flags().StringVar(&env.jq.text, "jq", "", "filter the JSON output with this jq `EXPRESSION`; implies --json")
	}
}

// compileJQ compiles the expression in --jq and turns on --json, if --jq was given.
func (env *Env) compileJQ(ctx context.Context, flags *pflag.FlagSet) error {
	if !flags.Changed("jq") {
		return nil
	}

	if flags.Changed("json") {
		if wanted, err := flags.GetBool("json"); err == nil && !wanted {
			return Usage("leave one of them out", "--jq and --json=false were both given")
		}
	} else if err := flags.Set("json", "true"); err != nil {
		return err
	}

	query, err := env.Expressions().Query(env.jq.text)
	if err != nil {
		return &domain.Error{Code: domain.Invalid, Text: "--jq", Err: err}
	}
	env.jq.query = query
	env.jq.apply = func(value []byte, yield func(output string) error) error {
		return query.Run(ctx, value, env.Clock.Now().Unix(), yield)
	}
	return nil
}

// JQFields returns the fields that the expression in --jq reads by name. It returns none without --jq.
func (env *Env) JQFields() map[string]bool {
	if query, ok := env.jq.query.(interface{ InputFields() map[string]bool }); ok {
		return query.InputFields()
	}
	return nil
}

// PrintRaw prints an encoded JSON value on one line. With --jq, it prints the outputs of that
// expression instead. Once the expression has failed, PrintRaw prints nothing more, and both it and
// Flush return that error.
func (env *Env) PrintRaw(value []byte) error {
	if env.jq.failed != nil {
		return env.jq.failed
	}
	lines, err := env.JSONLines(value)
	if err != nil {
		env.jq.failed = err
		return err
	}
	env.Print("%s", lines)
	return nil
}

// JSONLines returns a JSON value as one line, or a line for each output of --jq. As with jq -r, an
// output that is a string is written without quotes.
func (env *Env) JSONLines(value []byte) ([]byte, error) {
	if env.jq.apply == nil {
		return append(slices.Clip(env.EscapeJSON(value)), '\n'), nil
	}
	var lines []byte
	err := env.jq.apply(value, func(output string) error {
		lines = append(append(lines, env.escapeText(output)...), '\n')
		return nil
	})
	if err != nil {
		return nil, &domain.Error{Code: domain.Output, Text: "nothing can be printed", Err: fmt.Errorf("--jq: %w", err)}
	}
	return lines, nil
}

// escapeText is like EscapeJSON, but keeps newlines and tabs.
func (env *Env) escapeText(text string) string {
	if domain.Plain(text) || !env.IsScreen(env.Stdout) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if r == '\n' || r == '\t' {
			b.WriteRune(r)
		} else {
			b.WriteString(domain.Escape(string(r)))
		}
	}
	return b.String()
}
