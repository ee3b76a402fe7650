package scheduler

import (
	"strings"
	"time"
)

// Job is what the scheduler must know of an accepted job.
type Job struct {
	ID     JobID
	Tenant string
	Spec   [32]byte
	// RateKey groups jobs that run at one speed in cells a second:
	// family/variant/profile/hash, registered/field/hash for a tenant's own circuit, or aggregate/kind
	// for the node of an aggregation.
	RateKey string
	Class   Class
	Cells   uint64
	// MemoryBytes and Shape are what the log records. The memory is that of the whole proof with any number of threads.
	MemoryBytes  uint64
	SplitProfile SplitProfile
	// Plans lists the ways to prove the job. RecordedPlans supplies what the list lacks, so it may be nil. PlansPending says
	// that the list will follow in the event PlansKnown.
	Plans        Plans
	PlansPending bool
	Key          Key
	// DevicesMax is the most devices that its tenant lets share it, or 0 for no limit.
	DevicesMax int
	// InputBytes is what each helper of a split must download before it begins, if that is much.
	InputBytes uint64
	// ValuesBytes is the size of the circuit's preprocessed values if they are large. A worker may have to download them.
	ValuesBytes uint64
	// AttachedBytes is the size of the witness if the job is attached, and otherwise zero. The caller of
	// such a job sends the witness to the worker. MemoryBytes includes these bytes.
	AttachedBytes uint64
	// Hides says that the proof has zero knowledge.
	Hides bool
	// Suspects is the latest RecordSuspects of the job, also from an earlier term or before a revival. It is nil if there was none.
	Suspects *Suspects
	// Level is what a worker's release must have to know the job's circuit.
	Level uint32
	// Needs has one bit for each feature that a device must support. It is zero for a built-in family.
	Needs    uint64
	Accepted time.Time
	// OrderedAt replaces Accepted in the order of the queue, unless it is zero. The node of an
	// aggregation has the age of that aggregation.
	OrderedAt time.Time
	// Priority orders the jobs of one tenant and class. The highest goes first.
	Priority int32
	// Revived counts how often the job was taken up again after its end.
	Revived uint32

	effectivePlans Plans // see complete
}

// jobKind says what a job is, for people: the family that its rate's key names, or, if that
// names none, its class, which several families share. A tenant's own circuit has no family.
func jobKind(rateKey string, c Class) string {
	if isRegistered(rateKey) {
		return "user circuit"
	}
	if family, _, ok := strings.Cut(rateKey, "/"); ok {
		return family
	}
	return c.String()
}

// Device is what a worker offers.
type Device struct {
	ID          DeviceID
	Kind        string
	Threads     int
	MemoryBytes uint64
	// GPU is the memory for plans that are OnGPU, and for jobs that need a feature outside Supports.
	GPU GPUMemory
	// Supports has the bits of Job.Needs that the device's own hardware runs.
	Supports uint64
	// Rates are cells a second by RateKey, measured or remembered.
	Rates map[string]float64
	// Reported are the rates as the worker gave them, before the caller bounded them. The scheduler ignores them.
	Reported map[string]float64
	// Build is the program that computes; empty means the worker's.
	Build string
	// UUID identifies its GPU, if it has one whose driver reports that.
	UUID string
	// SetAside says that its GPU has failed, so that it proves on the CPU for now.
	SetAside bool
	// Pauses says that it can pause its running part for a part that pre-empts.
	Pauses bool
}

// Resident is a part that a worker still has from an earlier session.
type Resident struct {
	Job      JobID
	Fence    Fence
	Device   DeviceID
	Started  bool
	Finished bool
	// Of a proof that is split: whether the part is a helper's, or else the conductor's.
	IsHelper, IsCoordinator bool
	Division                Division
	Frugal                  bool     // see Grant.Frugal
	Plan                    PlanName // as in the part's Grant
	// Participants has the seats of its group, as far as the worker knows them, and Position is the part's own seat.
	Participants []Participant
	Rank         int
	Open         bool // as in the part's Grant
	// Fed says that the part is attached, and that the worker has its witness.
	Fed bool
	// Preempts is as in the part's Grant.
	Preempts bool
	// InvalidProof is as in the Report of a finished part.
	InvalidProof bool
}

// DeviceState is a device's line in a heartbeat.
type DeviceState struct {
	Device     DeviceID
	Running    Fence
	Waiting    []Fence
	RunningFor time.Duration
	// Fed lists the attached parts whose witness the worker has.
	Fed           []Fence
	ResidentBytes uint64
	// If the running part belongs to a group, Pulses grows while the device's process runs, and Steps grows with each
	// result. Both are zero if the worker has WorkerJoined.NoJoins.
	Pulses, Steps uint64
	// SteplessFor is the time since Steps last grew, and StepUnaided says that no helper had joined by then. Both are zero
	// if the worker's release does not report them.
	SteplessFor time.Duration
	StepUnaided bool
	// Awaited is the position of the helper for which an idle coordinator waits. It is zero otherwise, or if the worker's
	// release does not report it.
	Awaited int
	// Unreached has the positions in its group whose workers a running coordinator could not reach.
	Unreached []int
	Work      Work // of the running part
	// Key is the work on the key of the running part, or of a takeover that waits for the device.
	// Its stage is StageKey, or empty if the device reports no such work.
	Key Work
	// Receiving lists the waiting parts whose witness is on its way.
	Receiving []Receiving
}

// Receiving is the fraction of a part's witness that has arrived.
type Receiving struct {
	Fence Fence
	Done  float64
}

// Event is what happened: one of the types below.
type Event interface{ event() }

// JobAccepted: Raft holds a job, new or revived. Reservation is the verdict's that
// admitted it, zero if this leader did not.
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

// JobCancelled: the last subscription is gone.
type JobCancelled struct{ ID JobID }

// JobFinished: Raft holds the job's end. Released tells a released proof from every other
// end.
type JobFinished struct {
	ID       JobID
	Released bool
}

// WorkerJoined: a session opened. It replaces an earlier one.
type WorkerJoined struct {
	Worker WorkerID
	// Identity tells apart the workers that have had one name. Newcomer says that the worker was no
	// member when this term began, so that no earlier leader can have granted it anything.
	Identity [32]byte
	Newcomer bool
	// Process changes when the worker restarts. It is always zero for an older release.
	Process uint64
	// KeepsWitness says that its devices cannot free a witness while they copy it.
	KeepsWitness bool
	// Plans are those that a grant may name, beside the implied plans.
	Plans KnownPlans

	Build    string
	Level    uint32 // of its release: jobs of a higher one pass it over
	Devices  []Device
	Resident []Resident
	Draining bool
	// NoSplits and NoJoins are limitations of older releases. The first worker takes no seat in a group. The second neither
	// joins a running proof, nor lets others join its own.
	NoSplits, NoJoins bool
	// NoFrugalJoins is another such limitation: nobody can join the worker's proofs in frugal mode.
	NoFrugalJoins bool
	// OtherRelease says that the worker runs another release than the leader, and one that can form groups by itself.
	// Any other worker whose build is not the leader's gets whole jobs only.
	OtherRelease bool
	// OutboundOnly says that other nodes cannot connect to the worker, so it gets whole jobs only.
	OutboundOnly bool
}

// WorkerLost: the session ended. Leases run on until they expire, unless the worker comes
// back; Dead says that the process is known to be gone, so that they end at once.
type WorkerLost struct {
	Worker WorkerID
	Reason string
	Dead   bool
}

// Heartbeat renews the leases that it lists. A part that it does not list is lost.
type Heartbeat struct {
	Worker   WorkerID
	Devices  []DeviceState
	Draining bool
	// ReclaimAt is when the process will be taken away; zero if nobody said so.
	ReclaimAt time.Time
	// OutboundOnly is as in WorkerJoined.
	OutboundOnly bool
}

// Dropped answers Revoke. Started means, to a Revoke with IfUnstarted, that the part runs
// on; to any other, only that work was thrown away.
type Dropped struct {
	Worker  WorkerID
	Fence   Fence
	Started bool
}

// Report ends an attempt.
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
	// Wrong says that the worker's processor contradicts the device.
	Wrong bool
	// LinkRate is the bytes a second that the worker has sent to other workers during the part, or 0 if it has sent too little to tell.
	LinkRate float64
	// Of a coordinator: Moved says that shards have changed hands, and Spoiled that the participants' results together were no proof.
	Moved        bool
	InvalidProof bool
	// StolenShards counts the shards that a participant has taken from a busy participant.
	StolenShards int
	// Unreached has the helpers to which a coordinator could not connect, or the coordinator if a helper could not connect to it.
	Unreached []DeviceID
}

// ProofRejected: voters' verifiers refused the assembled proof.
type ProofRejected struct {
	Job         JobID
	ProofDigest [32]byte
	Code        string
	Reason      string
}

// ProofLost: the assembled proof's bytes are gone before voters could sign. It costs no
// attempt.
type ProofLost struct {
	Job         JobID
	ProofDigest [32]byte
	Reason      string
}

// ReferenceResult answers RunReference. Err says that there is no proof, InvalidWitness that
// there can be none.
type ReferenceResult struct {
	Job            JobID
	ProofDigest    [32]byte
	Err            string
	InvalidWitness bool
	TooHeavy       bool // no voter proves such a job, whatever its memory
}

// Audited: the steps of a proof that a crew has spoiled were made again. False are the devices whose own
// journals are contradicted by the reference, or by two other workers.
type Audited struct {
	Participants, Faulty []DeviceID
	// Job is the job whose other suspects are cleared. If it is zero, the verdict holds for every job of that crew.
	Job JobID
}

// DeviceQuarantined: Raft holds the quarantine, ours or an operator's. Device is the name of a device or of a
// card (see DeviceView.GPUID). The quarantine covers every slot of the same GPU.
type DeviceQuarantined struct{ Device DeviceID }

// DeviceLifted ends it.
type DeviceLifted struct{ Device DeviceID }

// WorkerQuarantined: the same for a node and all its devices.
type WorkerQuarantined struct{ Worker WorkerID }

// WorkerLifted ends it. Quarantines of single devices stay.
type WorkerLifted struct{ Worker WorkerID }

// SpecQuarantined: Raft holds the quarantine since At (zero: now).
type SpecQuarantined struct {
	Tenant string
	Spec   [32]byte
	At     time.Time
}

// SpecLifted ends it.
type SpecLifted struct {
	Tenant string
	Spec   [32]byte
}

// IntakeClosed: Raft holds that nothing more is accepted of the tenant. A past Until opens
// it again.
type IntakeClosed struct {
	Tenant string
	Until  time.Time
}

// Drain: an operator wants no more work on the worker, or wants it again.
type Drain struct {
	Worker WorkerID
	On     bool
}

// Configured replaces the configuration, which must be valid. Running leases keep their time limits.
type Configured struct{ Config Config }

// Resumed says that the leader has not run for a while, so nobody could reach it. It must be the first event after that gap.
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
