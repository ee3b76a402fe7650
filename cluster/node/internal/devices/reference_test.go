package devices

import (
	"errors"
	"testing"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
)

// This reference has neither a replica nor a device, so it would panic if it loaded a job.
func TestReferenceSkipsLargeAndEndedRegisteredJobs(t *testing.T) {
	ref := &Reference{Machine: fsm.NewMachine("c", func(err error) { t.Error(err) }), Slots: verify.NewFairQueue(1), MemoryBytes: 4 << 30}
	j := &fsm.Job{}
	j.Family, j.MemoryBytes = fsm.RegisteredFamily, 1<<30+1
	if _, err := ref.Prove(t.Context(), j); !errors.Is(err, errTooLarge) {
		t.Errorf("a large job: %v", err)
	}
	heavy := *j
	heavy.Cells = 1 << 32
	if _, err := ref.Prove(t.Context(), &heavy); !errors.Is(err, leaderstate.ErrTooHeavy) {
		t.Errorf("a heavy job: %v", err)
	}
	j.MemoryBytes--
	for range 2 { // the second run needs the slot of the first
		if _, err := ref.Prove(t.Context(), j); !errors.Is(err, errJobEnded) {
			t.Errorf("a job that is not live: %v", err)
		}
	}
}
