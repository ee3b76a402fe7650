package fsm

import (
	"math"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// JobState is where a job stands. The numbers are those of the API, which knows of more
// states: a job that runs is accepted here, since only what is decided is replicated.
type JobState uint8

// The states.
const (
	Accepted    JobState = 1
	Released    JobState = 4
	Failed      JobState = 5
	Cancelled   JobState = 6
	Quarantined JobState = 7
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

// VariantID names a variant of a family, which has one current key.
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
	w.Text(&v.Family, maxNameBytes, "family")
	w.Text(&v.Variant, maxNameBytes, "variant")
	w.Text(&v.Profile, maxNameBytes, "profile")
	w.Text(&v.Hash, maxNameBytes, "hash")
}

// Statement is what is to be proved: the spec, and the parts of it that are decided on.
type Statement struct {
	Spec []byte // canonical; its digest is the job's name
	VariantID
	Fingerprint   Digest // of the verifying key
	WitnessDigest Digest
	WitnessBytes  uint64
	// Attached says that no voter stores the witness, because the caller sends it to the worker. Only
	// the job of a registered circuit can be attached. Nobody has checked the digest against a witness,
	// so such a job must never give access to a stored witness, or keep one.
	Attached bool
}

func (p *Statement) serialize(w *wire.Coder) {
	w.Bytes(&p.Spec, MaxSpecBytes, "spec")
	p.VariantID.serialize(w)
	w.Fixed(p.Fingerprint[:], "fingerprint")
	w.Fixed(p.WitnessDigest[:], "witness digest")
	w.U64(&p.WitnessBytes, "witness bytes")
}

// Demand is what a job asks of a device, and how urgently.
type Demand struct {
	Class       uint8
	Cells       uint64
	MemoryBytes uint64

	// The security of the proof at the job's heights. It is recorded only for the job of a
	// registered circuit, so that describing the job does not need the circuit.
	ProvenBits, ConjecturedBits float64
	// ProofBytesMax bounds the size of the proof file, unless it is zero.
	ProofBytesMax uint64
	SplitProfile  StoredSplitProfile
}

func (d *Demand) hasSecurity() bool { return d.ProvenBits != 0 || d.ConjecturedBits != 0 }

func (d *Demand) serializeSecurity(w *wire.Coder) {
	for _, p := range []*float64{&d.ProvenBits, &d.ConjecturedBits} {
		bits := math.Float64bits(*p)
		w.U64(&bits, "security")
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

// Job is the record of a job.
type Job struct {
	ID JobID
	Statement
	Demand

	State       JobState
	AcceptedMS  int64
	AcceptIndex uint64 // grows in the order in which jobs were accepted or revived
	FinishedMS  int64  // of a job that is not live
	FinishIndex uint64
	Code        fault.Code // why a job failed or was quarantined
	Reason      string
	Violation   *Violation // of an invalid witness, if it is known

	Epoch         uint64 // of its family's keys; 0 if it was accepted before version 2 of the log
	RevivalCount  uint32
	PastEndings   []PastEnding // before it was revived, the latest few
	Subscriptions []Subscription
	Release       *Release // of a released job
	// Fetched says that the tenant of a registered circuit has downloaded the proof since its latest subscription.
	Fetched bool
	// Families lists the families of the leaves of a node or an import, sorted. AggregateFamily stands for
	// the unknown leaves of an import, which may be of any built-in family.
	Families []string
	Suspects Suspects

	ref *jobRef // in the state that the record belongs to; copies for others have none
}

// PastEnding is how a job ended before it was revived.
type PastEnding struct {
	State  JobState
	Code   fault.Code
	Reason string
	AtMS   int64
}

// SubscriptionStatus is whether a subscription counts.
type SubscriptionStatus uint8

// The interests.
const (
	Active SubscriptionStatus = iota
	WithdrawnByCancel
	WithdrawnByQuarantine
	WithdrawnByDeadline
)

// Subscription is a tenant's wish for a proof, under a key of the tenant's choice. One
// that was withdrawn stays with the job, so that its owner still finds the job and a
// second withdrawal changes nothing.
type Subscription struct {
	Tenant  string
	Key     string
	SinceMS int64
	Status  SubscriptionStatus
	EndedMS int64 // when it was withdrawn; zero before TenantsVersion
	Urgency
}

// IsLive says that the job is to be proved.
func (j *Job) IsLive() bool { return j.State == Accepted }

// IsWantedBy says whether the tenant has an active subscription.
func (j *Job) IsWantedBy(tenant string) bool {
	return slices.ContainsFunc(j.Subscriptions, func(s Subscription) bool {
		return s.Tenant == tenant && s.Status == Active
	})
}

// IsKnownTo says whether the tenant has, or had, a subscription.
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

// clone is a copy that shares nothing.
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

func (j *Job) serialize(w *wire.Coder, version uint32) {
	lastStatus := WithdrawnByQuarantine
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
		w.Text(&s.Tenant, maxNameBytes, "tenant")
		w.Text(&s.Key, maxIDBytes, "idempotency key")
		w.Millis(&s.SinceMS, "since")
		wire.Enum(w, &s.Status, Active, lastStatus, "interest")
		if version >= TenantsVersion {
			w.Millis(&s.EndedMS, "withdrawn")
			s.Urgency.serialize(w)
		}
	})
	if j.State == Released {
		if w.Reading() {
			j.Release = new(Release)
		}
		j.Release.serialize(w)
	}
	if w.Reading() {
		j.ID = JobIDOf(j.Spec)
	}
}

func serializeFailure(w *wire.Coder, code *fault.Code, reason *string) {
	w.Text((*string)(code), maxNameBytes, "code")
	w.Text(reason, maxReasonBytes, "reason")
}
