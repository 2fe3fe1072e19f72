package setup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// Rules: SES-1.8
func TestAYesToWakingKeepsTheFlagsOfHostsThatWakeAlready(t *testing.T) {
	m := newMachine(t)
	m.install(t, Request{Host: "claude-code", Wake: on, WakeEvery: "10m"})
	m.install(t, Request{Host: "pi"})

	request := m.request(Request{})
	request.TurnOn(Questions{}, Waking)
	plan, err := NewPlan(t.Context(), m.deps, request)
	if err != nil {
		t.Fatal(err)
	}
	const want = ".gemini/settings.json .pi/agent/extensions/tundish-wake.js"
	if files, _ := m.describe(plan); files != want {
		t.Errorf("it changes %q, want %q", files, want)
	}
}

// brokenConfiguration is a database whose configuration cannot be used.
type brokenConfiguration struct{ unopenedDatabase }

var errBrokenConfiguration = errors.New("the format is missing")

func (brokenConfiguration) Configuration() (config.Config, string, error) {
	return config.Config{}, "", errBrokenConfiguration
}

// Rules: SES-1.2
func TestABrokenConfigurationIsReportedBeforeTheQuestion(t *testing.T) {
	m := newMachine(t)
	m.deps.Database = brokenConfiguration{}
	if _, err := OpenQuestions(t.Context(), m.deps, m.request(Request{})); !errors.Is(err, errBrokenConfiguration) {
		t.Errorf("the error is %v", err)
	}
}

// rejectedNotify is a database whose configuration becomes invalid if the key notify is appended.
type rejectedNotify struct{ unopenedDatabase }

func (d rejectedNotify) UserFile() (string, error) { return filepath.Join(d.home, "config.yml"), nil }

func (rejectedNotify) NotifySettings() (config.Notify, error) {
	return config.Notify{}, errors.New("this is not YAML")
}

// Rules: SES-1.10
func TestNotificationsThatCannotBeTurnedOnBecomeAStep(t *testing.T) {
	m := newMachine(t)
	m.env["DISPLAY"] = ":0"
	m.deps.Database = rejectedNotify{unopenedDatabase{home: m.home}}
	path, text := filepath.Join(m.home, "config.yml"), "{format: 1}\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	var report Report
	(&Plan{deps: m.deps}).turnOnNotifications(&report)
	if len(report.ToDo) != 1 || !strings.Contains(report.ToDo[0], "this is not YAML") || report.NotifyFile != "" {
		t.Errorf("the report is %+v", report)
	}
	if after, _ := os.ReadFile(path); string(after) != text {
		t.Errorf("the configuration became %q", after)
	}
}

// Rules: SES-1.11
func TestTheTrialPrefersAHostThatCanBeStarted(t *testing.T) {
	m := newMachine(t)
	t.Setenv("PATH", m.home)
	outcome := func(name, start string, wakes bool) *Outcome {
		h, _ := settings.Find(name)
		h.Start = start
		return &Outcome{HostPlan: &HostPlan{Host: h}, After: settings.Report{Wakes: wakes}}
	}
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	onlyAFolder, runnable := outcome("claude-code", "claude", true), outcome("gemini", program, false)
	if runnable.trialEffort() >= onlyAFolder.trialEffort() {
		t.Error("a host without a program on the PATH ranks first")
	}
}

// Rules: SES-1.2
func TestPlainInitOffersToRenewOnlyOutdatedInstructions(t *testing.T) {
	m := newMachine(t)
	m.install(t, Request{Instructions: on})
	offersRenewal := func() bool {
		q, err := OpenQuestions(t.Context(), m.deps, m.request(Request{}))
		if err != nil {
			t.Fatal(err)
		}
		return slices.Contains(q.Open, NewInstructions)
	}
	if offersRenewal() {
		t.Error("it offers to renew current instructions")
	}

	m.deps.Person = "somebody-else" // the text names the user
	if !offersRenewal() {
		t.Error("it does not offer to renew outdated instructions")
	}

	var yes Request
	yes.TurnOn(Questions{}, NewInstructions)
	if m.install(t, yes); offersRenewal() {
		t.Error("a yes has not renewed them")
	}
}

// Rules: SETUP-4.8
func TestPlainInitOffersThePermissionsThatAFailedRunHasOnlyRecorded(t *testing.T) {
	m := newMachine(t)
	request := m.request(Request{Host: "claude-code", Allow: on})
	applyPlan := func(wanted func(*settings.Change) bool) (isOffered bool) {
		plan, err := NewPlan(t.Context(), m.deps, request)
		if err != nil {
			t.Fatal(err)
		}
		for _, change := range plan.Changes() {
			if wanted(change) {
				err = errors.Join(err, change.Apply())
			}
		}
		q, openErr := OpenQuestions(t.Context(), m.deps, m.request(Request{Host: "claude-code"}))
		if err := errors.Join(err, openErr); err != nil {
			t.Fatal(err)
		}
		return slices.Contains(q.Open, Permissions)
	}

	if !applyPlan(func(c *settings.Change) bool { return c.IsRecord }) {
		t.Error("it does not offer the missing permissions")
	}
	if applyPlan(func(*settings.Change) bool { return true }) {
		t.Error("it offers permissions that are there")
	}
}
