package leaderstate

import (
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// Observer is told what happens, for metrics and health. Its methods must not block.
type Observer interface {
	// Decided tells what one step of the scheduler has decided, oldest first, and how its counters have changed.
	Decided(decisions []scheduler.Decision, before, after scheduler.Counters)
	// Granted tells how long a job waited for its first device.
	Granted(class string, waited time.Duration)
	// Proved and Failed tell the result that a worker has reported for an attempt, once for each attempt in a term.
	Proved(family string, took time.Duration, bytes int)
	Failed(family string, outcome scheduler.Outcome)
	// Refused tells what is not what it claims to be: a "worker"'s proof, a "witness", or the
	// released "child" of a node. The job is nil if it is gone.
	Refused(what string, j *fsm.Job)
}

// Tracer is an Observer that also wants to know how each job spent its time. Span tells what
// it has done, from when on, and names and values of what is known of it.
type Tracer interface {
	Span(job fsm.JobID, what Span, from time.Time, details ...string)
}

// Span is what a job has done.
type Span string

// The spans that a leader knows of.
const (
	SpanQueue   Span = "queue"   // until its first device
	SpanLease   Span = "lease"   // until the worker's report
	SpanRelease Span = "release" // of a finished proof, until the cluster agrees that it is one
	SpanJob     Span = "job"     // from its acceptance to its end
)

type noopObserver struct{}

func (noopObserver) Decided([]scheduler.Decision, scheduler.Counters, scheduler.Counters) {}
func (noopObserver) Granted(string, time.Duration)                                        {}
func (noopObserver) Proved(string, time.Duration, int)                                    {}
func (noopObserver) Failed(string, scheduler.Outcome)                                     {}
func (noopObserver) Refused(string, *fsm.Job)                                             {}
