package scheduler

import (
	"errors"
	"fmt"
	"time"
)

// ErrConfig is wrapped by every error that Validate returns.
var ErrConfig = errors.New("scheduler: invalid configuration")

// Config holds the scheduler's settings. Start from DefaultConfig, because the zero value is not valid.
//
// In the comments below, a part is one device's work for a job, which the device runs under a lease. A cell is one
// field element of a trace, and is the unit of work. A term is a Raft term, each of which has its own Scheduler. A
// spec is the statement that a job proves. A drained device gets no new work. Quarantine bars a device that is
// considered faulty, or a spec that is considered harmful, until it is lifted.
type Config struct {
	// Build identifies the program that the cluster runs. If a device with another build gives a conflicting result, it
	// is drained instead of quarantined.
	Build string

	// Lease is how long a part may go without a heartbeat.
	Lease time.Duration
	// HoldOff is how long after the term's start nothing is granted, so that workers can first announce the parts that
	// they still have.
	HoldOff time.Duration
	// SilentAfter is how long a connected worker may go without a heartbeat before it gets no more work.
	SilentAfter time.Duration
	// DeliveryGrace is how long a grant may take to reach its worker. After that time, a heartbeat that does not list
	// the part means that the part is lost.
	DeliveryGrace time.Duration

	// QueueDepth is the most leases that a device holds, including the running lease.
	QueueDepth int
	// TrustClaims makes the scheduler rely on the speeds that workers report. Otherwise a device is untrusted until the
	// voters have verified one of its proofs. An untrusted device normally holds one lease, and no job waits for it.
	TrustClaims bool
	// AheadTime is how long before a device is predicted to be free it gets its next part. It should be long enough
	// that the device never idles, and short enough that urgent jobs do not wait behind granted parts.
	AheadTime time.Duration

	// AttemptsMax is the number of failed attempts that ends a job. Not every failure counts: for example, a worker's
	// announced shutdown does not.
	AttemptsMax int
	// SuspicionsMax is the number of workers on which a job must crash or time out before its spec is quarantined, even
	// if the job has not reached AttemptsMax. The number is lower if the cluster has fewer workers, but at least two.
	SuspicionsMax int
	// If IntakeSpecs specs of one tenant are quarantined within IntakeWindow, the tenant's new jobs are refused for
	// IntakeClosedFor.
	IntakeSpecs     int
	IntakeWindow    time.Duration
	IntakeClosedFor time.Duration
	// NodeDevices is the number of quarantined devices at which their whole node is quarantined.
	NodeDevices int
	// RepeatEvery makes another worker repeat about one in so many GPU proofs, as a check. Zero turns this off.
	RepeatEvery int
	// RestMin is the shortest time for which a device gets no work when it backs off after failures. That time doubles
	// with further failures, up to RestMax. A successful proof resets the count of failures.
	RestMin, RestMax time.Duration

	// AgeStep is how much older a job must be to overtake a job of the next more urgent class.
	AgeStep time.Duration

	// JobsMax bounds the number of unfinished jobs. The last tenth is kept for the most urgent class, Consensus.
	JobsMax int
	// TenantJobsMax bounds the unfinished jobs of each tenant whose TenantLimits set no such limit.
	TenantJobsMax int
	// WaitMax is the longest predicted wait with which a job is admitted. Jobs of tenants' own circuits are exempt.
	WaitMax time.Duration
	// ReservationTTL is how long Admit keeps a place in the queue for a job that has not been accepted yet.
	ReservationTTL time.Duration
	// JoinGrace is how long after the term's start jobs are accepted without any device, while workers reconnect.
	JoinGrace time.Duration
	// DeviceWait, unless it is zero, lets jobs be accepted while there is no device at all. A queued job then fails
	// when no device has been able to hold it for this long.
	DeviceWait time.Duration
	// CallerWait applies to attached jobs, whose witness the submitting client (the caller) sends to the worker. It is
	// how long the caller may be absent before the job fails. Zero means one minute. After a quarter of this time, the
	// job gets no new lease, unless its proof was split over several devices that can continue with their copy of the
	// witness.
	CallerWait time.Duration

	// RateDefault is the assumed speed of a device without any calibration, in cells per second and thread.
	RateDefault float64
	// RateWeight is the weight of the newest measurement in the moving average of a device's time per cell.
	RateWeight float64

	// StealGain is the fraction of a device's remaining time that must be saved for another device to steal one of its
	// unstarted parts.
	StealGain float64
	// StealGainMin is the least time that a steal must save. A steal takes three messages, and a part that is to wait
	// less than this has usually started by the time the first arrives.
	StealGainMin time.Duration
	// A part is late, and may get a second attempt on another device (a hedge), once it has run for HedgeFactor times
	// its predicted time plus HedgeSlack.
	HedgeFactor float64
	// HedgeSlack allows for the random duration of grinding (the proof of work), which matters most in small parts.
	HedgeSlack time.Duration
	// HedgeShare bounds the cells of hedges as a fraction of all granted cells. One hedge at a time is always allowed.
	HedgeShare float64

	// SplitMax is the most devices that share one proof.
	SplitMax int
	// SplitCells is the number of cells from which a job may be split to save time.
	SplitCells uint64
	// SplitBandwidth is the assumed bandwidth between two workers, in bytes per second.
	SplitBandwidth float64
	// NoGrowth keeps devices from joining running proofs. The simulator measures the gain of joins against it.
	NoGrowth bool

	// RebalanceGain is the time that a split proof must save by taking helper devices from another proof.
	// Zero means Lease.
	RebalanceGain time.Duration

	// An attempt may go without progress for TimeLimitFactor times its predicted time, but for at least TimeLimitMin.
	// TimeLimitMax bounds the whole attempt.
	TimeLimitFactor            float64
	TimeLimitMin, TimeLimitMax time.Duration
	// CircuitTimeLimit replaces TimeLimitMax for the jobs of tenants' own circuits, unless it is zero.
	CircuitTimeLimit time.Duration
	// LongCircuits removes the bound on the whole attempt for such jobs, so that they may run for as long as they make
	// progress. It also keeps CircuitTimeLimit from capping the time that they may go without progress.
	LongCircuits bool

	// DecisionsMax is how many of the latest decisions are kept for View and TakeDecisions.
	DecisionsMax int
}

// DefaultConfig returns the configuration of a new cluster. A node's default limits and the capacity planner's
// assumptions both come from here, so that a plan holds for a cluster that nobody has configured.
func DefaultConfig() Config {
	return Config{
		Lease:           10 * time.Second,
		HoldOff:         time.Second,
		SilentAfter:     5 * time.Second,
		DeliveryGrace:   3 * time.Second,
		QueueDepth:      4,
		AheadTime:       2 * time.Second,
		AttemptsMax:     5,
		SuspicionsMax:   3,
		IntakeSpecs:     3,
		IntakeWindow:    10 * time.Minute,
		IntakeClosedFor: 10 * time.Minute,
		NodeDevices:     2,
		RepeatEvery:     1000,
		RestMin:         500 * time.Millisecond,
		RestMax:         time.Minute,
		AgeStep:         30 * time.Second,
		JobsMax:         100_000,
		TenantJobsMax:   1_000,
		WaitMax:         30 * time.Second,
		ReservationTTL:  30 * time.Second,
		JoinGrace:       15 * time.Second,
		RateDefault:     10e6,
		RateWeight:      0.3,
		StealGain:       0.1,
		StealGainMin:    50 * time.Millisecond,
		HedgeFactor:     2,
		HedgeSlack:      300 * time.Millisecond,
		HedgeShare:      0.05,
		SplitMax:        ParticipantsMax,
		SplitCells:      defaultSplitCells,
		SplitBandwidth:  125e6,
		TimeLimitFactor: 20,
		TimeLimitMin:    2 * time.Minute,
		TimeLimitMax:    time.Hour,
		DecisionsMax:    256,
	}
}

// Validate returns an error that names the first field that is out of range, or nil.
func (c Config) Validate() error {
	durations := []struct {
		name     string
		value    time.Duration
		min, max time.Duration
	}{
		{"Lease", c.Lease, 100 * time.Millisecond, time.Hour},
		{"HoldOff", c.HoldOff, 0, time.Minute},
		{"SilentAfter", c.SilentAfter, 50 * time.Millisecond, c.Lease},
		{"DeliveryGrace", c.DeliveryGrace, 50 * time.Millisecond, c.Lease},
		{"AheadTime", c.AheadTime, 0, time.Hour},
		{"IntakeWindow", c.IntakeWindow, time.Second, durationMax},
		{"IntakeClosedFor", c.IntakeClosedFor, time.Second, durationMax},
		{"RestMin", c.RestMin, time.Millisecond, time.Hour},
		{"RestMax", c.RestMax, c.RestMin, time.Hour},
		{"AgeStep", c.AgeStep, time.Millisecond, time.Hour},
		{"WaitMax", c.WaitMax, time.Millisecond, durationMax},
		{"ReservationTTL", c.ReservationTTL, time.Second, time.Hour},
		{"JoinGrace", c.JoinGrace, 0, time.Hour},
		{"DeviceWait", c.DeviceWait, 0, durationMax},
		{"CallerWait", c.callerWait(), 100 * time.Millisecond, time.Hour},
		{"RebalanceGain", c.RebalanceGain, 0, time.Hour},
		{"StealGainMin", c.StealGainMin, 0, time.Hour},
		{"HedgeSlack", c.HedgeSlack, 0, time.Hour},
		{"TimeLimitMin", c.TimeLimitMin, time.Second, durationMax},
		{"TimeLimitMax", c.TimeLimitMax, c.TimeLimitMin, durationMax},
		{"CircuitTimeLimit", c.circuitTimeLimit(), time.Second, durationMax},
	}
	for _, d := range durations {
		if d.value < d.min || d.value > d.max {
			return fmt.Errorf("%w: %s is %v, want %v to %v", ErrConfig, d.name, d.value, d.min, d.max)
		}
	}
	counts := []struct {
		name            string
		value, min, max int
	}{
		{"QueueDepth", c.QueueDepth, 1, queueDepthMax},
		{"AttemptsMax", c.AttemptsMax, 1, 100},
		{"SuspicionsMax", c.SuspicionsMax, 1, 100},
		{"IntakeSpecs", c.IntakeSpecs, 1, 100},
		{"NodeDevices", c.NodeDevices, 1, devicesPerWorkerMax},
		{"JobsMax", c.JobsMax, 1, jobsMax},
		{"TenantJobsMax", c.TenantJobsMax, 1, jobsMax},
		{"RepeatEvery", c.RepeatEvery, 0, jobsMax},
		{"SplitMax", c.SplitMax, 1, ParticipantsMax},
		{"DecisionsMax", c.DecisionsMax, 1, decisionsMax},
	}
	for _, n := range counts {
		if n.value < n.min || n.value > n.max {
			return fmt.Errorf("%w: %s is %d, want %d to %d", ErrConfig, n.name, n.value, n.min, n.max)
		}
	}
	factors := []struct {
		name            string
		value, min, max float64
	}{
		{"RateDefault", c.RateDefault, 1, rateMax},
		{"RateWeight", c.RateWeight, 0.01, 1},
		{"StealGain", c.StealGain, 0, 1},
		{"HedgeFactor", c.HedgeFactor, 1.1, 100},
		{"HedgeShare", c.HedgeShare, 0, 1},
		{"SplitBandwidth", c.SplitBandwidth, 1, rateMax},
		{"TimeLimitFactor", c.TimeLimitFactor, 2, 1000},
	}
	for _, f := range factors {
		if !(f.value >= f.min && f.value <= f.max) { // This form also rejects NaN.
			return fmt.Errorf("%w: %s is %v, want %v to %v", ErrConfig, f.name, f.value, f.min, f.max)
		}
	}
	return nil
}
