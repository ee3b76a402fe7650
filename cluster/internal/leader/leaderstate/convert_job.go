package leaderstate

import (
	"cmp"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/system/soundness"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// The scheduler knows nothing of circuits or of the Raft log. When the leader hands it a job (addJob), this file
// therefore reduces the replicated record to what placement needs: the job's size, the data that a worker must obtain,
// how the proof can be split, and who can prove it. The last has two parts:
//
//   - Needs is a set of bits for the circuit's features, all of which the device must support.
//   - Level says how recent the worker's software must be, because releases are mixed during an upgrade. It is
//     expressed as a version of the Raft log that the software must know.

// schedulerJob converts a job of the replicated state to the scheduler's description of it.
func (t *Term) schedulerJob(j *fsm.Job) scheduler.Job {
	job := scheduler.Job{
		ID:          scheduler.JobID(j.ID),
		Tenant:      tenantOf(j),
		Spec:        j.ID, // a job's ID is the digest of its spec
		RateKey:     rateKey(&j.Statement),
		Class:       scheduler.Class(j.Class),
		Cells:       j.Cells,
		MemoryBytes: j.MemoryBytes,
		Accepted:    time.UnixMilli(j.AcceptedMS),
		OrderedAt:   t.orderedAt(j),
		Revived:     j.RevivalCount,
		Priority:    j.UrgencyFor(tenantOf(j)).Priority,
		DevicesMax:  int(j.WorkersMax()),
	}
	job.SplitProfile, job.Needs = t.splitProfileOf(j)
	job.Hides = job.Needs&uint64(capability.Hiding) != 0
	job.Suspects = suspectsOf(j)
	job.Level = t.jobLevel(j)
	switch kind := jobspec.KindOfJob(&j.Statement); {
	case kind.Witness == jobspec.FromCaller:
		job.AttachedBytes = max(j.WitnessBytes, 1) // zero would mean that the witness is not attached
	case kind.Key == jobspec.RegisteredKey:
		job.InputBytes = j.WitnessBytes
	}
	circuit := t.circuitOf(j)
	if circuit.Pieces != "" { // The preprocessed values are large, and are stored and downloaded in pieces.
		job.ValuesBytes = circuit.ValuesBytes
	}
	if circuit.ValuesBytes > 0 {
		job.Key = scheduler.Key{Circuit: circuit.Fingerprint, Bytes: circuit.ValuesBytes}
	}
	job.Plans, job.PlansPending = t.plansOf(j)
	return job
}

// splitProfileOf returns how a job can be divided among devices, and the job's Needs. It prefers the split profile that
// the log records. Without one, it estimates a profile from the job's size, or returns the zero profile, which means
// that the job is not split.
func (t *Term) splitProfileOf(j *fsm.Job) (_ costmodel.SplitProfile, needs uint64) {
	kind, circuit := jobspec.KindOfJob(&j.Statement), t.circuitOf(j)
	switch {
	case j.SplitProfile != fsm.StoredSplitProfile{}:
		return jobplan.SchedulerSplitProfile(j.SplitProfile), circuit.Needs
	// Without a recorded profile, an attached job (whose caller sends the witness directly to a worker) is not split,
	// because its caller could not limit the number of workers.
	case !kind.Splittable || kind.Witness == jobspec.FromCaller:
		return costmodel.SplitProfile{}, circuit.Needs
	}
	security, _ := soundness.ProfileByName(j.Profile) // zero if unknown, which gives one block
	// Devices divide the low-degree extension by blocks. Unless the circuit records their number, each coset is a block.
	blocks := cmp.Or(int(circuit.Shards), 1<<security.LogBlowup)
	return costmodel.AssumedSplitProfile(blocks, uint64(engine.ParticipantBytes(int64(j.MemoryBytes), j.Cells)), j.Cells), circuit.Needs
}

// variantLevel returns the level that a worker needs for one variant of a built-in circuit. A recursive circuit, which
// combines the proofs of an aggregation, also sets the flag LevelAggregates: the worker must then have the same
// aggregation programs as the leader.
func (t *Term) variantLevel(k fsm.VariantID) (level uint32) {
	if t.cfg.VariantVersion != nil {
		level = t.cfg.VariantVersion(k)
	}
	if jobspec.KindOfFamily(k.Family).Recursive {
		level |= scheduler.LevelAggregates
	}
	return level
}

// jobLevel returns the level that a worker needs for a job. The worker must know the variant of a built-in circuit, or
// the proof format of a registered circuit.
func (t *Term) jobLevel(j *fsm.Job) uint32 {
	needs := t.circuitOf(j).Needs
	// LevelAggregates is the top bit, so the maximum keeps it.
	level := max(t.variantLevel(j.VariantID), jobspec.VersionOfNeeds(needs))
	// This holds for every hiding job, because a circuit's record does not say whether it has lookups, and any seed may be weak.
	if capability.Set(needs)&capability.Hiding != 0 {
		level |= scheduler.LevelHiding
	}
	return level
}

// tenantOf returns the tenant under which a job is scheduled: the first tenant with an active subscription to the
// job. It returns "" if there is no such tenant.
func tenantOf(j *fsm.Job) string {
	for _, s := range j.Subscriptions {
		if s.Status == fsm.Active {
			return s.Tenant
		}
	}
	return ""
}
