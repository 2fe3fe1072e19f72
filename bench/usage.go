package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// usage is what processes have used, by the counters in Linux's /proc.
type usage struct {
	milliseconds float64 // of the processor
	wakeUps      float64 // voluntary context switches
	reads, bytes float64
}

func (u usage) plus(other usage, factor float64) usage {
	return usage{
		u.milliseconds + other.milliseconds*factor, u.wakeUps + other.wakeUps*factor,
		u.reads + other.reads*factor, u.bytes + other.bytes*factor,
	}
}

// per returns the usage in one second of some time.
func (u usage) per(duration time.Duration) usage { return usage{}.plus(u, 1/duration.Seconds()) }

// programsOf returns the ids of the processes whose program is in a folder.
func programsOf(folder string) (ids []int) {
	links, _ := filepath.Glob("/proc/[0-9]*/exe") // the pattern is valid
	for _, link := range links {
		if program, _ := os.Readlink(link); filepath.Dir(program) == folder {
			id, _ := strconv.Atoi(filepath.Base(filepath.Dir(link)))
			ids = append(ids, id)
		}
	}
	return ids
}

// usageOf returns what each of those processes has used so far.
func usageOf(folder string) map[int]usage {
	all := map[int]usage{}
	for _, id := range programsOf(folder) {
		process := "/proc/" + strconv.Itoa(id)
		u := usage{reads: counter(process+"/io", "syscr:"), bytes: counter(process+"/io", "rchar:")}
		threads, _ := filepath.Glob(process + "/task/*")
		for _, thread := range threads {
			u.milliseconds += counter(thread+"/schedstat", "") / float64(time.Millisecond)
			u.wakeUps += counter(thread+"/status", "\nvoluntary_ctxt_switches:")
		}
		all[id] = u
	}
	return all
}

// usedSince returns what the processes of a folder that still run have used since usageOf.
func usedSince(folder string, before map[int]usage) (sum usage) {
	for id, now := range usageOf(folder) {
		sum = sum.plus(now, 1).plus(before[id], -1)
	}
	return sum
}

// counter returns the number after a label in a file, or 0 if its process has ended.
func counter(path, label string) float64 {
	text, _ := os.ReadFile(path)
	_, rest, _ := strings.Cut(string(text), label)
	for field := range strings.FieldsSeq(rest) {
		number, _ := strconv.ParseFloat(field, 64)
		return number
	}
	return 0
}

// inotifyInstances counts those of the processes whose program is in a folder.
func inotifyInstances(folder string) (count int) {
	for _, id := range programsOf(folder) {
		links, _ := filepath.Glob("/proc/" + strconv.Itoa(id) + "/fd/*")
		for _, link := range links {
			if target, _ := os.Readlink(link); target == "anon_inode:inotify" {
				count++
			}
		}
	}
	return count
}
