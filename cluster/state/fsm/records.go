package fsm

import (
	"bytes"
	"slices"
)

// Records are the jobs of a state at one moment. A state never modifies a record, so they can be used without a lock.
// The zero value has no jobs.
//
// A voter decodes a second state beside its own during a restore, and when a leader sends it a snapshot. Both states
// usually have most jobs in common, and Records save the memory and the verification of those.
type Records struct {
	jobs []*Job // in the order of their acceptance
}

// Records returns the jobs of the state. It copies only pointers.
func (s *State) Records() Records {
	return Records{slices.AppendSeq(make([]*Job, 0, len(s.jobs)), s.allJobs.jobs())}
}

// find returns the record of the same job with the same acceptance, or nil.
func (r Records) find(j *Job) *Job {
	i, found := slices.BinarySearchFunc(r.jobs, j, compareJobs)
	if !found || r.jobs[i].ID != j.ID {
		return nil
	}
	return r.jobs[i]
}

// hasRelease reports whether a released job has a record whose receipts have the same signatures of the same claims.
func (r Records) hasRelease(j *Job) bool {
	known := r.find(j)
	return known != nil && known.Fingerprint == j.Fingerprint && known.Release.equal(j.Release)
}

// share replaces the parts of a decoded job by the equal parts of its record.
func (r Records) share(j *Job) {
	known := r.find(j)
	if known == nil {
		return
	}
	if bytes.Equal(known.Spec, j.Spec) {
		j.Spec = known.Spec
	}
	if slices.Equal(known.Subscriptions, j.Subscriptions) {
		j.Subscriptions = known.Subscriptions
	}
	if known.Release.equal(j.Release) {
		j.Release = known.Release
	}
}

// equal reports whether both releases exist and are equal.
func (r *Release) equal(other *Release) bool {
	return r != nil && other != nil &&
		r.ProofDigest == other.ProofDigest && r.ProofBytes == other.ProofBytes && r.Assembler == other.Assembler &&
		r.VoterCount == other.VoterCount && slices.Equal(r.Receipts, other.Receipts)
}
