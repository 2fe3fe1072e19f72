package cli

import (
	"cmp"
	"os"

	"golang.org/x/term"
)

// This file decides, for all commands, whether a person or a program reads the output (VIEW-13).

// IsTerminal reports whether a file is a terminal. To choose the form of an output, use [Env.IsScreen].
func IsTerminal(file *os.File) bool { return term.IsTerminal(int(file.Fd())) }

// IsScreen reports whether a person reads standard output or standard error: it is a terminal, or --human was
// given.
func (env *Env) IsScreen(stream *os.File) bool { return env.global.human || IsTerminal(stream) }

// Tabular reports whether results should be printed as tables and sentences, because a person reads them.
func (env *Env) Tabular() bool { return !env.JSON && env.IsScreen(env.Stdout) }

// IsSurelyForPerson is like Tabular, but does not trust the terminal of an agent's shell. It is for screens that
// leave something out.
func (env *Env) IsSurelyForPerson() bool {
	return env.Tabular() && (env.global.human || !env.IsInAgent())
}

// Colours reports whether escape sequences for styles are allowed.
func (env *Env) Colours() bool {
	kind := env.Getenv("TERM")
	return !env.global.human && env.Getenv("NO_COLOR") == "" && kind != "" && kind != "dumb"
}

// IsInteractive reports whether a person is at the terminal.
func (env *Env) IsInteractive() bool { return IsTerminal(env.Stdin) && IsTerminal(env.Stderr) }

// ScreenSize returns the size of the screen on which standard output is read.
func (env *Env) ScreenSize() Size { return env.sizeOf(env.Stdout) }

// sizeOf returns the size of the screen that shows a stream. With --human, a pipe has any number of rows, and
// is as wide as the terminal on which a pager would show it.
func (env *Env) sizeOf(stream *os.File) Size {
	size := terminalSize(stream)
	if env.global.human && size.Columns == 0 {
		return Size{Columns: cmp.Or(terminalSize(env.Stderr).Columns, fallbackWidth)}
	}
	return size
}

func terminalSize(terminal *os.File) Size {
	columns, rows, err := term.GetSize(int(terminal.Fd()))
	if err != nil {
		return Size{}
	}
	return Size{max(0, columns), max(0, rows)}
}
