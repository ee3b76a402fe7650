package scheduler

import (
	"math"
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// keyed takes 100 s on one device, of which its key takes 20 s.
func keyed(id, circuit byte) JobAccepted {
	e := heavy(id, "t")
	e.Job.MemoryBytes = 1 << 30
	e.Job.Key = Key{Circuit: [32]byte{circuit}, Bytes: 1 << 20}
	e.Job.Plans = costmodel.RecordedPlans(e.Job.MemoryBytes, e.Job.SplitProfile)
	for i := range e.Job.Plans {
		e.Job.Plans[i].KeyCells = e.Job.Cells / 5
	}
	return e
}

func TestKeyDelaysOnlyTheFirstProofAndNeverShrinksTheGroup(t *testing.T) {
	f := newFleet(t, 16, withoutHeartbeats)
	prove := func(e JobAccepted) time.Duration {
		group := f.step(e)
		wantGrants(t, group, 16, "split over 16")
		if named := strings.Contains(group[0].Reason, "making the key"); named != (group[0].Predicted > 20*time.Second) {
			t.Errorf("%v is predicted, because: %s", group[0].Predicted, group[0].Reason)
		}
		f.finish(group)
		return group[0].Predicted
	}
	first, later, other := prove(keyed(1, 1)), prove(keyed(2, 1)), prove(keyed(3, 2))
	if first < 28*time.Second || later > 13*time.Second || other < 28*time.Second {
		t.Errorf("predicted %v for the first proof, %v for a later proof, and %v for another circuit", first, later, other)
	}
	for circuit := range byte(cachedKeysMax - 1) {
		prove(keyed(10+circuit, 10+circuit))
	}
	if evicted := prove(keyed(4, 1)); evicted < 28*time.Second {
		t.Errorf("predicted %v after the key was evicted", evicted)
	}
}

func TestNextGroupIsPredictedAtThePaceOfTheLast(t *testing.T) {
	f := newFleet(t, 16, withoutHeartbeats)
	job := func(id byte) JobAccepted {
		e := heavy(id, "t")
		e.Job.MemoryBytes = 1 << 30
		e.Job.SplitProfile.WireBytes = 0
		return e
	}
	group := f.step(job(1))
	for i := range group {
		group[i].Predicted *= 5
	}
	f.finish(group)
	next := f.step(job(2))
	wantGrants(t, next, 16, "")
	if got := float64(next[0].Predicted) / float64(group[0].Predicted); math.Abs(got-1) > 0.01 {
		t.Errorf("the last proof took %v, but %v is predicted for the next", group[0].Predicted, next[0].Predicted)
	}
}

func TestJoinedProofCorrectsARateThatWasTooFast(t *testing.T) {
	f := newFleet(t, 2, func(c *Config, w *WorkerJoined) {
		withoutHeartbeats(c, w)
		w.NoSplits = true
	})
	e := heavy(1, "t")
	e.Job.MemoryBytes = 1 << 30
	e.Job.SplitProfile.BlockBytes = 1 << 20
	first := f.step(e)[0]
	c := f.leases[first.Fence]
	c.promoteToCoordinator()
	c.timeFraction = 0 // Helpers have come and gone.
	first.Predicted *= 3
	f.finish([]Grant{first})
	if next := c.device.predictRunTime(c.job); next < first.Predicted {
		t.Errorf("the last proof took %v, but %v is predicted for the next", first.Predicted, next)
	}
}

func TestGroupThatHasLostAHelperCorrectsNoHelpersRate(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	e := heavy(1, "t")
	e.Job.MemoryBytes = 1 << 30
	group := f.step(e)
	helper := f.leases[group[1].Fence]
	before := helper.device.predictRunTime(helper.job)
	f.step(reportOf(group[3], Crashed))
	group[0].Predicted *= 5
	f.finish(group[:3])
	if after := helper.device.predictRunTime(helper.job); after != before {
		t.Errorf("the prediction has changed from %v to %v", before, after)
	}
}
