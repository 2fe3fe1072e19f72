package app_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/periodic"
)

const (
	jobsLine = `{"type":"subscription","name":"s","rules":{"queue":"q","select":"since_last_read","consume":"on_ack","share":"one","lease":9,"max_attempts":3,"start":"all"},"bindings":[{"subscriber":"w"}]}`

	soleError = `{"subscription":"s","attempt":1,"at":5,"error":"no","kind":"error","number":1,"round":1}`
	history   = `{"subscription":"s","attempt":1,"at":5,"error":"no","kind":"error","owner":"w","number":1,"round":1,"round_ended":true},` +
		`{"subscription":"s","attempt":1,"at":6,"error":"","kind":"lost","owner":"v","number":4,"round":2},` +
		`{"subscription":"s","attempt":2,"at":7,"error":"later","kind":"postponed","number":5,"round":2}`

	namedJob   = `{"type":"periodic","queue":"reports","key":"nightly","due":2000,"published_at":900,"seen_at":950}`
	unnamedJob = `{"type":"periodic","id":"ffffffffffffffffffffffffffffffff","due":3000,"published_at":0}`
)

// exportWith returns an export of version 4 with the given lines between its header and its end.
func exportWith(lines ...string) string {
	return `{"type":"header","format":"tundish-export","version":4,"last_item":5000}` + "\n" +
		strings.Join(lines, "\n") + fmt.Sprintf("\n"+`{"type":"end","lines":%d}`+"\n", len(lines)+1)
}

// deadLetterLine returns the line of an item that is a dead letter of jobsLine.
func deadLetterLine(id int, failures string) string {
	return fmt.Sprintf(`{"type":"item","id":%d,"queue":"q","payload":1,"leases":[{"subscription":"s","attempts":3,"parked":true}],"failures":[%s]}`, id, failures)
}

func doneJobLine(id int, failures string) string {
	return fmt.Sprintf(`{"type":"item","id":%d,"queue":"q","payload":1,"acks":[{"subscription":"s","owner":"w"}],"failures":[%s]}`, id, failures)
}

func withUnfilteredWorker(subscription string) string {
	return strings.TrimSuffix(subscription, "}") + `,"unfiltered_worker":true}`
}

func imported(t *testing.T, text string) *app.Internal {
	t.Helper()
	in, _ := archived(t, 1000)
	if _, err := in.Import(t.Context(), strings.NewReader(text)); err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return in
}

// Rules: CARE-7.6, CARE-7.8, CARE-8.1
func TestAnExportHasTheLowestVersionThatHoldsIt(t *testing.T) {
	changed := func(from, to string) []string {
		return []string{jobsLine, deadLetterLine(1, strings.Replace(soleError, from, to, 1))}
	}
	amongManyJobs := func(id int) []string { // more than an export reads at once
		lines := []string{jobsLine}
		for i := 1; i <= 1100; i++ {
			lines = append(lines, deadLetterLine(i, soleError))
		}
		lines[id] = doneJobLine(id, history)
		return lines
	}
	unfiltered := withUnfilteredWorker(jobsLine)

	for _, row := range []struct {
		name  string
		lines []string
		queue string
		want  int
	}{
		{name: "no failures", lines: []string{jobsLine, deadLetterLine(1, "")}, want: 3},
		{name: "a sole error", lines: []string{jobsLine, deadLetterLine(1, soleError)}, want: 3},
		{name: "an error of a finished job", lines: []string{jobsLine, doneJobLine(1, soleError), deadLetterLine(2, "")}, want: 4},
		{name: "an error with an owner", lines: changed(`"number"`, `"owner":"w","number"`), want: 4},
		{name: "an error without a text", lines: changed(`"no"`, `""`), want: 4},
		{name: "a second error", lines: changed(`"number":1`, `"number":2`), want: 4},
		{name: "an ended round", lines: changed(`"round":1`, `"round":1,"round_ended":true`), want: 4},
		{name: "a postponement", lines: changed(`"kind":"error"`, `"kind":"postponed"`), want: 4},
		{name: "a history at the start", lines: amongManyJobs(1), want: 4},
		{name: "a history at the end of a batch", lines: amongManyJobs(1000), want: 4},
		{name: "a history at the end", lines: amongManyJobs(1100), want: 4},
		{name: "a history in another queue", lines: []string{jobsLine, doneJobLine(1, history)}, queue: "other", want: 3},
		{name: "a periodic job", lines: []string{namedJob}, want: 4},
		{name: "a periodic job of another queue", lines: []string{namedJob}, queue: "other", want: 3},
		{name: "a worker that still waits for its first job", lines: []string{unfiltered}, want: 4},
		{name: "a worker that has pulled", lines: []string{strings.Replace(unfiltered, `"w"`, `"w","last_pull":1`, 1)}, want: 3},
		{name: "a worker whose subscription has got a filter", lines: []string{strings.Replace(unfiltered, `"q"`, `"q","filter":".key"`, 1)}, want: 3},
	} {
		t.Run(row.name, func(t *testing.T) {
			text := export(t, imported(t, exportWith(row.lines...)), row.queue)
			if header, _, _ := strings.Cut(text, "\n"); !strings.Contains(header, fmt.Sprintf(`"version":%d,`, row.want)) {
				t.Errorf("want version %d, got %s", row.want, header)
			}
			if again := export(t, imported(t, text), row.queue); again != text {
				t.Errorf("it exports to\n%s\nand was\n%s", again, text)
			}
		})
	}
}

// Rules: CARE-7.5, CARE-7.7
func TestVersion4SurvivesAnImportAndAnExport(t *testing.T) {
	idle := withUnfilteredWorker(strings.Replace(jobsLine, `"name":"s"`, `"name":"idle"`, 1))
	text := export(t, imported(t, exportWith(idle, jobsLine, doneJobLine(1, history), unnamedJob, namedJob)), "")
	for _, want := range []string{`"unfiltered_worker":true`, `"failures":[` + history + `]`, namedJob + "\n" + unnamedJob} {
		if !strings.Contains(text, want) {
			t.Errorf("there is no %s in\n%s", want, text)
		}
	}
}

// Rules: CARE-7.7
func TestTheExportOfAQueueHasThePeriodicJobsThatMayBelongToIt(t *testing.T) {
	in := imported(t, exportWith(namedJob, unnamedJob))
	for queue, wantsNamed := range map[string]bool{"reports": true, "other": false} {
		if text := export(t, in, queue); strings.Contains(text, namedJob) != wantsNamed || !strings.Contains(text, unnamedJob) {
			t.Errorf("the export of %s is\n%s", queue, text)
		}
	}
}

// Rules: CARE-7.7
func TestExportNamesThePeriodicStatesThatItCannotRead(t *testing.T) {
	for id, data := range map[string]string{
		periodic.ID("q", "cut"):      `{"due":`,
		periodic.ID("q", "negative"): `{"due":-1}`,
		periodic.ID("q", "renamed"):  `{"queue":"q","key":"other","due":5}`,
		"no-id":                      `{"due":5}`,
	} {
		in := imported(t, exportWith(namedJob))
		change := app.StateChange{Name: periodic.StatePrefix + id, Data: func([]int64) ([]byte, error) { return []byte(data), nil }}
		if _, err := in.CommitState(t.Context(), change); err != nil {
			t.Fatal(err)
		}

		var text strings.Builder
		done, err := in.Export(t.Context(), app.Export{}, &text)
		if err != nil {
			t.Fatal(err)
		}
		if done.Periodic != 1 || len(done.Skipped) != 1 || !strings.Contains(done.Skipped[0], id) {
			t.Errorf("%s: got %+v", data, done)
		}
		imported(t, text.String())
	}
}

// Rules: CARE-8.4
func TestImportCleansTheTextOfAFailure(t *testing.T) {
	in := imported(t, exportWith(jobsLine, deadLetterLine(1, strings.Replace(soleError, `"no"`, `"n\u202eo`+strings.Repeat("x", 5000)+`"`, 1))))
	item, err := in.Item(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	isClean := func(f inbox.Failure) bool { return strings.HasPrefix(f.Error, "nox") && len(f.Error) <= 1024 }
	if !slices.ContainsFunc(item.Failures, isClean) {
		t.Errorf("got %+v", item.Failures)
	}
}

// Rules: CARE-8.2, CARE-8.4
func TestImportRefusesDamagedHistoriesAndPeriodicJobs(t *testing.T) {
	whole := exportWith(jobsLine, doneJobLine(1, history), namedJob, unnamedJob)
	damaged := func(from, to string) string { return strings.Replace(whole, from, to, 1) }
	asVersion3 := func(lines ...string) string {
		return strings.Replace(exportWith(lines...), `"version":4`, `"version":3`, 1)
	}
	const nameOrID = "a periodic job needs either a queue and a key, or an id"

	for _, row := range []struct{ text, want string }{
		{damaged(`"failures":[{"subscription":"s"`, `"failures":[{"subscription":"t"`), `line 3: a failure belongs to the unknown subscription "t"`},
		{damaged(`"lost"`, `"gone"`), `line 3: a failure has the kind "gone", which is not one of ["error" "postponed" "lost"]`},
		{damaged(`"number":1,`, ``), "line 3: the number 0 of a failure is out of range"},
		{damaged(`"number":5`, `"number":9223372036854775807`), "line 3: the number 9223372036854775807 of a failure is out of range"},
		{damaged(`"round":1,`, ``), "line 3: the round 0 of a failure is out of range"},
		{damaged(`"attempt":2`, `"attempt":-2`), "line 3: the attempt -2 of a failure is out of range"},
		{damaged(`"owner":"v"`, `"owner":"v v"`), `"v v"`},
		{damaged(`"number":5`, `"number":4`), "line 3: in the subscription s, failure 4 comes after failure 4"},
		{damaged(`"number":5,"round":2`, `"number":5,"round":1`), "line 3: in the subscription s, round 1 comes after round 2"},
		{damaged(`,"round_ended":true`, ``), "line 3: in the subscription s, round 2 begins although round 1 has not ended"},
		{damaged(`"number":4,"round":2`, `"number":4,"round":1`), "line 3: in the subscription s, the failures of round 1 disagree"},
		{damaged(`"kind":"lost"`, `"kind":"lost","color":1`), `line 3: json: unknown field "color"`},
		{damaged(`"key":"nightly",`, ``), "line 4: " + nameOrID},
		{damaged(`"queue":"reports",`, ``), "line 4: " + nameOrID},
		{damaged(`"id":"ff`, `"id":"`), "line 5: " + nameOrID},
		{damaged(`"id":"ff`, `"queue":"q","key":"k","id":"ff`), "line 5: " + nameOrID},
		{damaged(`"due":2000`, `"due":-1`), "line 4: a time of the periodic job is out of range"},
		{damaged(`"seen_at":950`, `"seen_at":950,"color":1`), `line 4: json: unknown field "color"`},
		{damaged(unnamedJob, namedJob), `line 5: the periodic job "nightly" is there twice`},
		{damaged(strings.Repeat("f", 32), periodic.ID("reports", "nightly")), "is there twice"},
		{asVersion3(namedJob), "line 2: an export of version 3 has no periodic jobs"},
		{asVersion3(withUnfilteredWorker(jobsLine)), "line 2: an export of version 3 has no unfiltered workers"},
		{exportWith(strings.TrimSuffix(jobsLine, "}") + `,"worker":true}`), "line 2: an export of version 4 does not record workers"},
		{asVersion3(jobsLine, deadLetterLine(1, soleError)), "line 3: an export of version 3 has no histories of jobs"},
	} {
		in, _ := archived(t, 1000)
		_, err := in.Import(t.Context(), strings.NewReader(row.text))
		if domain.CodeOf(err) != domain.Payload || !strings.Contains(err.Error(), row.want) {
			t.Errorf("want %s, got %v", row.want, err)
		}
		if left := export(t, in, ""); strings.Count(left, "\n") != 2 {
			t.Errorf("after %v, the inbox has\n%s", err, left)
		}
	}
}
