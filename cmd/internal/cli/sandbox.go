package cli

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/ports/storage"
)

// confineToAllowedInbox keeps an agent from using the permission of init --allow on another inbox
// (SES-2). That permission lets the host run certain tundish commands without asking the user. The
// host matches only the beginning of a command line, so it does not see a --db or --config after
// the command's name. confineToAllowedInbox returns an error if such a flag names an inbox that was
// not allowed.
func (env *Env) confineToAllowedInbox(cmd *cobra.Command) error {
	namesInbox := env.global.database != "" || env.global.config != ""
	if !namesInbox || !isAllowedCommand(cmd) {
		return nil
	}
	if cmd.Flags().Changed("hook") && host.InHook(env.Getenv) {
		return nil
	}
	allPrecedeCommand := env.WithFlags(env.wordsBeforeCommand(cmd.Root())).global == env.global
	if allPrecedeCommand {
		return nil
	}

	for _, shell := range settings.Shells(env.Getenv) {
		if allowedInboxes := shell.Host.AllowedInboxes(env.userPlace()); allowedInboxes != nil && !slices.ContainsFunc(allowedInboxes, env.usesSameInbox) {
			return Usage("for another inbox, put them first: "+env.CommandLine(cmd.Name())+" …",
				"%s runs tundish %s without asking, so --db and --config after %[2]s may only name the session's inbox", shell.Host.Title, cmd.Name())
		}
	}
	return nil
}

// isAllowedCommand reports whether a rule of init --allow may have matched the command line.
func isAllowedCommand(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.ContainsFunc(settings.AllowedCommands(), func(allowed string) bool {
		name, flag, needsFlag := strings.Cut(allowed, " --")
		return name == cmd.Name() && (!needsFlag || cmd.Flags().Changed(flag))
	})
}

// wordsBeforeCommand returns the arguments that precede the command's name, with each --name=value
// split into two words.
func (env *Env) wordsBeforeCommand(root *cobra.Command) []string {
	var before []string
	for _, word := range env.Args[:max(0, commandIndex(env.Args, root))] {
		if name, value, ok := strings.Cut(word, "="); ok && strings.HasPrefix(name, "--") {
			before = append(before, name, value)
		} else {
			before = append(before, word)
		}
	}
	return before
}

// usesSameInbox reports whether this run's --db and --config select the same inbox as flags, which
// are the --db and --config of an allowed inbox. It returns false if this run names a different
// configuration file.
func (env *Env) usesSameInbox(flags []string) bool {
	allowed := env.WithFlags(flags)
	if slices.Equal(env.GlobalFlags(), allowed.GlobalFlags()) {
		return !strings.Contains(env.global.database+env.global.config, "../") // ".." after a link can lead anywhere
	}
	_, database, err := allowed.Configuration()
	hasSameConfig := env.global.config == "" || env.global.config == allowed.global.config
	return err == nil && env.global.database == database && hasSameConfig
}

// userPlace returns where hosts look for the user's own settings.
func (env *Env) userPlace() settings.Place {
	home, _ := env.hostsHome() // without one there are no settings
	return settings.Place{Home: home, Getenv: env.Getenv}
}

// refuseLinks wraps env.Driver.Open so that it refuses a database that is a symbolic link, if init
// --allow has made the link's folder writable for sandboxes. A sandboxed command could have created
// the link, so that a hook would write to another file (SES-2).
func (env *Env) refuseLinks() {
	open := env.Driver.Open
	env.Driver.Open = func(ctx context.Context, path string, options FileOptions) (Store, error) {
		store, err := open(ctx, path, options) // this resolves the link, but touches no file yet
		if err != nil {
			return nil, err
		}
		file, isFile := store.(interface{ Path() string })
		isLink := isFile && file.Path() != Label(path)
		if isLink && settings.OpenedInSandbox(env.userPlace(), filepath.Dir(Label(path))) {
			_ = store.Close()
			return nil, &domain.Error{
				Code: domain.Foreign, Text: "the database " + path + " is a symbolic link, in a folder that sandboxed commands can write",
				Remedy: "remove the link; if it is yours, name its target as the database",
			}
		}
		return store, nil
	}
}

// ExplainSandbox rewrites an error of the database to name the host's sandbox and the remedy, if that
// sandbox is the likely cause (SES-3). It returns other errors unchanged.
func (env *Env) ExplainSandbox(err error) error { return env.explainSandbox(err, atomicfile.Refused) }

// explainSandbox implements ExplainSandbox. refuses returns an error if this process may not write
// at path.
func (env *Env) explainSandbox(err error, refuses func(path string) error) error {
	failed, ok := errors.AsType[*domain.Error](err)
	isAccessError := ok && slices.Contains([]domain.Code{domain.IO, domain.ReadOnly, domain.Denied}, failed.Code)
	if !isAccessError || env.Database == "" || isHookCall(env.Args) {
		return err
	}

	shells := settings.Shells(env.Getenv)
	if len(shells) == 0 {
		return err
	}
	shell := shells[max(0, slices.IndexFunc(shells, func(s settings.Shell) bool { return s.Sandbox }))]
	sandbox := "the sandbox of " + shell.Host.Title
	remedy := "use the MCP tools of tundish, which run outside it; if there are none, ask the user to run " + env.allowCommand(shell.Host)

	if address.Is(env.Database) {
		if !shell.Sandbox || failed.Code != domain.IO || errors.Is(err, storage.ErrUnknown) {
			return err
		}
		return &domain.Error{Code: failed.Code, Text: sandbox + " limits the network: " + failed.Text, Err: failed.Err, Remedy: remedy}
	}

	refused := refuses(env.Database)
	if refused == nil {
		return err
	}

	if !shell.Sandbox {
		sandbox += ", or a missing permission,"
	}
	remedy += ", which sets " + shell.Setting
	if shell.Setting == "" {
		remedy = "ask the user to let it write to that folder"
	}
	return &domain.Error{Code: failed.Code, Text: sandbox + " keeps this command from writing to " + filepath.Dir(Label(env.Database)), Err: refused, Remedy: remedy}
}

// allowCommand returns the init command that adds --allow and leaves the installed hook as it is.
func (env *Env) allowCommand(h settings.Settings) string {
	place, err := env.Place(true)
	if err != nil || h.Check(place, settings.Expected{}).Binary == "" {
		place = env.userPlace()
	}
	report := h.Check(place, settings.Expected{})
	return h.InitLine(place, report.Role(), env.GlobalFlags(), "--allow")
}
