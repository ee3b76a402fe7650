package fsm

import (
	"maps"
	"slices"

	"rpp-node/cluster/fault"
)

// An artifact is a file that is named by its digest. The state holds only the digests, and the voters store the files.
// The queries in this file report which artifacts the state refers to, and which of them must therefore be kept.
// A job is live until it ends, and is released once a quorum of voters has verified its proof.

// ArtifactKind is the purpose of an artifact.
type ArtifactKind uint8

// The kinds of artifact.
const (
	WitnessArtifact ArtifactKind = iota + 1
	ProofArtifact
	VerifyingKeyArtifact
	ProvingKeyArtifact
	CircuitArtifact // the body or the preprocessed values of a circuit that a tenant has registered
)

// References calls visit for every artifact that must be kept:
//   - the stored witnesses of live jobs, and the released proofs;
//   - the circuit keys that are current, in their grace period after a rotation, or needed by a live job;
//   - the blobs of registered circuits.
//
// The order is deterministic. An artifact may be visited more than once. visit must return quickly.
func (s *State) References(visit func(ArtifactKind, Digest)) {
	s.JobReferences(func(_ JobID, r Reference) { visit(r.Kind, r.Digest) })
	s.SharedReferences(visit)
}

// Reference names the artifact that must be kept for a job.
type Reference struct {
	Kind    ArtifactKind
	Digest  Digest
	SinceMS int64 // when the job was accepted (for a witness) or released (for a proof)
}

// reference returns the stored witness of a live job, or the proof of a released job. j may be nil.
func (j *Job) reference() (Reference, bool) {
	switch {
	case j == nil:
	case j.IsLive() && j.HasWitness():
		return Reference{WitnessArtifact, j.WitnessDigest, j.AcceptedMS}, true
	case j.Release != nil:
		return Reference{ProofArtifact, j.Release.ProofDigest, j.FinishedMS}, true
	}
	return Reference{}, false
}

// JobReference returns the artifact that must be kept for a job, if there is one.
func (s *State) JobReference(id JobID) (Reference, bool) { return s.jobs[id].reference() }

// JobReferences is the part of References that names witnesses and proofs.
func (s *State) JobReferences(visit func(JobID, Reference)) {
	for j := range s.allJobs.jobs() {
		if r, ok := j.reference(); ok {
			visit(j.ID, r)
		}
	}
}

// SharedReferences is the part of References that names keys and registered circuits.
func (s *State) SharedReferences(visit func(ArtifactKind, Digest)) {
	for _, id := range slices.SortedFunc(maps.Keys(s.keys), compareVariants) {
		for _, k := range s.keys[id] {
			if !s.isGraceOver(k) || s.liveCountByFingerprint[k.Fingerprint] > 0 {
				visit(VerifyingKeyArtifact, k.VerifyingBlob)
				visit(ProvingKeyArtifact, k.ProvingBlob)
			}
		}
	}
	for _, c := range s.Circuits("") {
		for d := range c.Blobs() {
			visit(CircuitArtifact, d)
		}
	}
}

// JobArtifacts calls visit for the stored witness of every job and for every released proof. endedMS is
// when the job ended, or 0 if it is live. An artifact may be visited more than once.
func (s *State) JobArtifacts(visit func(d Digest, endedMS int64)) {
	for j := range s.allJobs.jobs() {
		if j.HasWitness() {
			visit(j.WitnessDigest, j.FinishedMS)
		}
		if j.State == Released {
			visit(j.Release.ProofDigest, j.FinishedMS)
		}
	}
}

// LostJobs counts the jobs that have failed because their witness or proof was lost.
func (s *State) LostJobs() (count int) {
	for j := range s.finishedJobs.jobs() {
		if j.State == Failed && j.Code == fault.CodeLost {
			count++
		}
	}
	return count
}

// HasWitness reports whether any job in the state, live or finished, has the witness digest d.
func (s *State) HasWitness(d Digest) bool {
	for j := range s.allJobs.jobs() {
		if j.WitnessDigest == d {
			return true
		}
	}
	return false
}

// WitnessQuarantined reports whether the quarantine has an entry for that witness.
func (s *State) WitnessQuarantined(d Digest) bool { return s.checkWitnessNotQuarantined(d) != nil }

// HasCircuitBlob reports whether any registered circuit has a blob with that digest.
func (s *State) HasCircuitBlob(d Digest) bool {
	for _, c := range s.circuits {
		if c.HasBlob(d) {
			return true
		}
	}
	return false
}
