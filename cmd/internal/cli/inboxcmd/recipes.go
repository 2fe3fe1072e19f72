package inboxcmd

import (
	"cmp"
	"context"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// Recipes returns the command tundish recipes.
func Recipes(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "recipes [NAME]",
		Short: "List predefined subscriptions for GitHub, GitLab, Slack and cron",
		Long: `List the recipes, with the queue that each one reads and the events that it
selects. A recipe is a predefined filter and template for events from a service
such as GitHub. To use one, run "tundish subscribe --recipe NAME".

With NAME, print a sample event for that recipe.`,
		Example: `  tundish recipes
  tundish subscribe --as fixer --recipe github-ci
  tundish recipes github-ci | tundish publish github`,
		Args: cli.Operands("[NAME]"),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				listRecipes(env)
				return nil
			}
			r, err := recipes.Get(args[0])
			if err == nil {
				env.Print("%s", r.Sample)
			}
			return err
		},
	})
	env.AddJSON(cmd)
	return cmd
}

type recipeJSON struct {
	Name     string `json:"name"`
	Queue    string `json:"queue"`
	About    string `json:"about"`
	Filter   string `json:"filter"`
	Template string `json:"template"`
}

func listRecipes(env *cli.Env) {
	t := cli.Table{Head: []string{"RECIPE", "QUEUE", "WHAT IT SELECTS"}, Prose: []int{2}}
	for _, r := range recipes.All() {
		if env.JSON {
			env.PrintJSON(recipeJSON{r.Name, r.Queue, r.About, r.Filter, r.TemplateFor(false)})
		} else if !env.Tabular() {
			env.Print("%s\t%s\t%s\n", r.Name, r.Queue, r.About)
		}
		t.Rows = append(t.Rows, []string{r.Name, r.Queue, r.About})
	}
	if env.Tabular() {
		env.PrintTable(t)
	}
}

// recipeFlags are the flags that choose a recipe for a subscription.
type recipeFlags struct {
	name      string
	here      bool
	renew     bool
	printOnly bool // --print
}

func (f *recipeFlags) define(flags *pflag.FlagSet) {
	flags.StringVar(&f.name, "recipe", "", "use the queue, filter and template from this `RECIPE`, such as github-ci; other flags override them")
	flags.BoolVar(&f.here, "here", false, "with --recipe: match only the current repository and branch")
	flags.BoolVar(&f.printOnly, "print", false, "with --recipe: print the equivalent command without running it")
	flags.BoolVar(&f.renew, "renew", false, "update the subscription to this release's version of its recipe, keeping its branch and other settings")
}

// subscriptionName is the proposed name of a subscription. With --here, it also holds the
// repository and the branch, from which freeName derives another name if the proposed name is
// taken.
type subscriptionName struct {
	name               string
	repository, branch string
	worktree           string
	notes              []string
	recipeFlags        []ruleflags.Flag // the flags that have yielded the filter and the template; nil without a recipe
	isExplicit         bool             // the user gave the name, so it must not change
}

// useRecipe applies --recipe, if it was given. It takes the values of --queue, --filter and
// --template from the recipe unless the user gave them, and marks all three flags as changed. It
// returns the proposed name of the subscription.
func (f *subscribeFlags) useRecipe(env *cli.Env, cmd *cobra.Command, args []string) (subscriptionName, error) {
	flags, name := cmd.Flags(), subscriptionName{isExplicit: len(args) > 0}
	if name.isExplicit {
		name.name = args[0]
	}

	if f.recipe.renew {
		return name, checkRenew(flags)
	}
	if !flags.Changed("recipe") {
		if f.recipe.here || f.recipe.printOnly {
			return name, cli.Usage("add --recipe, such as --recipe github-ci", "--here and --print belong to --recipe")
		}
		return name, nil
	}

	r, err := recipes.Get(f.recipe.name)
	if err != nil {
		return name, err
	}
	name.name = cmp.Or(name.name, r.Name)
	for _, given := range []string{"recipe", "here", "filter", "template"} {
		if flags.Changed(given) {
			name.recipeFlags = append(name.recipeFlags, ruleflags.Flag{Name: given, Value: flags.Lookup(given).Value.String()})
		}
	}
	if flags.Changed("filter") {
		r.Filter = f.filter
	}
	if f.recipe.here {
		if r, err = name.limitToBranch(cmd.Context(), env.Lookup, r); err != nil {
			return name, err
		}
	}

	f.filter = r.Filter
	if !flags.Changed("queue") {
		f.queue = r.Queue
	}
	if !flags.Changed("template") {
		f.template = r.TemplateFor(f.consume == "on-ack")
	}
	for _, given := range []string{"queue", "filter", "template"} {
		flags.Lookup(given).Changed = true
	}
	return name, nil
}

// limitToBranch returns the recipe restricted to the branch of the working directory, and records
// that branch in n.
func (n *subscriptionName) limitToBranch(ctx context.Context, lookup searchpath.Lookup, r recipes.Recipe) (recipes.Recipe, error) {
	if !r.HasBranch() {
		return r, cli.Usage("leave --here out", "the events of %s have no branch", r.Name)
	}

	folder, err := os.Getwd()
	if err != nil {
		return r, &domain.Error{Code: domain.IO, Text: "the working directory is not known", Err: err}
	}
	n.worktree = git.Worktree(folder)
	upstream, err := git.UpstreamOf(ctx, lookup, folder)
	if err != nil {
		return r, err
	}

	n.repository, n.branch = upstream.Repo, upstream.Branch
	if !n.isExplicit {
		n.name = inbox.FitName(r.Name+":"+n.branch, inbox.MaxNameBytes)
	}
	if r.NarrowingWarning != "" {
		n.notes = []string{r.NarrowingWarning}
	}
	return r.ForWorktree(n.worktree, n.repository, n.branch), nil
}

// freeName returns the name under which to subscribe. A default name from --here may already belong
// to a subscription for another repository or clone. In that case freeName adds the repository to
// the name, and then a number if necessary.
func (n *subscriptionName) freeName(ctx context.Context, in *app.Internal) (string, error) {
	if n.repository == "" || n.isExplicit {
		return n.name, nil
	}

	all, err := in.Overview(ctx)
	if err != nil {
		return "", err
	}
	taken := map[string]bool{}
	for _, sub := range all.Subscriptions {
		elsewhere := !home.SameFolder(cmp.Or(recipes.WorktreeOf(sub.Rules.Filter), n.worktree), n.worktree)
		taken[sub.Subscription] = elsewhere || !recipes.IsAbout(sub.Rules.Filter, n.repository, n.branch)
	}

	recipe, _, _ := strings.Cut(n.name, ":")
	name, suffix := n.name, ""
	for next := 2; taken[name]; next++ {
		name = inbox.FitName(recipe+":"+n.repository+":"+n.branch, inbox.MaxNameBytes-len(suffix)) + suffix
		suffix = "-" + strconv.Itoa(next)
	}
	return name, nil
}

// printSubscribe prints the subscribe command that has the same effect without --recipe.
func printSubscribe(env *cli.Env, name, who string, flags *pflag.FlagSet) {
	last := "" // a name that begins with a dash goes after all flags (IN-4)
	if strings.HasPrefix(name, "-") {
		last = " -- " + shell.Quote(name)
	}
	env.Print("%s", strings.TrimSuffix(env.CommandLine("subscribe", name, "--as", who), last))
	expressions := ""
	for _, flag := range append([]string{"queue"}, ruleflags.Names()...) {
		value := flags.Lookup(flag).Value.String()
		if flag == "filter" || flag == "template" {
			expressions += " \\\n  --" + flag + " " + shell.Quote(value)
		} else if flags.Changed(flag) {
			env.Print(" %s", shell.Join(ruleflags.Words([]ruleflags.Flag{{Name: flag, Value: value}})...))
		}
	}
	env.Print("%s%s\n", expressions, last)
}
