// Package hosttest proves that agents get and answer mail inside their real hosts: Claude
// Code, Codex, Gemini CLI, opencode 1 and 2, Copilot CLI, pi, and gaff inside Claude Code. Its
// tests run on Linux when TUNDISH_HOSTS names the folder into which they were installed, as
// `make hosts` does, and fail there if one is missing; `make test` only compiles them.
// TUNDISH_PROGRAM is the program under test.
//
// Hosts run as a user without root, in a network that has only loopback, with their default
// sandbox and permissions. Each run has a fresh home folder with the default database. It
// holds the address of the model, the answers to a host's first questions, and what
// `tundish init` writes. For Copilot and gaff, init can allow nothing, so a flag of the
// host permits tundish where they ack unattended.
//
// No editor or desktop app runs. The programs in testdata/apps take their place: one uses the
// Claude Agent SDK, and one is a client of `codex app-server`. Pushes are real, and go to a
// bare repository in the run's folder. The one with jj is skipped unless jj is on the PATH.
//
// The test plays the model, and types into sessions that run in tmux. A run that fails logs
// its screens, and keeps its folder with all requests.
package hosttest
