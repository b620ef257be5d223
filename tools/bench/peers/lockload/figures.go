package lockload

import (
	"slices"
	"syscall"
	"time"
)

// The output of a run. A TypeScript program with the same load prints the same format.
type result struct {
	PairsPerSecond float64   `json:"pairsPerSecond"`
	Pair           latencies `json:"pair"`
	// From the call of Unlock until Lock returns for the next holder. Null if each client has its
	// own lock.
	Handover *latencies `json:"handover"`
	// Number of pairs in the whole run, including the warm-up. CPU time is divided by it.
	PairsTotal int `json:"pairsTotal"`
	// CPU time of this process from the first lock to the last unlock.
	CPUSeconds float64 `json:"cpuSeconds"`
}

type latencies struct {
	P50Us  int64 `json:"p50Us"`
	P99Us  int64 `json:"p99Us"`
	P999Us int64 `json:"p999Us"`
}

// The measurements of one client, in nanoseconds.
type samples struct {
	total     int
	pairs     []int64
	handovers []int64
}

func summarize(settings Settings, measured []samples) *result {
	var pairs, handovers []int64
	total := 0
	for _, each := range measured {
		total += each.total
		pairs = append(pairs, each.pairs...)
		handovers = append(handovers, each.handovers...)
	}
	outcome := &result{
		PairsPerSecond: float64(len(pairs)) / settings.duration.Seconds(),
		Pair:           computeLatencies(pairs),
		PairsTotal:     total,
	}
	if settings.Shared {
		between := computeLatencies(handovers)
		outcome.Handover = &between
	}
	return outcome
}

// CPU time of this process so far.
func cpuSeconds() float64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}

// Sorts its argument.
func computeLatencies(nanoseconds []int64) latencies {
	if len(nanoseconds) == 0 {
		return latencies{}
	}
	slices.Sort(nanoseconds)
	at := func(part float64) int64 {
		index := min(len(nanoseconds)-1, int(float64(len(nanoseconds))*part))
		return nanoseconds[index] / int64(time.Microsecond)
	}
	return latencies{at(0.5), at(0.99), at(0.999)}
}
