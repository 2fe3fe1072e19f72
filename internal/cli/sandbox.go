package cli

import "github.com/spf13/cobra"

func (env *Env) confine(*cobra.Command) error { return nil }
