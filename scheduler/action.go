package scheduler

import (
	"time"

	"rpp-node/scheduler/costmodel"
)

// Action is an instruction from the scheduler to the Raft leader. The scheduler does no I/O: the leader passes each event
// to Step, and executes the actions that Step returns, for example by sending a message to a worker or by proposing a
// Raft command. Every Reason field is plain text for status output and logs.
//
// Most actions concern a part, which is one device's work for a job: the whole proof, or a share of a proof that a
// group of devices makes together. A device runs a part under a lease, and a Fence identifies that lease. A simple job
// needs three actions: Grant starts its part, Renew answers each heartbeat, and Assembled announces its proof.
type Action interface{ action() }

// Grant leases a job's part to a device. The device may prove alone, or in a group that a coordinator leads. A group is
// open if further devices may join it while the proof runs. The fields show which case applies:
//
//	the device                             Participants     Open     Resumes   Joins
//	proves alone                           none             no       no        no
//	begins alone, but others may join      only itself      yes      no        no
//	begins together with others            the group        either   no        no
//	continues after a lost coordinator     the group        either   yes       no
//	joins a running proof                  the group        yes      yes       yes
//	audits an invalid split proof          only itself      no       yes       no
//
// In an audit, a device repeats the steps of the proof to find the participant that gave a wrong result.
type Grant struct {
	Job    JobID
	Worker WorkerID
	Device DeviceID
	Fence  Fence
	// Lease is how long the lease lasts without a heartbeat.
	Lease time.Duration
	// TimeLimit limits the time without progress, and TotalTimeLimit the time of a part that keeps advancing.
	TimeLimit, TotalTimeLimit time.Duration
	Predicted                 time.Duration // how long the part should take
	// Alone is true if the device must hold no other part while it has this part.
	Alone bool
	// Preempts is true if the device must pause its running part for this part.
	Preempts bool
	// First and Waited let the leader record how long jobs queue. First marks the job's first lease in this Raft term,
	// and is false for a helper. Waited is the time since the job's acceptance, or since the election if that was later.
	First  bool
	Waited time.Duration
	Reason string
	Other  JobID // the job for which the placeholder OtherJob in Reason stands, if any
	// Participants lists the group, coordinator first. An index in this list is called a rank. When a group is formed,
	// all its participants get their Grants from the same call of Step.
	Participants []Participant
	// Resumes is true if the proof was begun earlier. Participants that have results from it continue from those.
	Resumes  bool
	Division Division
	// Frugal is true if the coordinator began alone in frugal mode, which saves memory by recomputing rows instead of
	// storing them.
	Frugal bool
	// Open is true if the group is open. Joins is true if this grant adds a device to it; the existing participants then
	// get a Regroup instead of a Grant.
	Open, Joins bool
	Plan        costmodel.PlanName // how the device is to prove the part
	PeakBytes   uint64             // the predicted memory of the part on its device
}

// Regroup sends the current list of participants to a participant of an open group. Participants keep their ranks.
type Regroup struct {
	Worker       WorkerID
	Fence        Fence
	Participants []Participant
}

// Division describes how a split proof is cut into shards, which are ranges of its rows. Participants can reuse earlier
// results only under the same division.
type Division struct {
	LogShards int // log2 of the number of shards
	// Accelerated says which shards do the work on the quotient and the openings. If it is false, all shards share that
	// work (see shard.Plan.Even). If it is true, the work falls to the first shards, which hold the rows that those
	// steps read. Despite the name, a CPU in frugal mode may use it as well as a GPU.
	Accelerated bool
}

// Participant is a device's entry in the group that makes a split proof.
type Participant struct {
	Worker WorkerID
	Device DeviceID
	Fence  Fence // the fence of its grant, which still identifies it after the lease has got another fence
	Shards int   // the number of shards that it should own; 0 if a group that is not open resumes
	Left   bool  // it no longer takes part, but its worker has seen the witness
}

// Revoke takes a lease back. With IfUnstarted, the worker gives the part up only if the part has not begun. The worker
// answers with Dropped in either case.
type Revoke struct {
	Worker      WorkerID
	Device      DeviceID
	Fence       Fence
	IfUnstarted bool
	// Recoverable is true if the lease has expired for lack of heartbeats, but its part is long and may still be running.
	// To save that work, the leader should close the worker's session instead of sending the revocation. The worker then
	// reconnects and announces the part, which the scheduler can adopt.
	Recoverable bool
	// JobEnded is true if no other grant of the job is expected to follow this helper's part, so that its worker need
	// not keep the witness.
	JobEnded bool
	Reason   string
}

// Lost informs the leader that a lease has ended without a report.
type Lost struct {
	Fence  Fence
	Reason string
}

// Renew answers a heartbeat. The leases in Fences last for another Config.Lease. The exception is a dismissed helper,
// whose coordinator has already reported: it keeps its part, but its lease is not extended. Any other lease that the
// heartbeat listed has ended or is being revoked.
type Renew struct {
	Worker WorkerID
	Fences []Fence
	Reason string
}

// Directive instructs a worker that has just joined what to do with a part that it still has from an earlier session.
// With the order KeepComputing, Renewed is the part's new fence. If no part is kept, the worker also gets one Directive
// with the order Idle and no fence.
type Directive struct {
	Worker  WorkerID
	Fence   Fence
	Order   Order
	Renewed Fence
	Reason  string
}

// Assembled announces that the job has a proof. The leader must ask the Raft voters to store and verify the proof, and
// to confirm that with signed receipts.
type Assembled struct {
	Job         JobID
	Device      DeviceID
	Fence       Fence
	ProofDigest [32]byte
	Reason      string
}

// Discard informs the leader that a report was ignored because it was late, stale or from the wrong device.
type Discard struct {
	Fence  Fence
	Reason string
}

// Fail asks the leader to propose the job's failure to Raft.
type Fail struct {
	Job    JobID
	Code   string
	Reason string
}

// QuarantineSpec asks the leader to propose that the spec (the statement to prove) is not proved again for the tenant.
// That also ends Job.
type QuarantineSpec struct {
	Job    JobID
	Tenant string
	Spec   [32]byte
	Reason string
}

// RecordSuspects asks the leader to store through Raft which workers may have caused a failed check of a job, so that a
// later leader knows them too (suspicion.go). The leader skips this if a later revision of the list is already stored.
//
// If a worker's report has changed the list, Report is its fence; otherwise it is zero. The worker should keep that
// report until the change is committed.
type RecordSuspects struct {
	Job      JobID
	Suspects Suspects
	Report   Fence
	Reason   string
}

// CloseIntake asks the leader to propose that the tenant's new jobs are refused until the given time.
type CloseIntake struct {
	Tenant string
	Until  time.Time
	Reason string
}

// QuarantineDevice asks the leader to propose the device's quarantine. The scheduler has already stopped using it.
type QuarantineDevice struct {
	Device DeviceID
	Worker WorkerID
	Reason string
	GPUID  DeviceID // see DeviceView.GPUID
}

// QuarantineNode asks the leader to propose the quarantine of a worker with all its devices.
type QuarantineNode struct {
	Worker WorkerID
	Reason string
}

// DrainDevice informs the leader that a device which does not run the cluster's build has given a conflicting result.
// The device gets no more work until it joins with a different build. It is not quarantined.
type DrainDevice struct {
	Device DeviceID
	Worker WorkerID
	Reason string
}

// RunReference asks the leader to have a voter prove the job with the portable CPU kernels, in order to settle a
// dispute. The leader must answer with ReferenceResult.
type RunReference struct {
	Job    JobID
	Reason string
}

// WakeAt asks the leader to send a Tick at the given time. It replaces the previous WakeAt.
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
