package scheduler

import (
	"strings"
	"time"

	"rpp-node/scheduler/costmodel"
)

// This file defines the inputs of Step: the events, and the descriptions of jobs and devices that they carry. It uses
// these terms, which the package comment explains further:
//
//   - A part is one device's work for a job. It runs under a lease, which a Fence identifies.
//   - A split proof is made by a group of participants. Rank 0 is the coordinator, and the others are helpers.
//   - The witness of an attached job is not stored in the cluster. The submitting client (the caller) feeds it to the
//     worker.
//   - A cell is one field element of a trace, and is the unit of work.
//   - A plan is one way to prove a job on a device, with the memory that it needs.
//   - A worker's release is its software version. To release a job or a proof is to make the verified proof final.
//   - The voters are the Raft voters. They verify each proof and sign receipts for it.

// Job describes an accepted job.
type Job struct {
	ID     JobID
	Tenant string
	Spec   [32]byte
	// RateKey is the same for jobs that run at the same number of cells per second. It is family/variant/profile/hash
	// for a built-in circuit, registered/field/hash for a tenant's own circuit, or aggregate/kind for a node of an
	// aggregation, which is a tree of jobs that combines proofs.
	RateKey string
	Class   Class
	Cells   uint64
	// MemoryBytes and SplitProfile come from the Raft log. MemoryBytes is the memory of the whole proof with any number
	// of threads. SplitProfile describes how the proof can be divided among devices.
	MemoryBytes  uint64
	SplitProfile costmodel.SplitProfile
	// Plans lists the ways to prove the job. RecordedPlans supplies what the list lacks, so it may be nil. PlansPending
	// is true if the list will follow in the event PlansKnown.
	Plans        costmodel.Plans
	PlansPending bool
	Key          Key // describes the circuit's proving key
	// DevicesMax is the most devices that the tenant allows to share the proof, or 0 for no limit.
	DevicesMax int
	// InputBytes is the size of the input that each helper must download before it begins, if that input is large.
	InputBytes uint64
	// ValuesBytes is the size of the circuit's preprocessed values if they are large. A worker may have to download
	// them.
	ValuesBytes uint64
	// AttachedBytes is the size of the witness if the job is attached, and otherwise zero. The caller of
	// such a job sends the witness to the worker. MemoryBytes includes these bytes.
	AttachedBytes uint64
	// Hides is true if the proof is zero-knowledge.
	Hides bool
	// Suspects lists the workers that may have caused a failed check of the job (suspicion.go). It comes from the job's
	// latest RecordSuspects, even if that was in an earlier term or before the job was revived. It is nil if there was
	// none.
	Suspects *Suspects
	// Level is the software level that a worker's release must support in order to know the job's circuit.
	Level uint32
	// Needs has one bit for each feature that a device must support. It is zero for a built-in family.
	Needs    uint64
	Accepted time.Time
	// OrderedAt replaces Accepted in the order of the queue, unless it is zero. The node of an
	// aggregation has the age of that aggregation.
	OrderedAt time.Time
	// Priority orders the jobs of one tenant and class. The highest goes first.
	Priority int32
	// Revived counts how often the job was started again after it had ended.
	Revived uint32

	effectivePlans costmodel.Plans // Plans, completed by normalize
}

// jobKind returns a description of a job for messages. That is "user circuit" for a tenant's own circuit, and otherwise
// the circuit family that the rate key names. If the key names no family, it is the job's class.
func jobKind(rateKey string, c Class) string {
	if isRegistered(rateKey) {
		return "user circuit"
	}
	if family, _, ok := strings.Cut(rateKey, "/"); ok {
		return family
	}
	return c.String()
}

// Device describes a device that a worker offers.
type Device struct {
	ID          DeviceID
	Kind        string
	Threads     int
	MemoryBytes uint64
	// GPU is the memory that applies to plans that run on the GPU (OnGPU), and to jobs that need a feature
	// outside Supports.
	GPU GPUMemory
	// Supports has the bits of Job.Needs that the device's own hardware runs.
	Supports uint64
	// Rates has the measured or remembered speeds in cells per second, by Job.RateKey.
	Rates map[string]float64
	// Reported has the rates as the worker gave them, before the leader bounded them. The scheduler ignores them.
	Reported map[string]float64
	// Build identifies the program that computes the proofs. If it is empty, the worker's build applies.
	Build string
	// UUID identifies its GPU, if it has one whose driver reports that.
	UUID string
	// SetAside is true if its GPU has failed, so that it proves on the CPU for the time being.
	SetAside bool
	// Pauses is true if it can pause its running part for a more urgent part (see Grant.Preempts).
	Pauses bool
}

// Resident is a part that a worker still has from an earlier session.
type Resident struct {
	Job      JobID
	Fence    Fence
	Device   DeviceID
	Started  bool
	Finished bool
	// IsHelper and IsCoordinator give the part's role in a split proof.
	IsHelper, IsCoordinator bool
	Division                Division           // how the split proof is cut into ranges of rows
	Frugal                  bool               // see Grant.Frugal
	Plan                    costmodel.PlanName // as in the part's Grant
	// Participants lists the part's group as far as the worker knows it, and Rank is the part's index in that list.
	Participants []Participant
	Rank         int
	Open         bool // further devices may join its group, as in the part's Grant
	// Fed is true if the job is attached and the worker has its witness.
	Fed bool
	// Preempts is as in the part's Grant.
	Preempts bool
	// InvalidProof is as in the Report of a finished part.
	InvalidProof bool
}

// DeviceState is one device's entry in a heartbeat. Running and Waiting identify the parts that the device holds.
type DeviceState struct {
	Device     DeviceID
	Running    Fence
	Waiting    []Fence
	RunningFor time.Duration
	// Fed lists the attached parts whose witness the worker has.
	Fed           []Fence
	ResidentBytes uint64
	// If the running part belongs to a group, Pulses grows while the device's process runs, and Steps grows with each
	// result. Together they distinguish a frozen process from a slow step.
	Pulses, Steps uint64
	// SteplessFor is the time since Steps last grew, and StepUnaided is true if no helper had joined by then.
	SteplessFor time.Duration
	StepUnaided bool
	// Awaited is the rank of the helper for which an idle coordinator waits. It is zero otherwise.
	Awaited int
	// Unreached has the ranks of the participants whose workers a running coordinator could not reach.
	Unreached []int
	Work      Work // the progress of the running part
	// Key is the progress on the proving key of the running part, or of a part that waits for the device in order to
	// take over from a lost coordinator. Its stage is StageKey, or empty if the device reports no such work.
	Key Work
	// Receiving lists the waiting parts whose witness is on its way.
	Receiving []Receiving
}

// Receiving is the fraction of a part's witness that has arrived.
type Receiving struct {
	Fence Fence
	Done  float64
}

// Event is an input of Step. It is one of the types below, or PlansKnown. Some events answer an output of an earlier
// Step: Revoke (take a part back), Assembled (send a proof to the voters) or RunReference (have a voter prove the job).
type Event interface{ event() }

// JobAccepted reports that a new or revived job is committed in Raft. Reservation comes from the Verdict that admitted
// the job, and is zero if this leader did not admit it.
type JobAccepted struct {
	Job         Job
	Reservation uint64
}

// JobChanged gives an accepted job another tenant, priority or limit on its devices.
type JobChanged struct {
	ID         JobID
	Tenant     string
	Priority   int32
	DevicesMax int
}

// TenantsChanged replaces the settings of all tenants. Default applies to those that Own does not name.
type TenantsChanged struct {
	Default TenantLimits
	Own     map[string]TenantLimits
}

// WorkAhead says how many cells of an admitted aggregation have not become jobs yet. They count as the
// tenant's backlog. A later event with the same ID replaces this event, and zero cells end it.
type WorkAhead struct {
	ID      [32]byte
	Tenant  string
	RateKey string
	Class   Class
	Cells   uint64
}

// CallerSeen says that the caller of an attached job is present, and can send the witness.
type CallerSeen struct{ Job JobID }

// JobCancelled reports that the last subscription to a job is gone, so that no client wants its proof.
type JobCancelled struct{ ID JobID }

// JobFinished reports that the job's end is committed in Raft. Released is true if the job has ended with a proof that
// the voters have verified.
type JobFinished struct {
	ID       JobID
	Released bool
}

// WorkerJoined reports that a worker has opened a session. The session replaces any earlier session of that worker.
type WorkerJoined struct {
	Worker WorkerID
	// Identity distinguishes workers that have had the same name. Newcomer is true if the worker was not a member when
	// this term began, so that no earlier leader can have granted it anything.
	Identity [32]byte
	Newcomer bool
	// Process changes when the worker restarts.
	Process uint64
	// KeepsWitness is true if its devices cannot free a witness while they copy it.
	KeepsWitness bool
	// Plans has the plans that a grant may name, besides those that the worker would choose by itself.
	Plans costmodel.KnownPlans

	Build    string
	Level    uint32 // the software level of its release, which must support a job's Level (levelSupports)
	Devices  []Device
	Resident []Resident
	Draining bool
	// NoSplits is true if the worker takes no part in groups.
	NoSplits bool
	// OtherRelease is true if the worker's release differs from the leader's, but workers of that release can form
	// groups among themselves. Any other worker whose build is not the leader's gets whole jobs only.
	OtherRelease bool
	// OutboundOnly is true if other nodes cannot connect to the worker, so it gets whole jobs only.
	OutboundOnly bool
	// RelayTime is the worker's measurement for Host.RelayTime, or zero if it has none.
	RelayTime float64
}

// WorkerLost reports that a worker's session has ended. Its leases normally continue until they expire, so that the
// worker can reconnect and keep its parts. If Dead is true, the process is known to be gone, and the leases end at
// once.
type WorkerLost struct {
	Worker WorkerID
	Reason string
	Dead   bool
}

// Heartbeat renews the leases that it lists (see Renew). A part that it does not list is lost, unless its grant may
// still be on its way (Config.DeliveryGrace).
type Heartbeat struct {
	Worker   WorkerID
	Devices  []DeviceState
	Draining bool
	// ReclaimAt is the announced time of the worker's shutdown, as for a spot instance. It is zero if there is none.
	ReclaimAt time.Time
	// OutboundOnly is as in WorkerJoined.
	OutboundOnly bool
	// RelayTime replaces WorkerJoined.RelayTime, unless it is zero.
	RelayTime float64
}

// Dropped answers Revoke, or reports that a part was given back unasked. Started is true if the part had begun or,
// after a Revoke with IfUnstarted, if its witness had begun to arrive. After such a Revoke, a started part continues.
// Otherwise the part is abandoned, unless it has finished.
type Dropped struct {
	Worker  WorkerID
	Fence   Fence
	Started bool
}

// Report gives the outcome of a part, and ends its lease.
type Report struct {
	Worker      WorkerID
	Device      DeviceID
	Job         JobID
	Fence       Fence
	Outcome     Outcome
	ProofDigest [32]byte
	Code        string
	Reason      string
	Wall        time.Duration
	CPU         time.Duration
	Cells       uint64
	PeakBytes   uint64
	// Wrong is true if the worker's own check on the CPU contradicts the device's result. The device is then
	// quarantined.
	Wrong bool
	// LinkRate is the bytes per second that the worker has sent to other workers during the part, or 0 if it has sent
	// too little for a measurement.
	LinkRate float64
	// Only a coordinator sets these two. Moved is true if shards, which are ranges of rows, have moved between
	// participants. InvalidProof is true if the participants' results did not combine into a valid proof.
	Moved        bool
	InvalidProof bool
	// StolenShards counts the shards that a participant has taken from a busy participant.
	StolenShards int
	// Unreached has the helpers to which a coordinator could not connect, or the coordinator if a helper could not
	// connect to it.
	Unreached []DeviceID
}

// ProofRejected answers Assembled if the voters' verifiers have refused the proof.
type ProofRejected struct {
	Job         JobID
	ProofDigest [32]byte
	Code        string
	Reason      string
}

// ProofLost answers Assembled if the proof's bytes were lost before the voters could sign receipts. It does not count
// as a failed attempt.
type ProofLost struct {
	Job         JobID
	ProofDigest [32]byte
	Reason      string
}

// ReferenceResult answers RunReference. Err is set if the voter has made no proof. InvalidWitness is true if no proof
// can exist, because the witness violates a constraint.
type ReferenceResult struct {
	Job            JobID
	ProofDigest    [32]byte
	Err            string
	InvalidWitness bool
	TooHeavy       bool // the job is too large for any voter, however much memory the voter has
}

// Audited reports the result of an audit, which repeats the steps of a group's invalid proof. Faulty lists the
// participants whose own records of those steps are contradicted by a voter's reference result, or by two other
// workers.
type Audited struct {
	Participants, Faulty []DeviceID
	// Job is the job whose other suspects are cleared. If it is zero, the result holds for every job of that group.
	Job JobID
}

// DeviceQuarantined reports that a device's quarantine is committed in Raft, whether the scheduler or an operator
// proposed it. Device names a device or a GPU (see DeviceView.GPUID). The quarantine covers all devices of that GPU.
type DeviceQuarantined struct{ Device DeviceID }

// DeviceLifted ends a device's quarantine.
type DeviceLifted struct{ Device DeviceID }

// WorkerQuarantined reports that the quarantine of a worker, with all its devices, is committed in Raft.
type WorkerQuarantined struct{ Worker WorkerID }

// WorkerLifted ends a worker's quarantine. Quarantines of single devices stay.
type WorkerLifted struct{ Worker WorkerID }

// SpecQuarantined reports that the quarantine of a spec for a tenant is committed in Raft. At is when the quarantine
// began, and zero means now.
type SpecQuarantined struct {
	Tenant string
	Spec   [32]byte
	At     time.Time
}

// SpecLifted ends a spec's quarantine for a tenant.
type SpecLifted struct {
	Tenant string
	Spec   [32]byte
}

// IntakeClosed reports that Raft has committed the refusal of the tenant's new jobs until the given time. An Until in
// the past ends the refusal.
type IntakeClosed struct {
	Tenant string
	Until  time.Time
}

// Drain reports that an operator has stopped new work for the worker (On), or has allowed it again.
type Drain struct {
	Worker WorkerID
	On     bool
}

// Configured replaces the configuration, which must be valid. Running leases keep their time limits.
type Configured struct{ Config Config }

// Resumed reports that the leader's process was suspended for a while, so that no worker or client could reach it. It
// must be the first event after that gap.
type Resumed struct{}

// Tick lets time pass.
type Tick struct{}

func (JobAccepted) event()       {}
func (JobChanged) event()        {}
func (TenantsChanged) event()    {}
func (WorkAhead) event()         {}
func (CallerSeen) event()        {}
func (JobCancelled) event()      {}
func (JobFinished) event()       {}
func (WorkerJoined) event()      {}
func (WorkerLost) event()        {}
func (Heartbeat) event()         {}
func (Dropped) event()           {}
func (Report) event()            {}
func (ProofRejected) event()     {}
func (ProofLost) event()         {}
func (ReferenceResult) event()   {}
func (DeviceQuarantined) event() {}
func (DeviceLifted) event()      {}
func (WorkerQuarantined) event() {}
func (WorkerLifted) event()      {}
func (SpecQuarantined) event()   {}
func (SpecLifted) event()        {}
func (IntakeClosed) event()      {}
func (Drain) event()             {}
func (Audited) event()           {}
func (Configured) event()        {}
func (Resumed) event()           {}
func (Tick) event()              {}
