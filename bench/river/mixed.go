package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
)

// These are the traits of the mixed service in bench/replica.
const (
	mixedQueues, mixedPublishers                       = 5, 4
	delayedEvery, largeEvery, repeatedEvery, deadEvery = 10, 50, 50, 100
)

// mixQueues replaces the default queue by several with its settings, and adds three periodic jobs.
func mixQueues(config *river.Config) {
	for i := range mixedQueues {
		config.Queues[fmt.Sprint("jobs", i)] = config.Queues[river.QueueDefault]
	}
	delete(config.Queues, river.QueueDefault)
	for i := range 3 {
		report := func() (river.JobArgs, *river.InsertOpts) {
			return event{}, &river.InsertOpts{Queue: fmt.Sprint("jobs", i)}
		}
		config.PeriodicJobs = append(config.PeriodicJobs, river.NewPeriodicJob(river.PeriodicInterval(time.Second), report, nil))
	}
}

func workMixed(_ context.Context, job *river.Job[event]) error {
	if isPeriodic := job.Args.Number == 0; isPeriodic {
		return nil
	}
	time.Sleep(5*time.Millisecond + rand.N(45*time.Millisecond)) // the job's work
	printEvent("handled", job.Args.Number)
	if job.Args.Number%deadEvery == 0 {
		return river.JobCancel(errors.New("it cannot succeed"))
	}
	return nil
}

// mixedJob returns a job that is unique by its number, and whether it is to be inserted twice.
func mixedJob(number int) (job event, options *river.InsertOpts, isRepeated bool) {
	job = numbered(number)
	options = &river.InsertOpts{Queue: fmt.Sprint("jobs", rand.N(mixedQueues)), UniqueOpts: river.UniqueOpts{ByArgs: true}}
	if rand.N(delayedEvery) == 0 {
		options.ScheduledAt = time.Now().Add(time.Second)
	}
	if rand.N(largeEvery) == 0 {
		job.Text += strings.Repeat("x", 64<<10)
	}
	return job, options, rand.N(repeatedEvery) == 0 && number%deadEvery != 0 // a cancelled job is not unique
}

// scrape counts the jobs that are not finished, once a second.
func scrape(ctx context.Context, pool *pgxpool.Pool) {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		_, _ = pool.Exec(ctx, "SELECT queue, state, count(*), min(scheduled_at) FROM river_job WHERE state IN ('available', 'scheduled', 'running') GROUP BY 1, 2")
	}
}
