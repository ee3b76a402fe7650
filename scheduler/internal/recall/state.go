package recall

import (
	"time"

	"rpp-node/scheduler/costmodel"
)

// State describes the helpers of a cluster.
type State struct {
	Groups  []Group
	Helpers []Helper
	// Loss predicts the delay of a group that loses these helpers, which all belong to it. It must have no side effects.
	Loss func(helpers []int) Loss
}

// Group is the set of devices that share a proof. Its memory is counted in blocks of the proof's extended rows.
type Group struct {
	Job       Job
	Weight    int  // of the job's tenant
	Members   int  // the coordinator and the helpers that are not leaving
	Blocks    int  // the blocks of the proof
	Capacity  int  // the blocks that fit the members' memory
	Oversized bool // the job fits no single device
}

// Helper is a member of a group other than its coordinator.
type Helper struct {
	Group      int // an index in State.Groups
	Capacity   int // the blocks that fit its memory
	JoinedAt   time.Time
	NearlyDone bool
	// Leaving says that the helper was already told to stop, so that its device is about to be free. Its other fields
	// are then ignored.
	Leaving bool
}

// Loss is the delay of a group that loses some helpers.
type Loss struct {
	CatchUp  time.Duration // The other members catch up with the shards of those helpers.
	Slowdown time.Duration // Fewer members share the remaining work.
}

// Total returns the whole delay.
func (l Loss) Total() time.Duration { return l.CatchUp + l.Slowdown }

// CanFinishWithout reports whether the rest of the group has the memory to finish without a helper. A member may be
// overloaded: it then owns up to OverloadFactor times the blocks that fit, and recomputes the excess whenever a step
// needs it. For example, if a proof has 8 blocks, the others need the memory for 8 without overload, and for 4 with it.
//
// An oversized job is overloaded only if urgent is set, which means that a job of the most urgent class wants the device.
func (g Group) CanFinishWithout(h Helper, urgent bool) bool {
	rest := g.Capacity - h.Capacity
	if rest >= g.Blocks {
		return true
	}
	mayOverload := urgent || !g.Oversized
	// If rest is zero, no other member is left that could be overloaded, so OverloadFactor does not apply.
	return mayOverload && (rest == 0 || costmodel.OverloadFactor*rest >= g.Blocks)
}

// helpersPerWeight is about equal for all groups if they share the helpers fairly.
func (g Group) helpersPerWeight() float64 { return float64(g.Members-1) / float64(g.Weight) }
