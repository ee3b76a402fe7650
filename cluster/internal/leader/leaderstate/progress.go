package leaderstate

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine/stark"
	"rpp-node/scheduler"
)

// stageBounds gives, for each stage of the prover, the fractions of the total work between which the stage lies in most
// proofs. For example, a proof in the quotient stage is usually 25% to 90% done. The bounds are rough estimates.
//
// StagePrepare has the same bounds as StageTrace, because a stage that begins just after the previous one is reported
// with a delay.
var stageBounds = map[stark.Stage][2]float64{
	stark.StagePrepare:  {0, 0.7},
	stark.StageTrace:    {0, 0.7},
	stark.StageLookup:   {0.15, 0.8},
	stark.StageQuotient: {0.25, 0.9},
	stark.StageCommit:   {0.45, 0.95},
	stark.StageOpen:     {0.7, 0.97},
	stark.StageReduce:   {0.75, 0.98},
	stark.StageFold:     {0.8, 1},
	stark.StageGrind:    {0.8, 1},
	stark.StageQuery:    {0.85, 1},
}

// workOf returns the progress of a device's running proof, from the device's entry in a heartbeat. The heartbeat counts
// in millionths of the proof. If the device does not measure its work, stageBounds gives a rough estimate: the lower
// bound becomes Done, and the upper bound becomes Begun, the fraction that is done or under way.
func workOf(d *internalv1.DeviceState) scheduler.Work {
	if d.Work == nil {
		bounds := stageBounds[stark.Stage(d.Stage)]
		return scheduler.Work{Stage: d.Stage, Done: bounds[0], Begun: bounds[1], Rough: true}
	}
	return scheduler.Work{
		Stage: d.Stage, Done: float64(d.Work.Done) / 1e6, Begun: float64(d.Work.Begun) / 1e6,
		DoneAgo: time.Duration(d.Work.DoneAgoMs) * time.Millisecond,
	}
}

// keyWorkOf returns a device's progress in preparing the proving key for its running proof. The result is zero if the
// heartbeat reports no such work.
func keyWorkOf(d *internalv1.DeviceState) scheduler.Work {
	if d.Key == nil {
		return scheduler.Work{}
	}
	return scheduler.Work{Stage: scheduler.StageKey, Done: float64(d.Key.Done) / 1e6, Begun: float64(d.Key.Begun) / 1e6}
}
