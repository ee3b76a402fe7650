package scheduler

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"strings"
)

// JobID is the digest of a job's spec, which says what to prove.
type JobID [32]byte

// OtherJob is the placeholder with which a reason (an explanatory text about a job) refers to a different job. The ID
// of that job is in the field Other beside the reason. A reason is shown to its job's tenant, so it must contain no job
// ID and no tenant's name. A test checks the source for that.
const OtherJob = "another job"

// String is the short form that logs use.
func (id JobID) String() string { return hex.EncodeToString(id[:6]) }

// DeviceID names a device in the cluster: node name, slash, index.
type DeviceID string

// worker returns the worker to which the device belongs.
func (id DeviceID) worker() WorkerID {
	return WorkerID(id[:max(strings.LastIndexByte(string(id), '/'), 0)])
}

// WorkerID is a worker's node name.
type WorkerID string

// Fence is the fencing token that identifies a lease. Term is the Raft term of the leader that granted it. A later
// grant has a greater fence, also across terms.
type Fence struct{ Term, Sequence uint64 }

// Less orders fences by the time of their grants.
func (f Fence) Less(g Fence) bool { return f.Compare(g) < 0 }

// Compare is Less for sorting.
func (f Fence) Compare(g Fence) int {
	return cmp.Or(cmp.Compare(f.Term, g.Term), cmp.Compare(f.Sequence, g.Sequence))
}

func (f Fence) String() string { return fmt.Sprintf("%d.%d", f.Term, f.Sequence) }

// Class is a job's priority class. A lower value is more urgent. The classes are named after the built-in circuit
// families; the family uptime has the class Pruning.
type Class uint8

// The classes.
const (
	Consensus Class = iota
	State
	Pruning
	Transaction
	classCount
)

var classNames = [...]string{"consensus", "state", "pruning", "transaction"}

func (c Class) String() string {
	if int(c) < len(classNames) {
		return classNames[c]
	}
	return fmt.Sprintf("class %d", uint8(c))
}

// Outcome is how an attempt ended. An attempt may be split over several devices: a coordinator and its helpers. The
// caller is the program that submitted the job; it may send (feed) the witness directly to a worker.
type Outcome uint8

// The outcomes. Declined and Unavailable are failures of the infrastructure, and do not count against the job's
// attempts.
const (
	Proved Outcome = iota + 1
	InvalidWitness
	Crashed
	OutOfMemory
	TimeLimit
	Declined
	Unavailable
	Helped      // a helper's part has ended normally, because its coordinator dismissed it
	Orphaned    // a helper has lost its coordinator
	BadFeed     // the witness that the caller sent has the wrong size or digest
	FeedStalled // the witness that the caller was to send came too slowly, or not at all
)

var outcomeNames = [...]string{
	Proved: "proved", InvalidWitness: "invalid witness", Crashed: "crashed",
	OutOfMemory: "out of memory", TimeLimit: "time limit", Declined: "declined",
	Unavailable: "unavailable", Helped: "helped", Orphaned: "orphaned",
	BadFeed: "bad feed", FeedStalled: "feed stalled",
}

func (o Outcome) String() string {
	if int(o) < len(outcomeNames) && o != 0 {
		return outcomeNames[o]
	}
	return fmt.Sprintf("outcome %d", uint8(o))
}

// Order tells a reconnecting worker what to do with a resident part, which is work that it still has from an earlier
// session.
type Order uint8

// The orders.
const (
	// Idle means that no resident part is needed, and that the worker should wait for grants.
	Idle Order = iota + 1
	// KeepComputing means that the worker continues the part, and reports it under the renewed fence.
	KeepComputing
	// CancelStale means that the worker stops the part, and sends no report.
	CancelStale
)

var orderNames = [...]string{Idle: "idle", KeepComputing: "keep-computing", CancelStale: "cancel-stale"}

func (o Order) String() string {
	if int(o) < len(orderNames) && o != 0 {
		return orderNames[o]
	}
	return fmt.Sprintf("order %d", uint8(o))
}

// The values of Fail.Code (first group) and Verdict.Code (second group); a few occur in both. The leader maps them to
// the errors that users see.
const (
	CodeInvalidWitness = "invalid-witness"
	CodeAttempts       = "attempts"
	CodeProofRejected  = "proof-rejected"
	CodeQuarantined    = "quarantined"
	CodeCallerAbsent   = "caller-absent"
	CodeBadFeed        = "bad-feed"
	CodeFeedStalled    = "feed-stalled"
	CodeTimeLimit      = "time-limit"
	CodeSuspectWorkers = "suspect-workers"

	CodeQueueFull    = "queue-full"
	CodeTenantQuota  = "tenant-quota"
	CodeIntakeClosed = "intake-closed"
	CodeOverload     = "overload"
	CodeNoDevice     = "no-device"
)
