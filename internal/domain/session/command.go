package session

import (
	"path"
	"slices"
	"strings"
)

// PushCommand is a git push, or a jj git push, in a shell command of an agent.
type PushCommand struct {
	Folder   string // where cd and -C lead, as written; empty for the shell's folder
	Remote   string // a name or an address; empty for the default
	Branches []Refspec
	Head     bool // it pushes what is checked out
	Any      bool // it does not show which branches it pushes
	Repeats  bool // its line has a loop, or another push
	Wanders  bool // its line changes the folder, so the host may tell another one
}

// Refspec names the branch on the server that a push writes.
type Refspec struct {
	Branch string
	OrTag  bool // it may as well be a tag
}

// HasPush reports whether a line for the shell has a push.
func HasPush(line string) bool { return len(PushCommands(line)) > 0 }

// PushCommands finds the pushes in a line for the shell. It does not look into scripts.
func PushCommands(line string) (pushes []PushCommand) {
	if !strings.Contains(line, "push") {
		return nil
	}
	folders, loops, wanders := []string{""}, false, false // a folder for each subshell
	for _, words := range commands(withoutHereDocuments(line)) {
		folder := &folders[len(folders)-1]
		loops = loops || len(words) > 0 && words[0] == "do"
		switch words = unwrap(words); {
		case len(words) == 0:
		case words[0] == "(":
			folders = append(folders, *folder)
		case words[0] == ")":
			folders = folders[:max(1, len(folders)-1)]
		case slices.Contains([]string{"cd", "pushd", "Set-Location", "Push-Location"}, words[0]) && len(words) > 1:
			*folder, wanders = enter(*folder, words[len(words)-1]), true
		default:
			for _, push := range pushesOf(words, loops) {
				push.Folder = enter(*folder, push.Folder)
				pushes = append(pushes, push)
			}
		}
	}
	for i, push := range pushes {
		pushes[i].Repeats, pushes[i].Wanders = loops || len(pushes) > 1, wanders || push.Folder != ""
	}
	return pushes
}

func enter(folder, next string) string {
	if strings.IndexAny(next, "/~$") == 0 || strings.Index(next, ":/") == 1 { // as in C:/src
		return next
	}
	return path.Join(folder, next)
}

// unwrap drops what precedes the program of a command.
func unwrap(words []string) []string {
	before := []string{"!", "{", "if", "then", "else", "elif", "while", "until", "do", "time", "env", "command", "exec", "nohup", "timeout"}
	for len(words) > 0 && (slices.Contains(before, words[0]) || strings.Contains(words[0], "=") || strings.IndexAny(words[0], "-0123456789") == 0) {
		words = words[1:]
	}
	return words
}

func pushesOf(words []string, loops bool) []PushCommand {
	var push PushCommand
	program, args := strings.TrimSuffix(path.Base(words[0]), ".exe"), words[1:]
	if slices.Contains([]string{"sh", "bash", "zsh"}, program) && len(args) > 1 && strings.HasSuffix(args[0], "c") {
		return PushCommands(args[1])
	}
	for ; len(args) > 1 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		switch args[0] {
		case "-C", "-R", "--repository":
			push.Folder, args = enter(push.Folder, args[1]), args[1:]
		case "-c", "--config":
			args = args[1:]
		}
	}
	switch {
	case slices.ContainsFunc(args, func(arg string) bool {
		return slices.Contains([]string{"--dry-run", "-n", "--delete", "-d", "--help", "-h"}, arg)
	}):
	case program == "jj" && len(args) > 1 && args[0] == "git" && args[1] == "push":
		push.Any = true
		return []PushCommand{push}
	case program == "git" && len(args) > 0 && args[0] == "push":
		return []PushCommand{push.with(args[1:], loops)}
	}
	return nil
}

// with adds the arguments of git push. Outside of a loop, a variable stands for the current branch.
func (c PushCommand) with(args []string, loops bool) PushCommand {
	var operands []string
	for i := 0; i < len(args); i++ {
		switch arg := args[i]; {
		case arg == "--all", arg == "--branches", arg == "--mirror":
			c.Any = true
		case arg == "-o", arg == "--push-option":
			i++
		case !strings.HasPrefix(arg, "-"):
			operands = append(operands, arg)
		}
	}
	if c.Head = len(operands) < 2 && !slices.Contains(args, "--tags"); len(operands) == 0 {
		return c
	}
	c.Remote = operands[0]
	for _, refspec := range operands[1:] {
		source, target, both := strings.Cut(strings.TrimPrefix(refspec, "+"), ":")
		if !both {
			target = source
		}
		switch branch := strings.TrimPrefix(target, "refs/heads/"); {
		case strings.Contains(branch, "*"), loops && strings.ContainsAny(branch, "$`"):
			c.Any = true
		case branch == "HEAD", branch == "@", strings.ContainsAny(branch, "$`"):
			c.Head = true
		case source != "" && !strings.HasPrefix(branch, "refs/"):
			c.Branches = append(c.Branches, Refspec{branch, !both && branch == target})
		}
	}
	return c
}

// Logged is a push in git's log, which all worktrees of a repository share.
type Logged struct {
	Remote, Branch, Commit string
	FromHere               bool // the commit has been checked out where the command ran
}

// Made returns the pushes that the command may have made, of recent ones, the newest first.
func (c PushCommand) Made(recent []Logged) (made []Logged) {
	newest := slices.IndexFunc(recent, func(l Logged) bool { return l.FromHere })
	for i, l := range recent {
		if c.Any || c.names(l.Branch) || c.Head && (i == newest || i == 0 && c.Wanders || c.Repeats && l.FromHere) {
			made = append(made, l)
		}
	}
	return made
}

// Evidence ranks how sure it is that the command has made a push.
func (c PushCommand) Evidence(l Logged) (rank int64) {
	if l.FromHere {
		rank += 2
	}
	if c.names(l.Branch) {
		rank++
	}
	return rank
}

func (c PushCommand) names(branch string) bool {
	return slices.ContainsFunc(c.Branches, func(r Refspec) bool { return r.Branch == branch })
}
