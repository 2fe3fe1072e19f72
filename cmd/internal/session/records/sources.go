package records

import (
	"context"
	"os"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/domain/source"
)

// SourceSchedule returns the stored runs of the sources. It is empty if the file is missing or damaged.
func (r *Store) SourceSchedule() source.Schedule { return parseSchedule(r.read(sourcesFile)) }

// EditSourceSchedule replaces the stored runs with the result of edit, under the store's lock.
func (r *Store) EditSourceSchedule(ctx context.Context, edit func(source.Schedule) source.Schedule) error {
	return r.edit(ctx, sourcesFile, func(text string) string { return scheduleText(edit(parseSchedule(text))) })
}

// OpenSourceLock opens the file that is locked during a run of a source. The run keeps the id of its command there.
func (r *Store) OpenSourceLock(name string) (*os.File, error) {
	_ = os.MkdirAll(r.path(sourceLocksFolder, ""), 0o700) // without it the next step fails
	file, err := os.OpenFile(r.path(sourceLocksFolder, hash(name)), os.O_RDWR|os.O_CREATE, 0o600)
	return file, r.WrapError(err)
}

// The file has a line for each source, with fields between tabs, because every hook reads it and JSON is slow. The
// digest of sources.yml is the last line, so a file that was cut off matches none.

func textsOf(r *source.Runs) []*string { return []*string{&r.Name, &r.To, &r.Digest, &r.Error} }

func numbersOf(r *source.Runs) []*int64 {
	return []*int64{&r.Began, &r.BeganAwake, &r.Due, &r.Listed, &r.NewsRuns, &r.Failures}
}

func scheduleText(schedule source.Schedule) string {
	var b strings.Builder
	for _, runs := range schedule.Runs {
		for _, text := range textsOf(&runs) {
			b.WriteString(strings.Join(strings.Fields(*text), " ") + "\t")
		}
		for _, n := range numbersOf(&runs) {
			b.WriteString(strconv.FormatInt(*n, 10) + "\t")
		}
		b.WriteString(strconv.FormatBool(runs.IsRunning) + "\t" + strconv.Itoa(runs.CutLine) + "\n")
	}
	return b.String() + schedule.FileDigest
}

func parseSchedule(text string) (schedule source.Schedule) {
	lines := strings.Split(text, "\n")
	last := len(lines) - 1
	schedule = source.Schedule{FileDigest: lines[last], Runs: make([]source.Runs, last)}
	for i, line := range lines[:last] {
		runs, fields := &schedule.Runs[i], strings.Split(line, "\t")
		texts, numbers := textsOf(runs), numbersOf(runs)
		if len(fields) <= len(texts)+len(numbers) {
			return source.Schedule{}
		}

		for j, text := range texts {
			*text = fields[j]
		}
		for j, n := range numbers {
			*n = number(fields[len(texts)+j])
		}
		rest := fields[len(texts)+len(numbers):]
		runs.IsRunning = rest[0] == "true"
		if len(rest) > 1 { // a line that 0.13.0 has saved lacks it
			runs.CutLine = int(number(rest[1]))
		}
	}
	return schedule
}
