package fsm

import (
	"math"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// JobState is the replicated state of a job. The numbers are those of the API, which has additional states. Progress is
// not replicated, so a job that is running is still Accepted here.
//
//	Accepted (live) --> Released                         final, unless the proof is lost (FailLost)
//	Accepted (live) --> Failed, Cancelled, Quarantined   a new submission revives the job: it is Accepted again
type JobState uint8

// The states.
const (
	Accepted    JobState = 1 // the job is waiting or running
	Released    JobState = 4 // a quorum of voters has stored and verified the proof
	Failed      JobState = 5 // the job cannot be proved, has missed its deadline, or has lost a file
	Cancelled   JobState = 6 // its last active subscription was cancelled
	Quarantined JobState = 7 // its last active subscription was withdrawn by a quarantine
)

func (s JobState) String() string {
	switch s {
	case Accepted:
		return "accepted"
	case Released:
		return "released"
	case Failed:
		return "failed"
	case Cancelled:
		return "cancelled"
	case Quarantined:
		return "quarantined"
	}
	return "unknown"
}

// VariantID identifies a circuit that has its own keys. A family is a group of built-in circuits for one kind of
// statement, and a variant is one size of that circuit. Profile names the STARK parameters, and Hash the hash function.
// Each VariantID has at most one current key.
type VariantID struct {
	Family  string
	Variant string
	Profile string
	Hash    string
}

func (v VariantID) String() string {
	return v.Family + "/" + v.Variant + "/" + v.Profile + "/" + v.Hash
}

func (v *VariantID) serialize(w *wire.Coder) {
	w.Name(&v.Family, maxNameBytes, "family")
	w.Name(&v.Variant, maxNameBytes, "variant")
	w.Name(&v.Profile, maxNameBytes, "profile")
	w.Name(&v.Hash, maxNameBytes, "hash")
}

// Statement describes what a job proves. It holds the spec, which is the encoded description of the job. The state
// machine does not parse the spec, so the other fields repeat the values that commands need.
type Statement struct {
	Spec []byte // the canonical encoding; its digest is the JobID
	VariantID
	Fingerprint   Digest // of the verifying key
	WitnessDigest Digest
	WitnessBytes  uint64
	// Attached is true if no voter stores the witness, because the submitting program sends it directly to the worker.
	// Only the job of a registered circuit (a circuit that a tenant has uploaded) can be attached. The digest has not
	// been checked against a witness, so such a job must never give access to a stored witness, or prevent the deletion
	// of a stored witness.
	Attached bool
}

func (p *Statement) serialize(w *wire.Coder) {
	w.Bytes(&p.Spec, MaxSpecBytes, "spec")
	p.VariantID.serialize(w)
	w.Fixed(p.Fingerprint[:], "fingerprint")
	w.Fixed(p.WitnessDigest[:], "witness digest")
	w.U64(&p.WitnessBytes, "witness bytes")
}

// Demand describes the resources that a job needs, and its priority class.
type Demand struct {
	Class       uint8  // the scheduler's priority class, at most MaxClass
	Cells       uint64 // field elements in the traces, the unit of proving cost
	MemoryBytes uint64 // the estimated peak memory of proving

	// ProvenBits and ConjecturedBits are the security of the proof at the job's trace heights. They are recorded only
	// for the job of a registered circuit, so that describing the job does not need the circuit.
	ProvenBits, ConjecturedBits float64
	// ProofBytesMax bounds the size of the proof file, unless it is zero.
	ProofBytesMax uint64
	SplitProfile  StoredSplitProfile // how the work divides among devices that compute the proof together
}

func (d *Demand) hasSecurity() bool { return d.ProvenBits != 0 || d.ConjecturedBits != 0 }

func (d *Demand) serializeSecurity(w *wire.Coder) {
	for _, p := range []*float64{&d.ProvenBits, &d.ConjecturedBits} {
		bits := math.Float64bits(*p)
		w.U64(&bits, "security")
		// As integers, the bit patterns of +Inf, of NaNs and of all negative values are at least that of +Inf.
		if bits >= math.Float64bits(math.Inf(1)) {
			w.Fail("security", "negative or not finite")
		} else if w.Reading() {
			*p = math.Float64frombits(bits)
		}
	}
}

func (d *Demand) serialize(w *wire.Coder) {
	w.U8(&d.Class, "class")
	if d.Class > MaxClass {
		w.Fail("class", "unknown")
	}
	w.U64(&d.Cells, "cells")
	w.U64(&d.MemoryBytes, "memory bytes")
}

// Job is the record of a request for one proof. Submissions with equal specs share one job, and each has a
// Subscription to it. A record in the state is immutable: a command copies it and passes the copy to replaceJob.
//
// Invariants:
//   - ID is the digest of Spec, and the job has at least one subscription.
//   - A live job has an active subscription. A Cancelled or Quarantined job has none.
//   - FinishIndex is 0 exactly if the job is live.
//   - Release is set exactly if the job is Released.
//   - Only a Failed or Quarantined job has a Code or a Reason.
type Job struct {
	ID JobID
	Statement
	Demand

	State       JobState
	AcceptedMS  int64      // when the job was accepted or last revived
	AcceptIndex uint64     // the log index of that command; unique among the jobs
	FinishedMS  int64      // 0 while the job is live
	FinishIndex uint64     // the log index of the command that finished the job
	Code        fault.Code // why a job failed or was quarantined
	Reason      string
	Violation   *Violation // why the witness is invalid, if that is known

	Epoch         uint64 // the generation of the family's keys that the job uses (epoch.go), or 0 for none
	RevivalCount  uint32
	PastEndings   []PastEnding // how the job ended before each of its latest revivals, oldest first
	Subscriptions []Subscription
	Release       *Release // the digest of the proof, and the voters' receipts
	// Fetched is true if the tenant of a registered circuit has downloaded the proof since it last submitted the job.
	Fetched bool
	// Families is set only if the job's proof is an aggregate: a node of an aggregation's tree, or an imported
	// aggregate. It lists the families of the aggregated proofs, sorted. AggregateFamily stands for the unknown
	// contents of an import, which may be of any built-in family.
	Families []string
	Suspects Suspects // workers that must not prove this job

	ref *jobRef // links the record to the state's job lists; nil in a clone
}

// PastEnding is how a job ended before it was revived.
type PastEnding struct {
	State  JobState
	Code   fault.Code
	Reason string
	AtMS   int64
}

// SubscriptionStatus says whether a subscription is active, or why it was withdrawn.
type SubscriptionStatus uint8

// The statuses of a subscription.
const (
	Active SubscriptionStatus = iota
	WithdrawnByCancel
	WithdrawnByQuarantine
	WithdrawnByDeadline
)

// Subscription is a tenant's request for the proof of a job. A withdrawn subscription normally stays with the job, so
// that the tenant still finds the job and a second withdrawal changes nothing.
type Subscription struct {
	Tenant  string
	Key     string // the idempotency key, which the tenant chooses
	SinceMS int64
	Status  SubscriptionStatus
	EndedMS int64 // when it was withdrawn; 0 while it is active, and in log versions before TenantsVersion
	// Fetched is true if the tenant has downloaded the proof, or does not wait for it because it is an inner node of an
	// aggregation. It is false for a registered circuit (see Job.Fetched), and in log versions before FetchesVersion.
	Fetched bool
	// CancelledBy names who has withdrawn it, if the status is WithdrawnByCancel. It is empty before FetchesVersion.
	CancelledBy string
	Urgency
}

// IsLive reports whether the job is waiting or running.
func (j *Job) IsLive() bool { return j.State == Accepted }

// IsWantedBy reports whether the tenant has an active subscription.
func (j *Job) IsWantedBy(tenant string) bool {
	return slices.ContainsFunc(j.Subscriptions, func(s Subscription) bool {
		return s.Tenant == tenant && s.Status == Active
	})
}

// IsKnownTo reports whether the tenant has a subscription, active or withdrawn.
func (j *Job) IsKnownTo(tenant string) bool {
	return slices.ContainsFunc(j.Subscriptions, func(s Subscription) bool { return s.Tenant == tenant })
}

// activeTenants lists the tenants with an active subscription, each once.
func (j *Job) activeTenants() (tenants []string) {
	for _, s := range j.Subscriptions {
		if s.Status == Active && !slices.Contains(tenants, s.Tenant) {
			tenants = append(tenants, s.Tenant)
		}
	}
	return tenants
}

// clone returns a copy with its own slices and its own Release. The copy shares the Violation.
func (j *Job) clone() *Job {
	c := *j
	c.ref = nil
	c.Spec = slices.Clone(j.Spec)
	c.Families = slices.Clone(j.Families)
	c.Suspects = j.Suspects.clone()
	c.PastEndings = slices.Clone(j.PastEndings)
	c.Subscriptions = slices.Clone(j.Subscriptions)
	if j.Release != nil {
		r := *j.Release
		r.Receipts = slices.Clone(r.Receipts)
		c.Release = &r
	}
	return &c
}

// serialize writes or reads the job in a snapshot of the given log version. serializeRecord adds the remaining
// fields, such as Epoch and Families.
func (j *Job) serialize(w *wire.Coder, version uint32) {
	lastStatus := WithdrawnByQuarantine // the highest SubscriptionStatus that this version allows
	if version >= TenantsVersion {
		lastStatus = WithdrawnByDeadline
		w.U64(&j.ProofBytesMax, "proof bytes")
		j.SplitProfile.serialize(w)
		serializeViolation(w, &j.Violation)
	}
	if version >= suspectsVersion {
		j.Suspects.serialize(w)
	}
	j.Statement.serialize(w)
	j.Demand.serialize(w)
	wire.Enum(w, &j.State, Accepted, Quarantined, "job state")
	w.Millis(&j.AcceptedMS, "accepted")
	w.U64(&j.AcceptIndex, "accept index")
	w.Millis(&j.FinishedMS, "finished")
	w.U64(&j.FinishIndex, "finish index")
	serializeFailure(w, &j.Code, &j.Reason)
	w.U32(&j.RevivalCount, "revived")
	wire.List(w, &j.PastEndings, maxPastEndings, "endings", func(e *PastEnding) {
		wire.Enum(w, &e.State, Failed, Quarantined, "ending's state")
		serializeFailure(w, &e.Code, &e.Reason)
		w.Millis(&e.AtMS, "ending's time")
	})
	wire.List(w, &j.Subscriptions, maxSubscriptions, "subscriptions", func(s *Subscription) {
		w.Name(&s.Tenant, maxNameBytes, "tenant")
		w.Text(&s.Key, maxIDBytes, "idempotency key")
		w.Millis(&s.SinceMS, "since")
		wire.Enum(w, &s.Status, Active, lastStatus, "interest")
		if version >= TenantsVersion {
			w.Millis(&s.EndedMS, "withdrawn")
			s.Urgency.serialize(w)
		}
		if version >= FetchesVersion {
			w.Bool(&s.Fetched, "fetched")
		}
		if version >= FetchesVersion && s.Status == WithdrawnByCancel {
			w.Text(&s.CancelledBy, maxCancellerBytes, "cancelled by")
		}
	})
	if j.State == Released {
		if w.Reading() {
			j.Release = new(Release)
		}
		j.Release.serialize(w)
	}
	if w.Reading() { // The ID is not stored.
		j.ID = JobIDOf(j.Spec)
	}
}

func serializeFailure(w *wire.Coder, code *fault.Code, reason *string) {
	w.Name((*string)(code), maxNameBytes, "code")
	w.Name(reason, maxReasonBytes, "reason")
}
