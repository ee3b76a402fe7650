package registered

import (
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/internal/memo"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// plansKey is all that the plans of a job depend on.
type plansKey struct {
	shape  shapeKey
	record Record
}

// recentPlans spares a leader the planning of every job of a series, which takes longer than a small proof.
var recentPlans memo.Table[plansKey, []engine.ClusterPlan]

// Plans lists the plans of a job from what the log records of it. The heights must be those of a prepared job.
func Plans(s *system.System, logHeights []int, r Record) []engine.ClusterPlan {
	in := &outline{statement: &verifier.Statement{LogHeights: logHeights}, witnessBytes: r.WitnessBytes}
	key := plansKey{in.shapeKey(definition.Fingerprint(s)), r}
	plans := slices.Clone(recentPlans.Get(key, func() []engine.ClusterPlan { return computePlans(s, in, r) }))
	for i := range plans {
		plans[i].HostBytes = slices.Clone(plans[i].HostBytes)
	}
	return plans
}

func computePlans(s *system.System, in *outline, r Record) []engine.ClusterPlan {
	other := overheadOf(s, in)
	whole, member := statementBytes(s, in, other, r)
	other.fixed += whole
	loading := loadingOf(s, len(definition.EncodeBody(s)))
	return engine.Workload{
		Dimensions: func(workers int, key engine.KeyKind) engine.Dimensions {
			dims := dimensionsOf(s, in, workers, key)
			dims.OtherBytes += other.bytes(workers)
			return dims
		},
		LoadBytes:  loading.bytes,
		SpareBytes: func(f stark.Footprint) int64 { return admission.KeptPeak(f) - f.Peak + previousBytes(r.WitnessBytes) },
		GPUBytes:   gpuBytes(s, in.statement.LogHeights),
		Splits:     r.BaseBytes > 0, MemberBytes: member - whole,
	}.Plans()
}

// statementBytes bounds the memory that a job's statement adds to a whole proof and to a member of a split. The log does not
// have the statement, but each recorded figure exceeds the same prediction without a statement by at least that memory. A
// member needs no less for the statement than a whole proof. The bounds are exact for a record of frugal mode.
func statementBytes(s *system.System, bare *outline, o overhead, r Record) (whole, member int64) {
	_, least := plannedBytes(s, bare, o)
	whole = max(r.MemoryBytes-least, 0) // An older release may have predicted less.
	member = max(r.BaseBytes-splitOf(s, bare, o).SeatBytes, 0)
	if r.BaseBytes > 0 {
		whole = min(whole, member)
	}
	return whole, member
}

// gpuBytes is what a job takes of a GPU, or 0 if no GPU supports its circuit.
func gpuBytes(s *system.System, logHeights []int) int64 {
	if capability.GPU.Check(capability.Needs(s)) != nil {
		return 0
	}
	return gpusize.Planned(s, logHeights)
}
