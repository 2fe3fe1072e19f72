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
}

// Refspec names the branch on the server that a push writes.
type Refspec struct {
	Branch string
	OrTag  bool // it may as well be a tag
}

// PushCommands finds the pushes in a line for the shell. It does not look into scripts.
func PushCommands(line string) (pushes []PushCommand) {
	if !strings.Contains(line, "push") {
		return nil
	}
	folders := []string{""} // of each subshell
	for _, words := range commands(withoutHereDocuments(line)) {
		folder := &folders[len(folders)-1]
		switch words = unwrap(words); {
		case len(words) == 0:
		case words[0] == "(":
			folders = append(folders, *folder)
		case words[0] == ")":
			folders = folders[:max(1, len(folders)-1)]
		case (words[0] == "cd" || words[0] == "pushd") && len(words) > 1:
			*folder = enter(*folder, words[len(words)-1])
		default:
			for _, push := range pushesOf(words) {
				push.Folder = enter(*folder, push.Folder)
				pushes = append(pushes, push)
			}
		}
	}
	return pushes
}

func enter(folder, next string) string {
	if strings.IndexAny(next, "/~$") == 0 {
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

func pushesOf(words []string) []PushCommand {
	var push PushCommand
	program, args := path.Base(words[0]), words[1:]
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
		push.read(args[1:])
		return []PushCommand{push}
	}
	return nil
}

// read takes the arguments of git push.
func (c *PushCommand) read(args []string) {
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
		return
	}
	c.Remote = operands[0]
	for _, refspec := range operands[1:] {
		source, target, both := strings.Cut(strings.TrimPrefix(refspec, "+"), ":")
		if !both {
			target = source
		}
		switch branch := strings.TrimPrefix(target, "refs/heads/"); {
		case strings.ContainsAny(branch, "$`*"):
			c.Any = true
		case branch == "HEAD", branch == "@":
			c.Head = true
		case source != "" && !strings.HasPrefix(branch, "refs/"):
			c.Branches = append(c.Branches, Refspec{branch, !both && branch == target})
		}
	}
}

// Names reports whether the command names a branch.
func (c PushCommand) Names(branch string) bool {
	return slices.ContainsFunc(c.Branches, func(r Refspec) bool { return r.Branch == branch })
}

// Made reports whether the command may have made a push that git has just logged. All worktrees
// share that log. fromHere says that the commit was checked out where the command ran.
func (c PushCommand) Made(branch string, fromHere bool) bool {
	return c.Any || c.Names(branch) || c.Head && fromHere
}
