package tundish_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
)

// inotifyInstances returns the kernel's description of each instance, which lists the inodes that it watches.
func inotifyInstances() (all []string) {
	for _, link := range must(filepath.Glob("/proc/self/fd/*")) {
		if target, _ := os.Readlink(link); target == "anon_inode:inotify" {
			info, _ := os.ReadFile("/proc/self/fdinfo/" + filepath.Base(link))
			all = append(all, string(info))
		}
	}
	return all
}

// Rules: LIB-2.11
func TestWorkersWatchAllInboxesAndAppDBsWithOneInotifyInstance(t *testing.T) {
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	var workers sync.WaitGroup
	defer workers.Wait()
	defer stop()
	handled := make(chan struct{}, 3)
	var folders []string
	for range cap(handled) {
		folder := t.TempDir()
		folders = append(folders, folder)
		s := openShop(t, folder)
		workers.Go(func() {
			check(s.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders"}, func(context.Context, tundish.Delivery) error {
				handled <- struct{}{}
				return nil
			}))
		})
	}

	for _, folder := range folders {
		for _, log := range []string{"shop.db-wal", "inbox.db-wal"} {
			inode := must(os.Stat(filepath.Join(folder, log))).Sys().(*syscall.Stat_t).Ino
			for !strings.Contains(strings.Join(inotifyInstances(), ""), fmt.Sprintf(" ino:%x ", inode)) {
				if ctx.Err() != nil {
					t.Fatalf("%s is not watched", log)
				}
				time.Sleep(5 * time.Millisecond)
			}
		}
		openShop(t, folder).commit(order("1")) // as another process would
		select {
		case <-handled:
		case <-ctx.Done():
			t.Fatal("the order was not handled")
		}
	}
	equal(t, "instances", len(inotifyInstances()), 1)
}
