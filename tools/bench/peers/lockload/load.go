// Package lockload is the common load of etcdlock and windlasslock: clients lock and unlock in loops.
// It checks that no two clients hold a lock at once, and prints the results as a line of JSON. Each
// program implements Client for its own locks. The results are in figures.go, and the exit status of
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
	Prefix   string
	warmUp   time.Duration
	duration time.Duration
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

// Main parses the flags, opens the clients, runs the load, and prints one line of JSON. Programs
// define their own flags before they call it. It fails if two clients held a lock at once. If the
// only problem was a change of leader, the exit status is unavailableStatus.
func Main(open func(Settings) (*Opened, error)) {
	outcome, err := run(open)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(outcome)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(exitStatus(err))
	}
}

func run(open func(Settings) (*Opened, error)) (*result, error) {
	settings, err := parseSettings()
	if err != nil {
		return nil, err
	}
	opened, err := open(settings)
	if err != nil {
		return nil, err
	}
	outcome, err := measure(settings, opened.Clients)
	if err != nil {
		return nil, err
	}
	return outcome, opened.Close()
}

func parseSettings() (Settings, error) {
	endpoints := flag.String("endpoints", "", "addresses of the servers, separated by commas")
	clients := flag.Int("clients", 1, "number of clients, each with its own session")
	connections := flag.Int("connections", 1, "number of connections that they share")
	mode := flag.String("mode", "own", "own: one lock per client; shared: one lock for all; session: like own, with a session per lock")
	warmUpMs := flag.Int("warm-up-ms", 1_000, "duration of the warm-up")
	durationMs := flag.Int("duration-ms", 5_000, "duration of the measurement")
	prefix := flag.String("prefix", "bench", "prefix of the locks' keys")
	flag.Parse()
	if *mode != "own" && *mode != "shared" && *mode != "session" {
		return Settings{}, fmt.Errorf("-mode must be own, shared or session, not %q", *mode)
	}
	if *endpoints == "" || *durationMs < 1 || *warmUpMs < 0 {
		return Settings{}, errors.New("-endpoints is missing, or -warm-up-ms or -duration-ms is too small")
	}
	if *connections < 1 || *connections > *clients {
		return Settings{}, errors.New("-connections must be from 1 to -clients")
	}
	return Settings{
		Endpoints: strings.Split(*endpoints, ","), Clients: *clients, Connections: *connections,
		Shared: *mode == "shared", SessionPerLock: *mode == "session", Prefix: *prefix,
		warmUp:   time.Duration(*warmUpMs) * time.Millisecond,
		duration: time.Duration(*durationMs) * time.Millisecond,
	}, nil
}

// The state of a lock as its clients see it: the number of holders, and the time of the last release.
type watched struct {
	holders    atomic.Int32
	releasedAt atomic.Int64
}

// The start and end times of a run for all clients, and how often a lock had two holders.
type course struct {
	started, from, to time.Time
	violations        atomic.Int64
}

func measure(settings Settings, clients []Client) (*result, error) {
	locks := make([]*watched, len(clients))
	for index := range locks {
		locks[index] = &watched{}
		if settings.Shared {
			locks[index] = locks[0]
		}
	}
	started := time.Now()
	from := started.Add(settings.warmUp)
	run := &course{started: started, from: from, to: from.Add(settings.duration)}
	measured := make([]samples, len(clients))
	failures := make([]error, len(clients))
	cpuBefore := cpuSeconds()
	var group sync.WaitGroup
	for index, client := range clients {
		group.Go(func() {
			failures[index] = run.loop(client, locks[index], &measured[index])
		})
	}
	group.Wait()
	outcome := summarize(settings, measured)
	outcome.CPUSeconds = cpuSeconds() - cpuBefore
	if violations := run.violations.Load(); violations > 0 {
		failures = append(failures, fmt.Errorf("two holders at once, %d times", violations))
	}
	return outcome, errors.Join(failures...)
}

// Locks and unlocks until the end. Only counts pairs that end during the measurement.
func (run *course) loop(client Client, lock *watched, measured *samples) error {
	for {
		began := time.Now()
		if began.After(run.to) {
			return nil
		}
		locked, released, err := run.pair(client, lock)
		if err != nil {
			return err
		}
		finished := time.Now()
		measured.total++
		if finished.Before(run.from) || finished.After(run.to) {
			continue
		}
		measured.pairs = append(measured.pairs, int64(finished.Sub(began)))
		if released > 0 {
			measured.handovers = append(measured.handovers, int64(locked.Sub(run.started))-released)
		}
	}
}

// Returns when the client got the lock, and when the previous holder released it, in nanoseconds
// since the start of the run.
func (run *course) pair(client Client, lock *watched) (time.Time, int64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), OperationTimeout)
	defer cancel()
	if err := client.Lock(ctx); err != nil {
		return time.Time{}, 0, fmt.Errorf("lock: %w", err)
	}
	locked := time.Now()
	released := lock.releasedAt.Load()
	if lock.holders.Add(1) != 1 {
		run.violations.Add(1)
	}
	// If there is a second holder, this makes it more likely to be detected.
	runtime.Gosched()
	lock.holders.Add(-1)
	lock.releasedAt.Store(int64(time.Since(run.started)))
	if err := client.Unlock(ctx); err != nil {
		return time.Time{}, 0, fmt.Errorf("unlock: %w", err)
	}
	return locked, released, nil
}
