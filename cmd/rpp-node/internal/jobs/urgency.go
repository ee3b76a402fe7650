package jobs

import (
	"fmt"
	"io"
	"math"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
)

// urgencyFlags say how soon the proof of a job is wanted, and how many workers may see its witness.
type urgencyFlags struct {
	Deadline   cli.FutureTime `help:"Fail the job unless its proof is released by then: a duration from now (such as 30s), or a timestamp by this machine's clock. It applies to every job of a bundle, but not to the steps of --aggregate. Default: no deadline." placeholder:"30s|TIME"`
	Priority   *int32         `help:"Priority among your tenant's own jobs, from -1000 to 1000. Higher numbers go first. Write a negative number as --priority=-1. Default: 0." placeholder:"N" signed:""`
	MaxWorkers *uint32        `help:"Most workers that may share the proof; each of them sees the witness. 1 forbids a split. Default: the cluster's limit." placeholder:"N"`
}

func (f *urgencyFlags) checkUrgency() error {
	switch p := f.urgency().Priority; {
	case p < -api.PriorityMax || p > api.PriorityMax:
		return exit.UsageError(fmt.Errorf("--priority: %d, but it must be from %d to %d", p, -api.PriorityMax, api.PriorityMax))
	case f.MaxWorkers != nil && (*f.MaxWorkers < 1 || *f.MaxWorkers > math.MaxUint8):
		return exit.UsageError(fmt.Errorf("--max-workers: %d, but it must be from 1 to %d", *f.MaxWorkers, math.MaxUint8))
	case time.Until(f.Deadline.Time) > api.DeadlineMax:
		return exit.UsageError(fmt.Errorf("--deadline: must be within %d days", api.DeadlineMax/(24*time.Hour)))
	}
	return nil
}

func (f *urgencyFlags) urgency() caller.Urgency {
	u := caller.Urgency{Deadline: f.Deadline.Time}
	if f.Priority != nil {
		u.Priority = *f.Priority
	}
	if f.MaxWorkers != nil {
		u.MaxWorkers = *f.MaxWorkers
	}
	return u
}

// warnIfExisting says that the flags do not change a job that was already submitted.
func (f *urgencyFlags) warnIfExisting(w io.Writer, existing bool) {
	if existing && (f.Priority != nil || f.MaxWorkers != nil || !f.Deadline.IsZero()) {
		fmt.Fprintln(w, "warning: a job that was already submitted keeps its deadline, its priority and its limit on workers; to change them, cancel the job and submit it again")
	}
}
