package capacity

import (
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

const (
	kindsMax    = 8    // A fleet has at most this many kinds.
	devicesMax  = 1024 // Each device of a fleet is a worker, and a scheduler accepts no more workers.
	jobKindsMax = 512  // A load has at most this many job kinds.
	// proofMax bounds the time of a proof on one device, so that the time of a tenant's full queue still fits a
	// time.Duration.
	proofMax = 14 * 24 * time.Hour
	// seedsMin is the smallest number of runs whose extremes form an 80 % interval (see edge).
	seedsMin, seedsMax = 9, 1000
	// workMax bounds the product of jobs and seeds, and so the time that the simulation of one fleet takes.
	workMax = 5_000_000
	// rivalsMax bounds the fleets that a plan compares with its choice.
	rivalsMax = 5000
)

// A caller's feed, and each transfer between two workers, uses one connection.
const (
	// connectionBitsMax bounds the bits per second of a connection on any link, because one core encrypts it.
	connectionBitsMax = 8e9
	// cloudConnectionBits is what EC2 gives one connection outside a placement group.
	cloudConnectionBits = 5e9
)

// connectionBytes returns the speed that one connection reaches on a link. Both speeds are in bytes per second.
func connectionBytes(link float64) float64 { return min(link, connectionBitsMax/8) }

// recordedLimits returns the last limits of the first recording that comes from a cluster. A recording may be nil. Without
// such a recording, the result is the limits of a new cluster.
func recordedLimits(recordings ...*load.Recording) load.Limits {
	for _, r := range recordings {
		if r == nil || isMeasurement(r) {
			continue
		}
		for _, f := range slices.Backward(r.Fleets) {
			if len(f.Devices) > 0 {
				return f.Limits
			}
		}
	}
	return load.LimitsOf(scheduler.DefaultConfig())
}

// isMeasurement reports whether 'capacity measure' has written a recording. The format requires limits, but the limits
// in such a file are only the assumptions of the release that has written the file.
func isMeasurement(r *load.Recording) bool {
	if len(r.Fleets) != 1 || len(r.Fleets[0].Devices) != 1 || r.Fleets[0].Devices[0].Name != "local/0" {
		return false
	}
	return !slices.ContainsFunc(r.Jobs, func(j load.Job) bool { return j.Outcome != "" })
}

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s", load.ErrSimulation, fmt.Sprintf(format, args...))
}
