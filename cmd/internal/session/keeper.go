package session

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/notifier"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
)

// This file starts and restarts the background processes, by one rule: every prompt and every
// background process starts what is missing, stuck or retired (HEAL-2). health.go tells the user of
// what stays broken.

// Launch says how the background processes are started. Its zero value starts none.
type Launch struct {
	Program string   // the path of tundish
	Flags   []string // the global flags, such as --db
	// NotifyCommand returns the user's notification command. Without one, no notifier is needed.
	NotifyCommand func() []string
	// WaiterArgs returns the arguments of the hook that waits for the mail of the caller's session, or
	// nil if the host runs none. It may be nil, and may be slow.
	WaiterArgs func() []string
}

// Part is a kind of background process.
type Part string

// The values of Part, as the user knows them.
const (
	PartWaiter   Part = "waiter"
	PartPoller   Part = "tundish watch"
	PartNotifier Part = "the notifier"
)

const (
	// tendInterval is the least time between two looks of a background process at the others.
	tendInterval = 4 * time.Second
	// longPause is a time between two looks which shows that the process itself was suspended.
	longPause = rules.StuckAfter / 2
)

// Keeper looks after the background processes, from within a hook or one of them. It is not safe for
// concurrent use.
type Keeper struct {
	Launch
	registry *Registry
	self     Part // empty in a hook; a process must not open its own lock file
	byPrompt bool

	began, lastLook time.Time
	offeredLogin    bool // this waiter has replaced a poller that lacked a login
}

// NewKeeper returns the Keeper for a background process.
func (r *Registry) NewKeeper(launch Launch, self Part) *Keeper {
	return &Keeper{Launch: launch, registry: r, self: self, began: time.Now()}
}

// tendInHook looks after the processes that a hook's session needs. s is nil if that is unknown. To keep
// hooks fast, those within a turn look only at the poller and the sources.
func (r *Registry) tendInHook(ctx context.Context, h *Hook, s *Record, turnEnds bool) error {
	startEvent := h.Host.Sessions.StartEvent
	mayBeginSession := h.Input.Event == startEvent || startEvent == "" && h.Input.Conversation != ""
	isPrompt := h.Input.Typed || h.Input.Notice
	k := &Keeper{Launch: h.Launch, registry: r, byPrompt: isPrompt || startEvent != "" && mayBeginSession}
	s = cmp.Or(s, &Record{})

	k.tendSources(ctx, s)
	if s.Polled() {
		k.tendPoller(ctx, k.byPrompt)
	}
	if isPrompt || mayBeginSession {
		k.tendNotifier(ctx, s.Key)
	}

	if h.Host.Sessions.Notify == nil || s.Key == "" || s.WakingOff {
		return nil
	}
	if h.Input.Typed || len(h.Input.GitCommands) > 0 || turnEnds && s.ExpectsWaiter && !r.Records.HadWaiter(s) {
		return k.tendWaiter(ctx, s)
	}
	return nil
}

// StartNotifier starts the notifier if necessary, for a command outside of any session and sandbox.
func (r *Registry) StartNotifier(ctx context.Context, launch Launch) {
	(&Keeper{Launch: launch, registry: r, byPrompt: true}).tendNotifier(ctx, "")
}

// RestartPoller ends the poller, and starts another if one is needed (WATCH-18.3).
func (r *Registry) RestartPoller(ctx context.Context, launch Launch) error {
	if !r.IsPollerNeeded() && r.PollerPID() == 0 {
		return nil
	}
	if err := r.EndPoller(ctx); err != nil {
		return err
	}
	(&Keeper{Launch: launch, registry: r, byPrompt: true}).tendPoller(ctx, true)
	return nil
}

// Tend looks after the other background processes, unless it has just done so. own is the session of a
// waiter, and nil in other processes.
func (k *Keeper) Tend(ctx context.Context, own *Record) {
	r, now := k.registry, time.Now()
	sinceLast := now.Sub(k.lastLook)
	if sinceLast < tendInterval {
		return
	}
	if !k.lastLook.IsZero() && sinceLast > longPause {
		r.resumedAt.Store(&now)
	}
	k.lastLook = now

	if own != nil {
		k.tendSources(ctx, own)
		if own.Polled() {
			// A prompt has just offered the environment of a new waiter, and a second offer is of no use.
			offersLogin := !k.offeredLogin && now.Sub(k.began) > rules.StuckAfter
			k.offeredLogin = k.tendPoller(ctx, offersLogin).Retired || k.offeredLogin
		}
		if own.Key != "" {
			k.tendNotifier(ctx, own.Key)
		}
		return
	}
	if k.self == PartPoller {
		k.tendNotifier(ctx, "")
	} else if r.IsPollerNeeded() {
		k.tendPoller(ctx, false)
	}
	for _, s := range r.Records.Sessions() {
		if mayRestartWaiter(s) && r.Alive(s) {
			_ = k.tendWaiter(ctx, s) // status reports a waiter that stays away
		}
	}
}

// tendSources starts a process for each source of a session that is due (SRC-4.1).
func (k *Keeper) tendSources(ctx context.Context, s *Record) {
	if k.Program == "" || s.Name == "" {
		return
	}
	r := k.registry
	for _, name := range r.Sources.Tend(ctx, s, r.awakeFor()) {
		command := slices.Concat([]string{k.Program, "sources", "run", "--due"}, k.Flags, []string{"--", name})
		_ = process.Spawn(context.WithoutCancel(ctx), r.Lookup, command, r.Home, nil) // the source stays due
	}
}

// tendPoller returns the health of the poller that it has replaced, or the zero value.
func (k *Keeper) tendPoller(ctx context.Context, offersLogin bool) (replaced rules.Health) {
	if k.Program == "" {
		return replaced
	}
	r := k.registry
	health := r.judge(r.PollerHealth(offersLogin))
	if health.NeedsStart(offersLogin) {
		args := append([]string{"watch", "--sessions"}, k.Flags...)
		if _, started, _ := k.killStuckAndStart(ctx, health, r.Records.PollerFiles().Log, args, r.Home); started { // status says if none runs
			return health
		}
	}
	return replaced
}

// tendNotifier starts a notifier with the environment of the session that has the key, if any. Nothing
// else could notify of a notifier that keeps failing, so tendNotifier does that itself, once.
func (k *Keeper) tendNotifier(ctx context.Context, key string) {
	if k.Program == "" {
		return
	}
	command, r := k.NotifyCommand(), k.registry
	if command == nil {
		return
	}
	health := r.judge(r.Notifier().Health())
	if !health.NeedsStart(key != "" || k.byPrompt) {
		return
	}
	args := slices.Concat([]string{"notifier"}, k.Flags, []string{"--session=" + key})
	before, started, _ := k.killStuckAndStart(ctx, health, r.Records.NotifierFiles().Log, args, r.Home) // status says if none runs
	if started && !k.byPrompt && before.Count == rules.MaxFailedStarts && before.KeepFailing(health) {
		text := fmt.Sprintf("tundish: %s keeps failing, so you may miss notifications; run tundish doctor", PartNotifier)
		_ = notifier.Run(ctx, r.Lookup, command, r.Home, text, "") // status says the same
	}
}

// mayRestartWaiter reports whether a background process can start a session's waiter. Most hosts are
// woken only by a child of their own.
func mayRestartWaiter(s *Record) bool {
	agentHost, _ := host.Find(s.Host)
	return agentHost.Sessions.Notify != nil && !s.WakingOff && s.PIDNamespace == process.PIDNamespace()
}

// tendWaiter starts the waiter of a session whose host is woken by notices, with the arguments of the
// last one. If there was none, only a hook of that session can find them.
func (k *Keeper) tendWaiter(ctx context.Context, s *Record) error {
	r, inHook := k.registry, k.self == ""
	last := r.Records.WaiterOf(s)
	health := r.judge(last.Health())
	if k.Program == "" || !health.NeedsStart(inHook) {
		return nil
	}
	args := last.Args
	if old, runs := process.Of(health.PID); args == nil && runs && slices.Contains(old.Args, "wake") { // its file has none
		args = old.Args[1:]
	}
	if args == nil && s.ExpectsWaiter && k.WaiterArgs != nil && inHook {
		args = k.WaiterArgs()
	}
	if args == nil {
		return nil
	}
	return k.startWaiter(ctx, s, health, args)
}

// startWaiter starts a process that waits in place of a hook with some arguments, and ends with the
// session.
func (k *Keeper) startWaiter(ctx context.Context, s *Record, health rules.Health, args []string) error {
	if i := slices.Index(args, "--process"); i >= 0 { // they are those of an earlier waiter
		args = args[:i]
	}
	args = slices.Concat(args, []string{"--process", strconv.Itoa(s.Process), "--session", s.Conversation, "--transcript", s.Trace})
	folder := ""
	if k.self != "" {
		args, folder = append(args, "--key", s.Key), s.Folder
		if _, err := os.Stat(folder); err != nil {
			folder = k.registry.Home
		}
	}
	if _, _, err := k.killStuckAndStart(ctx, health, k.registry.Records.WaiterLog(s), args, folder); err != nil {
		return &domain.Error{Code: domain.IO, Text: "the process that waits for mail cannot be started", Err: err, Remedy: "start the session again"}
	}
	return nil
}

// killStuckAndStart runs tundish in the background, unless its log says that it is too early for another attempt.
// It first kills a stuck process, which may hold locks that the new one needs.
func (k *Keeper) killStuckAndStart(ctx context.Context, health rules.Health, log records.StartLog, args []string, folder string) (before rules.Starts, started bool, err error) {
	stderr, before, err := log.Claim(k.byPrompt)
	if stderr == nil {
		return before, false, err
	}
	defer stderr.Close()
	if health.IsStuck() {
		process.Kill(health.PID)
	}
	return before, true, process.Spawn(context.WithoutCancel(ctx), k.registry.Lookup, append([]string{k.Program}, args...), folder, stderr)
}
