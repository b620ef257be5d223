// Package lockload is the common load of etcdlock and windlasslock: clients lock and unlock in loops.
// It checks that no two clients hold a lock at once, and prints a line of JSON for each turn. Each
// program implements Client for its own locks. The exit status of
// a failed run is in failures.go.
package lockload

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// If a client waits longer for a lock or an unlock, the run fails.
const OperationTimeout = 60 * time.Second

// Time to live of a session without calls. The clients call much more often, so renewals don't
// influence the results.
const SessionTTL = 60 * time.Second

// Settings contains the values of the flags.
type Settings struct {
	// Addresses of all servers.
	Endpoints []string
	// Number of clients, at least 1. Each has its own session.
	Clients int
	// Number of connections that the clients share. Invariant: 1 <= Connections <= Clients.
	Connections int
	// All clients use the same lock. Otherwise, each has its own.
	Shared bool
	// Each Lock opens a session, and Unlock closes it.
	SessionPerLock bool
	// Prefix of the locks' keys. No earlier run has used it.
	Prefix string
}

// Key returns the key of the lock that a client uses. Clients are counted from 0.
func (settings Settings) Key(client int) string {
	if settings.Shared {
		return settings.Prefix + "/shared"
	}
	return fmt.Sprintf("%s/%d", settings.Prefix, client)
}

// Client takes and releases one lock. It is only used by one goroutine.
type Client interface {
	Lock(ctx context.Context) error
	Unlock(ctx context.Context) error
}

// Opened contains the clients and connections that a program opened for a run.
type Opened struct {
	// As many as Settings.Clients.
	Clients []Client
	// Closes the sessions and the connections. Otherwise, expiring sessions would slow down later runs.
	Close func() error
}

// Main parses the flags, opens the clients, and runs a turn for each line of input. Programs
// define their own flags before they call it. It fails if two clients held a lock at once. If the
// only problem was a change of leader, the exit status is unavailableStatus.
func Main(open func(Settings) (*Opened, error)) {
	if err := run(open); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exitStatus(err))
	}
}

func run(open func(Settings) (*Opened, error)) error {
	settings, err := parseSettings()
	if err != nil {
		return err
	}
	opened, err := open(settings)
	for err == nil {
		var turnMs int
		if _, end := fmt.Scan(&turnMs); end != nil {
			return opened.Close()
		}
		err = measure(opened.Clients, settings.Shared, time.Duration(turnMs)*time.Millisecond)
	}
	return err
}

func parseSettings() (Settings, error) {
	endpoints := flag.String("endpoints", "", "addresses of the servers, separated by commas")
	clients := flag.Int("clients", 1, "number of clients, each with its own session")
	connections := flag.Int("connections", 1, "number of connections that they share")
	mode := flag.String("mode", "own", "own: one lock per client; shared: one lock for all; session: like own, with a session per lock")
	prefix := flag.String("prefix", "bench", "prefix of the locks' keys")
	flag.Parse()
	if *mode != "own" && *mode != "shared" && *mode != "session" {
		return Settings{}, fmt.Errorf("-mode must be own, shared or session, not %q", *mode)
	}
	if *endpoints == "" {
		return Settings{}, errors.New("-endpoints is missing")
	}
	if *connections < 1 || *connections > *clients {
		return Settings{}, errors.New("-connections must be from 1 to -clients")
	}
	return Settings{
		Endpoints: strings.Split(*endpoints, ","), Clients: *clients, Connections: *connections,
		Shared: *mode == "shared", SessionPerLock: *mode == "session", Prefix: *prefix,
	}, nil
}

// Runs one turn, and prints its figures: see PrintedFigures in src/parts/lock-side.ts.
func measure(clients []Client, shared bool, duration time.Duration) error {
	holders := make([]atomic.Int32, len(clients))
	timesUs := make([][]int64, len(clients))
	endsUs := make([][]int64, len(clients))
	failures := make([]error, len(clients))
	started := time.Now()
	var group sync.WaitGroup
	for index, client := range clients {
		lock := &holders[index]
		if shared {
			lock = &holders[0]
		}
		group.Go(func() {
			for failures[index] == nil && time.Since(started) < duration {
				began := time.Now()
				failures[index] = pair(client, lock)
				timesUs[index] = append(timesUs[index], time.Since(began).Microseconds())
				endsUs[index] = append(endsUs[index], time.Since(started).Microseconds())
			}
		})
	}
	group.Wait()
	seconds := time.Since(started).Seconds()
	if err := errors.Join(failures...); err != nil {
		return err
	}
	all := slices.Concat(timesUs...)
	slices.Sort(all)
	return json.NewEncoder(os.Stdout).Encode(map[string]any{
		"pairs": len(all), "seconds": seconds, "p50Us": all[len(all)/2], "p99Us": all[len(all)*99/100],
		"maxUs": all[len(all)-1], "gapUs": longestGap(slices.Concat(endsUs...)),
	})
}

func longestGap(times []int64) int64 {
	slices.Sort(times)
	var longest, previous int64
	for _, each := range times {
		longest, previous = max(longest, each-previous), each
	}
	return longest
}

func pair(client Client, holders *atomic.Int32) error {
	ctx, cancel := context.WithTimeout(context.Background(), OperationTimeout)
	defer cancel()
	if err := client.Lock(ctx); err != nil {
		return fmt.Errorf("lock: %w", err)
	}
	if holders.Add(1) != 1 {
		return errors.New("two holders at once")
	}
	// If there is a second holder, this makes it more likely to be detected.
	runtime.Gosched()
	holders.Add(-1)
	return client.Unlock(ctx)
}
