package scheduler

import "time"

// Action is what the caller is to do: one of the types below. Reason is always plain words
// for status and logs.
type Action interface{ action() }

// Grant leases a job's part to a device.
type Grant struct {
	Job    JobID
	Worker WorkerID
	Device DeviceID
	Fence  Fence
	Lease  time.Duration
	// TimeLimit limits the time without progress, and TotalTimeLimit the time of a part that keeps advancing.
	TimeLimit, TotalTimeLimit time.Duration
	Predicted                 time.Duration // how long the part should take
	// Alone: nothing else may be resident in the device meanwhile.
	Alone bool
	// Preempts: the device pauses its running part for this part.
	Preempts bool
	// First says that the job has had no lease in this term. Waited is the time since its acceptance, or since the election if that was later.
	First  bool
	Waited time.Duration
	Reason string
	Other  JobID // see OtherJob
	// Participants is set if the proof is split: its devices, the conductor first. Each gets a Grant in the
	// same step. Resumes says that they go on from what they made for a conductor that was lost.
	Participants []Participant
	Resumes      bool
	Division     Division
	// Frugal says that the coordinator began alone in frugal mode.
	Frugal bool
	// Open says that seats may be added while the proof runs, and Joins that this grant adds one. Only the new
	// seats get a Grant then, and the other seats get a Regroup.
	Open, Joins bool
	Plan        PlanName
	PeakBytes   uint64 // the predicted memory of the part on its device
}

// Regroup gives a member of an open group the present seats. Seats keep their positions.
type Regroup struct {
	Worker       WorkerID
	Fence        Fence
	Participants []Participant
}

// Division says into which shards a proof is cut. Participants can use earlier results only under the same division.
type Division struct {
	LogShards int
	// Accelerated says that the quotient and the openings lie with the first shards, which suits a GPU and frugal mode.
	Accelerated bool
}

// Participant is a device's place in a proof that is split.
type Participant struct {
	Worker WorkerID
	Device DeviceID
	Fence  Fence // of its grant; it names the seat also after the lease has got another fence
	Shards int   // that it should own; 0 if a group that is not open resumes
	Left   bool  // it no longer takes part, but its worker has seen the witness
}

// Revoke takes a lease back. With IfUnstarted the worker gives the part up only if it has
// not begun; it answers Dropped in either case.
type Revoke struct {
	Worker      WorkerID
	Device      DeviceID
	Fence       Fence
	IfUnstarted bool
	// Recoverable says that the lease of a long, running part has expired. The caller should end the worker's session
	// instead of telling it, so that the worker announces the part again.
	Recoverable bool
	// JobEnded says that no other grant of the job will follow this helper's part, so its worker need not keep the witness.
	JobEnded bool
	Reason   string
}

// Lost: a lease is over without a report.
type Lost struct {
	Fence  Fence
	Reason string
}

// Renew answers a heartbeat: of the fences that it listed, these leases run on, for
// Config.Lease from now; the others are over.
type Renew struct {
	Worker WorkerID
	Fences []Fence
	Reason string
}

// Directive says what to do about a resident part of a worker that has joined. Renewed is
// set with KeepComputing. Idle comes once, without a fence, if nothing is kept.
type Directive struct {
	Worker  WorkerID
	Fence   Fence
	Order   Order
	Renewed Fence
	Reason  string
}

// Assembled: the job has a proof; ask the voters for receipts.
type Assembled struct {
	Job         JobID
	Device      DeviceID
	Fence       Fence
	ProofDigest [32]byte
	Reason      string
}

// Discard: a late, stale or foreign report was a no-op.
type Discard struct {
	Fence  Fence
	Reason string
}

// Fail: propose the job's failure.
type Fail struct {
	Job    JobID
	Code   string
	Reason string
}

// QuarantineSpec: propose that (tenant, spec) is not proved again; it ends Job too.
type QuarantineSpec struct {
	Job    JobID
	Tenant string
	Spec   [32]byte
	Reason string
}

// RecordSuspects asks to replicate the suspects of a job, unless a later revision is already stored. Report, unless it is
// zero, is the fence of the report that has caused the change. Its worker should keep that report until the change is committed.
type RecordSuspects struct {
	Job      JobID
	Suspects Suspects
	Report   Fence
	Reason   string
}

// CloseIntake: propose that nothing is accepted of the tenant until then.
type CloseIntake struct {
	Tenant string
	Until  time.Time
	Reason string
}

// QuarantineDevice: propose it. The scheduler uses the device no more.
type QuarantineDevice struct {
	Device DeviceID
	Worker WorkerID
	Reason string
	GPUID  DeviceID // see DeviceView.GPUID
}

// QuarantineNode: propose it.
type QuarantineNode struct {
	Worker WorkerID
	Reason string
}

// DrainDevice: the device runs another build and disagreed: it gets nothing more until it
// joins with another, and nobody is blamed.
type DrainDevice struct {
	Device DeviceID
	Worker WorkerID
	Reason string
}

// RunReference: let a voter's portable CPU kernels prove the job, and tell the digest.
type RunReference struct {
	Job    JobID
	Reason string
}

// WakeAt: send a Tick then. It replaces the one before.
type WakeAt struct {
	At     time.Time
	Reason string
}

func (Grant) action()            {}
func (Regroup) action()          {}
func (Revoke) action()           {}
func (Lost) action()             {}
func (Renew) action()            {}
func (Directive) action()        {}
func (Assembled) action()        {}
func (Discard) action()          {}
func (Fail) action()             {}
func (QuarantineSpec) action()   {}
func (RecordSuspects) action()   {}
func (CloseIntake) action()      {}
func (QuarantineDevice) action() {}
func (QuarantineNode) action()   {}
func (DrainDevice) action()      {}
func (RunReference) action()     {}
func (WakeAt) action()           {}
