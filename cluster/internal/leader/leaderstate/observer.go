package leaderstate

import (
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Observer receives the leader's events, for metrics and health checks. Its methods must not block.
type Observer interface {
	// Decided receives the decisions of one scheduler step, oldest first, and the counters before and after them.
	Decided(decisions []scheduler.Decision, before, after scheduler.Counters)
	// Granted receives the time that a job waited for its first device.
	Granted(class string, waited time.Duration)
	// Proved and Failed receive the result that a worker has reported for an attempt, at most once in a term.
	// bytes is the size of the proof file.
	Proved(family string, took time.Duration, bytes int)
	Failed(family string, outcome scheduler.Outcome)
	// Refused is called when data fails a check. what is "worker" for a worker's proof, "witness" for a job's witness,
	// or "child" for a verified proof that an aggregation's recursive circuit rejects. j may be nil.
	Refused(what string, j *fsm.Job)
}

// Tracer is an optional interface of an Observer that records how each job spent its time. Span is called at the end of
// a phase that began at from. details alternates between attribute names and values.
type Tracer interface {
	Span(job fsm.JobID, what Span, from time.Time, details ...string)
}

// Span names a phase in the life of a job.
type Span string

// The phases that the leader traces.
const (
	SpanQueue   Span = "queue"   // waiting for the first device
	SpanLease   Span = "lease"   // from the assignment to a device until the worker's report
	SpanRelease Span = "release" // from a finished proof until the voters have verified it and the log records that
	SpanJob     Span = "job"     // from the job's acceptance until its end
)

type noopObserver struct{}

func (noopObserver) Decided([]scheduler.Decision, scheduler.Counters, scheduler.Counters) {}
func (noopObserver) Granted(string, time.Duration)                                        {}
func (noopObserver) Proved(string, time.Duration, int)                                    {}
func (noopObserver) Failed(string, scheduler.Outcome)                                     {}
func (noopObserver) Refused(string, *fsm.Job)                                             {}
