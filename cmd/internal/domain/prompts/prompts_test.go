package prompts

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

const testID = "ob_01a2d1a0-f067-7481-b62d-7eba71224be8"

var now = time.Unix(1_000_000, 0)

func ago(seconds int) time.Time { return now.Add(-time.Duration(seconds) * time.Second) }

// scene is a new prompt, with a route and a running worker, until changes are applied.
type scene struct {
	Facts
	e       outbox.Entry
	earlier []outbox.Entry
	route   Route
}

type change func(*scene)

func stage(changes ...change) (*Survey, outbox.Entry) {
	c := &scene{
		Facts: Facts{
			Now: now, WorkerAt: now, Config: outbox.DefaultConfig(), HasRoutes: true,
			Leases: map[outbox.Lane]outbox.Lease{}, Holds: map[string]outbox.Hold{},
		},
		e:     outbox.Entry{ID: testID, WorkspaceID: "w", SessionID: "s", Status: outbox.StatusPending, AcceptedAt: now},
		route: Route{Exists: true},
	}
	c.RouteOf = func(string) Route { return c.route }
	for _, apply := range changes {
		apply(c)
	}
	s := NewSurvey(c.Facts)
	for _, e := range append(c.earlier, c.e) {
		s.Add(e)
	}
	return s, c.e
}

func status(name string) change { return func(c *scene) { c.e.Status = name } }
func aged(seconds int) change   { return func(c *scene) { c.e.AcceptedAt = ago(seconds) } }
func seen(seconds int) change   { return func(c *scene) { c.WorkerAt = ago(seconds) } }
func unavailable(n int) change  { return func(c *scene) { c.e.TransientFails, c.e.AttemptNo = n, 1 } }
func inconclusive(n int) change { return func(c *scene) { c.e.VerifyAttempts = n } }
func held(reason string) change { return func(c *scene) { c.Holds["w"] = outbox.Hold{Reason: reason} } }
func unknown(c *scene)          { c.e.Unknown = true }
func noVerifier(c *scene)       { c.e.Reason = outbox.ReasonNoVerifier }
func unrouted(c *scene)         { c.route.Exists = false }
func unconfigured(c *scene)     { c.route.Exists, c.HasRoutes = false, false }
func strict(c *scene)           { c.route.IsStrict = true }
func sending(c *scene) {
	c.e.Status, c.e.SendToken, c.e.LastAttemptAt = outbox.StatusDelivering, "t", c.e.AcceptedAt
}

func neverSeen(c *scene) { c.WorkerAt = time.Time{} }

func exited(seconds int) change {
	return func(c *scene) { c.WorkerAt, c.ExitedAt = time.Time{}, ago(seconds) }
}

// leased gives a session a lease for a prompt, which was last renewed some seconds ago.
func leased(session, id string, seconds int) change {
	return func(c *scene) {
		c.Leases[outbox.Lane{Workspace: "w", Session: session}] = outbox.Lease{EntryID: id, Until: ago(seconds - 60), Length: time.Minute}
	}
}

func delivered(workspace string, seconds int) change {
	return func(c *scene) { c.DeliveredAt = map[string]time.Time{workspace: ago(seconds)} }
}

func behind(e outbox.Entry) change {
	e.ID, e.WorkspaceID, e.SessionID = "first", "w", cmp.Or(e.SessionID, "s")
	return func(c *scene) { c.earlier = append(c.earlier, e) }
}

func commandsOf(d Diagnosis) string {
	var lines []string
	for _, s := range d.Steps {
		if s.Command != nil {
			lines = append(lines, strings.Join(s.Command[1:], " "))
		}
	}
	return strings.Join(lines, "; ")
}

// Rules: OUT-22.1, OUT-22.2, SEE-1.11
func TestEachSituationHasItsTroubleAndCommand(t *testing.T) {
	type with = []change
	inError, verifying := status(outbox.StatusError), status(outbox.StatusVerifying)
	failed, restored := outbox.Entry{Status: outbox.StatusError, AttemptNo: 1}, outbox.Entry{SessionID: "other", Status: outbox.StatusPending, Unknown: true}
	const decide = "dismiss 71224be8; retry 71224be8 --resend"
	for name, want := range map[string]struct {
		changes  with
		state    State
		urgency  Urgency
		commands string
	}{
		"new":                      {nil, Queued, Fine, ""},
		"delivered":                {with{status(outbox.StatusDelivered), held("")}, Delivered, Fine, ""},
		"dismissed":                {with{status(outbox.StatusDismissed), held("")}, Dismissed, Fine, ""},
		"long turn":                {with{aged(9000), seen(9000), sending, leased("s", testID, 19)}, Sending, Fine, ""},
		"long turn after outage":   {with{unavailable(9), sending, leased("s", testID, 0)}, Sending, Fine, ""},
		"behind a long turn":       {with{aged(9000), leased("s", "first", 0)}, Queued, Fine, ""},
		"backlog":                  {with{aged(9000), leased("other", "first", 0)}, Queued, Fine, ""},
		"still being processed":    {with{status(outbox.StatusDelivering)}, Sending, Fine, ""},
		"restart":                  {with{seen(121)}, Queued, Fine, ""},
		"restart after long turn":  {with{aged(9000), delivered("w", 599)}, Queued, Fine, ""},
		"left after a long turn":   {with{aged(9000), delivered("w", 600)}, Overdue, Stuck, "run"},
		"only others are served":   {with{aged(9000), delivered("other", 0)}, Overdue, Stuck, "run"},
		"worker's clock is ahead":  {with{aged(9000), delivered("w", -5)}, Queued, Fine, ""},
		"worker's clock was wrong": {with{aged(9000), delivered("w", -600)}, Overdue, Stuck, "run"},
		"between runs of cron":     {with{aged(9000), seen(9000), delivered("w", 60)}, NoWorker, Passing, "run"},
		"served without a route":   {with{unrouted, aged(9000), delivered("w", 0)}, Queued, Fine, ""},
		"outage beside deliveries": {with{unavailable(5), delivered("w", 0)}, Retrying, Stuck, ""},
		"stopped worker":           {with{seen(122), aged(599)}, NoWorker, Passing, "run"},
		"forgotten worker":         {with{seen(122), aged(600)}, NoWorker, Stuck, "run"},
		"unknown receiver":         {with{neverSeen, unconfigured}, NoWorker, Passing, "run --deliver RECEIVER"},
		"routes in code":           {with{aged(599), unconfigured}, Queued, Fine, ""},
		"not taken":                {with{aged(600)}, Overdue, Stuck, "run"},
		"no route, new":            {with{unrouted, aged(4)}, Queued, Fine, ""},
		"no route":                 {with{unrouted, aged(5)}, NoRoute, Passing, "run"},
		"no route for long":        {with{unrouted, aged(600)}, NoRoute, Stuck, "run"},
		"a worker's own route":     {with{unrouted, aged(5), behind(failed)}, Queued, Fine, ""},
		"strict":                   {with{aged(600), seen(600), strict, behind(failed)}, Queued, Fine, ""},
		"perhaps strict":           {with{aged(600), behind(failed)}, Queued, Fine, ""},
		"behind, without worker":   {with{aged(600), seen(600), behind(failed)}, NoWorker, Stuck, "run"},
		"behind an overdue one":    {with{aged(600), behind(outbox.Entry{Status: outbox.StatusPending})}, Overdue, Stuck, "run"},
		"short outage":             {with{unavailable(4)}, Retrying, Passing, ""},
		"outage":                   {with{unavailable(5)}, Retrying, Stuck, ""},
		"outage without worker":    {with{unavailable(5), seen(600)}, Retrying, Stuck, "run"},
		"retry that nobody makes":  {with{unavailable(1), seen(600), aged(600)}, NoWorker, Stuck, "run"},
		"verifying":                {with{verifying, unknown}, Verifying, Fine, ""},
		"inconclusive":             {with{verifying, unknown, inconclusive(9)}, Unconfirmed, Passing, ""},
		"often inconclusive":       {with{verifying, unknown, inconclusive(10)}, Unconfirmed, Stuck, ""},
		"failed":                   {with{inError, held("")}, Failed, Stuck, "retry 71224be8; dismiss 71224be8"},
		"no verifier":              {with{inError, unknown, noVerifier}, MayHaveArrived, Stuck, decide},
		"unverifiable":             {with{inError, unknown}, MayHaveArrived, Stuck, decide + "; retry 71224be8"},
		"just killed":              {with{sending, seen(79), leased("s", testID, 79)}, WorkerLost, Passing, "run"},
		"killed":                   {with{sending, seen(60), leased("s", testID, 80)}, WorkerLost, Stuck, "run"},
		"killed and restarted":     {with{sending, leased("s", testID, 659)}, WorkerLost, Passing, "run"},
		"never taken over":         {with{sending, leased("s", testID, 660)}, WorkerLost, Stuck, "run"},
		"send without a lease":     {with{sending}, WorkerLost, Passing, "run"},
		"old send without a lease": {with{aged(600), sending}, WorkerLost, Stuck, "run"},
		"parked":                   {with{held("moving"), aged(9000)}, Parked, Notable, "unpark w"},
		"parked while verifying":   {with{held(""), verifying, unknown}, Parked, Notable, "unpark w"},
		"restored":                 {with{held(""), unknown}, ParkedInDoubt, Notable, "list w; unpark w"},
		"beside a restored one":    {with{held(""), behind(restored)}, Parked, Notable, "list w; unpark w"},
		"failover":                 {with{held(outbox.ReasonFailover)}, ParkedInDoubt, Stuck, "list w; unpark w"},
		"damaged":                  {with{status(outbox.StatusUnreadable)}, Unreadable, Stuck, "dismiss " + testID},
	} {
		s, e := stage(want.changes...)
		if got := s.Diagnose(e); got.State != want.state || got.Urgency != want.urgency || commandsOf(got) != want.commands {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// The state machine says which advice would send a doubtful prompt again.
// Rules: OUT-22.3
func TestAdviceThatCanSendASecondCopySaysSo(t *testing.T) {
	policy, random, risky := outbox.Policy{Config: outbox.DefaultConfig()}, rand.New(rand.NewPCG(1, 2)), 0
	park := func(c *scene) { c.e, _, _ = policy.Next(c.e, outbox.Parked{}, now) }
	pool := []change{status(outbox.StatusError), status(outbox.StatusVerifying), park, held(""), noVerifier, aged(900), seen(900), unrouted, unavailable(5)}
	for range 2000 {
		changes := []change{unknown}
		for range 3 {
			changes = append(changes, pool[random.IntN(len(pool))])
		}
		s, e := stage(changes...)
		d := s.Diagnose(e)
		if (d.Trouble() != "") != (len(d.Steps) > 0) {
			t.Fatalf("%+v gets %+v", e, d)
		}
		for _, step := range d.Steps {
			var event outbox.Event = outbox.Unparked{}
			if slices.Contains(step.Command, "retry") {
				event = outbox.Retried{Resend: slices.Contains(step.Command, "--resend")}
			} else if !slices.Contains(step.Command, "unpark") {
				continue
			}
			next, _, err := policy.Next(e, event, now)
			if errors.Is(err, outbox.NeedsConfirmation) {
				t.Fatalf("%v is refused for %+v", step, e)
			}
			if _, action := policy.Choose([]outbox.Entry{next}, outbox.OrderDue, now); action == outbox.StartSend {
				risky++
				if !strings.Contains(step.Text, "twice") || !strings.Contains(s.Explain(e), "twice") {
					t.Fatalf("%v does not warn for %+v", step, e)
				}
			}
		}
	}
	if risky == 0 {
		t.Error("no advice led to a send")
	}
}

// Rules: OUT-22.5
func TestCommonTroubleHidesNoOther(t *testing.T) {
	s, _ := stage(func(c *scene) { c.Holds["idle"] = outbox.Hold{} })
	for i := range 250 {
		s.Add(outbox.Entry{Seq: int64(i), WorkspaceID: fmt.Sprint("w", i%10), SessionID: "s", Status: outbox.StatusError})
	}
	picked := func() (text string) {
		for _, g := range Pick(s.Groups(), 4) {
			text += fmt.Sprintf("%s %s %d; ", g.Example.WorkspaceID, g.State, g.Count)
		}
		return text
	}
	if got := picked(); got != "w8 failed 25; w9 failed 25; w0 session full 1; idle parked 0; " {
		t.Error(got)
	}
	s.Add(outbox.Entry{WorkspaceID: "w0", SessionID: "s", Status: outbox.StatusError})
	if got := picked(); strings.Contains(got, "full") {
		t.Errorf("the default cap is evidently not in force, but: %s", got)
	}
}

// Rules: OUT-22.5
func TestOnlySeveralFailedPromptsAreRetriedTogether(t *testing.T) {
	s, _ := stage()
	for _, want := range []string{"retry 71224be8; dismiss 71224be8", "retry --all -- -1; list -- -1"} {
		s.Add(outbox.Entry{ID: testID, WorkspaceID: "-1", Status: outbox.StatusError, AcceptedAt: now})
		if got := commandsOf(s.Groups()[0].Diagnosis); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFormsOfIDs(t *testing.T) {
	for word, want := range map[string][2]bool{
		testID: {true, false}, "71224be8": {false, true}, "b62d-7eba71224be8": {false, true},
		testID + ";": {}, testID[:20]: {}, "1224be8": {}, "7122x4be8": {}, "": {},
	} {
		if got := [2]bool{IsWholeID(word), IsShortID(word)}; got != want {
			t.Errorf("%q: whole and short are %v", word, got)
		}
	}
}

// Rules: OUT-22.12
func TestWorkerIsOnTimeUntilItMissesAHeartbeat(t *testing.T) {
	for name, row := range map[string]struct {
		changes []change
		want    bool
	}{
		"its next heartbeat is due now":  {[]change{seen(61)}, true},
		"it has missed one":              {[]change{seen(62)}, false},
		"it has missed one, but is busy": {[]change{seen(62), longLease}, true},
	} {
		if survey, _ := stage(row.changes...); survey.IsWorkerOnTime() != row.want {
			t.Errorf("%s: want %t", name, row.want)
		}
	}
}

// longLease gives another session a live lease that was last renewed five minutes ago.
func longLease(c *scene) {
	c.Leases[outbox.Lane{Workspace: "w", Session: "other"}] = outbox.Lease{Until: ago(-300), Length: 10 * time.Minute}
}

// Rules: OUT-22.1
func TestAdviceAssumesNoVerifier(t *testing.T) {
	survey, e := stage(status(outbox.StatusVerifying), unknown, inconclusive(1))
	if text := survey.Diagnose(e).Steps[0].Text; !strings.Contains(text, "its verifier if it has one") {
		t.Errorf("the advice is %q", text)
	}
}
