package config

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-16.6
func TestOutboxSectionIsLoaded(t *testing.T) {
	got, err := load(t, `format: 1
outbox:
  max_attempts: 1
  cap: 2
  dedupe_ttl: 3s
  delivery_timeout: 4s
  retry_backoff: 5s
  max_backoff: 6s
  verify_delay: 7s
  verify_backoff: 8s
  max_verify_backoff: 9s
  max_verify_attempts: 10
  max_transient_failures: 11
  parked_sweep_interval: 12s
  lease_ttl: 13s
  verify_timeout: 14s
  probe_timeout: 15s
  bookkeeping_timeout: 16s
  tick: 17ms
  workers: 18
  drain: 19s
  routes:
    - {workspace: 'a*', deliver: 'exec:x y', verify: 'exec:v', ledger: 'exec:l', idempotent: true, order: strict}
    - {deliver: 'http://h/?a=b', idempotent: false, order: due, workspace: , verify: ~}
`)
	if err != nil {
		t.Fatal(err)
	}
	const s = time.Second
	want := Outbox{
		Config: outbox.Config{
			MaxAttempts: 1, Cap: 2, DedupeTTL: 3 * s, DeliveryTimeout: 4 * s, RetryBackoff: 5 * s, MaxBackoff: 6 * s, VerifyDelay: 7 * s,
			VerifyBackoff: 8 * s, MaxVerifyBackoff: 9 * s, MaxVerifyAttempts: 10, MaxTransientFailures: 11, ParkedSweepInterval: 12 * s,
			LeaseTTL: 13 * s, VerifyTimeout: 14 * s, ProbeTimeout: 15 * s, BookkeepingTimeout: 16 * s, Tick: 17 * time.Millisecond, Workers: 18,
		},
		Drain: 19 * s,
		Routes: []Route{
			{Workspace: "a*", Deliver: "exec:x y", Verify: "exec:v", Ledger: "exec:l", Idempotent: true, Order: "strict"},
			{Deliver: "http://h/?a=b", Order: "due"},
		},
	}
	if diff := cmp.Diff(want, got.Outbox, cmpopts.IgnoreUnexported(Outbox{}, Route{})); diff != "" {
		t.Error(diff)
	}
	for key, line := range map[string]int{"max_attempts": 3, "drain": 21, "none": 2} {
		refused(t, got.Outbox.Wrong(key, "reason"), line, "outbox."+key, "reason")
	}
	refused(t, got.Outbox.Routes[0].Wrong("ledger", "reason"), 23, "outbox.routes[0].ledger", "reason")
	refused(t, got.Outbox.Routes[1].Wrong("verify", "reason"), 24, "outbox.routes[1].verify", "reason")
	got, err = load(t, "format: 1\noutbox: {cap: , tick: ~, routes: }\n")
	if diff := cmp.Diff(Outbox{}, got.Outbox, cmpopts.IgnoreUnexported(Outbox{}, Route{})); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

// OUT-16: an error names line and key.
// Rules: OUT-16.6
func TestOutboxErrorNamesLineAndKey(t *testing.T) {
	for name, test := range map[string]struct {
		text string // below outbox:
		line int
		key  string
		says string
	}{
		"a list":              {"[cap]", 2, "", "a list"},
		"unknown key":         {"\n  caps: 5", 3, ".caps", "known here are max_attempts, cap,"},
		"key twice":           {"\n  cap: 5\n  cap: 5", 4, ".cap", "line 3"},
		"count zero":          {"{cap: 0}", 2, ".cap", "below 1"},
		"count as text":       {"{cap: '5'}", 2, ".cap", `"5"`},
		"count as a fraction": {"{workers: 1.5}", 2, ".workers", "1.5"},
		"count too large":     {"{workers: 30000000000000000000}", 2, ".workers", "30000000000000000000"},
		"count as a list":     {"{workers: [1]}", 2, ".workers", "a list"},
		"duration of words":   {"\n  tick: a second", 3, ".tick", "a second"},
		"duration as a list":  {"\n  tick: [1]", 3, ".tick", "a list"},
		"alias":               {"{cap: &c 5, workers: *c}", 2, ".workers", "*c"},
		"routes as a mapping": {"\n  routes: {deliver: x}", 3, ".routes", "a mapping"},
		"a route as text":     {"\n  routes:\n    - exec:x", 4, ".routes[0]", `"exec:x"`},
		"an alias as a route": {"\n  routes:\n    - &r {deliver: x}\n    - *r", 5, ".routes[1]", "*r"},
		"no receiver":         {"\n  routes:\n    - {deliver: x}\n    - {workspace: a}", 5, ".routes[1].deliver", "missing"},
		"unknown route key":   {"\n  routes:\n    - {to: x}", 4, ".routes[0].to", "known here are workspace, deliver"},
		"empty receiver":      {"\n  routes: [{deliver: ''}]", 3, ".routes[0].deliver", "empty"},
		"receiver as a list":  {"\n  routes: [{deliver: [x]}]", 3, ".routes[0].deliver", "a list"},
		"empty pattern":       {"\n  routes: [{deliver: x, workspace: ''}]", 3, ".routes[0].workspace", "empty"},
		"verifier as a list":  {"\n  routes: [{deliver: x, verify: []}]", 3, ".routes[0].verify", "a list"},
		"ledger as a list":    {"\n  routes: [{deliver: x, ledger: []}]", 3, ".routes[0].ledger", "a list"},
		"idempotent as text":  {"\n  routes: [{deliver: x, idempotent: 'true'}]", 3, ".routes[0].idempotent", "not true or false"},
		"idempotent yes":      {"\n  routes: [{deliver: x, idempotent: yes}]", 3, ".routes[0].idempotent", "not true or false"},
		"another order":       {"\n  routes: [{deliver: x, order: fifo}]", 3, ".routes[0].order", "due, strict or turns"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := load(t, "format: 1\noutbox: "+test.text+"\n")
			refused(t, err, test.line, "outbox"+test.key, test.says)
		})
	}
}

// OUT-16: an error of the domain about a field names the line and the key of it. The
// inbox works all the same.
// Rules: OUT-16.6
func TestInvalidOutboxSettingLeavesTheInboxUsable(t *testing.T) {
	for text, test := range map[string]struct {
		key, says string
	}{
		"lease_ttl: 1s":   {"lease_ttl", "is 1s and must be at least 2s"},
		"max_backoff: 5s": {"max_backoff", "is 5s and is below retry_backoff, 10s"},
		"workers: 257":    {"workers", "is 257 and must be at most 256"},
		"routes: [{workspace: 'a[', deliver: x}]": {"routes[0].workspace", `the pattern "a[" is malformed`},
	} {
		got, err := load(t, "format: 1\noutbox:\n  cap: 3\n  "+text+"\n")
		if err != nil {
			t.Fatal(err)
		}
		refused(t, got.Outbox.Check(), 4, "outbox."+test.key, test.says)
	}
}
