package fsm

import (
	"iter"
	"time"
)

// File is an artifact that a voter stores for a tenant.
type File struct {
	Kind   ArtifactKind
	Digest Digest
	Bytes  uint64
	Job    JobID // zero for the blob of a circuit
}

// Files lists the blobs of a circuit.
func (b CircuitBlobs) Files() (files []File) {
	for d, bytes := range b.Blobs() {
		files = append(files, File{Kind: CircuitArtifact, Digest: d, Bytes: bytes})
	}
	return files
}

// Account is a tenant's Space, and tells which files that Space includes. It is valid only within the View that made it.
type Account struct {
	Space

	state  *State
	tenant string
	nowMS  int64
	// keptAfterMS is the earliest end of a job whose witness the voter may still have.
	keptAfterMS int64
	blobs       map[Digest]bool // of the tenant's circuits
}

// SpaceOf returns what a tenant occupies at a time, on a voter that keeps witnesses for that long after their job's end.
func (s *State) SpaceOf(tenant string, nowMS int64, keepWitnesses time.Duration) Space {
	return s.AccountOf(tenant, nowMS, keepWitnesses).Space
}

// AccountOf is SpaceOf with the files that the space includes.
func (s *State) AccountOf(tenant string, nowMS int64, keepWitnesses time.Duration) *Account {
	keptAfterMS := nowMS - keepWitnesses.Milliseconds() - discardDelayMS
	a := &Account{state: s, tenant: tenant, nowMS: nowMS, keptAfterMS: keptAfterMS, blobs: map[Digest]bool{}}
	if u := s.spaceByTenant[tenant]; u != nil {
		a.Space = u.Space
		for minute, bytes := range u.witnessBytesByEndMinute { // a sum: any order
			if minute*minuteMS > a.keptAfterMS {
				a.Witnesses += bytes
			}
		}
	}
	a.Reserved += uint64(s.unsubmittedNodes[tenant]) * NodeProofBytes
	for d := range a.discarded() {
		a.Proofs += d.proofBytes
		a.Witnesses += d.witnessBytes
	}
	for key, c := range s.circuits { // a sum: any order
		if key.tenant == tenant {
			a.addCircuit(c)
		}
	}
	return a
}

// addCircuit counts equal blobs once, because a voter stores them once.
func (a *Account) addCircuit(c *Circuit) {
	for d, bytes := range c.Blobs() {
		if !a.blobs[d] {
			a.blobs[d] = true
			a.Circuits += bytes
		}
	}
}

// discarded yields the tenant's discarded jobs that still count, without the witnesses that have expired anyway.
func (a *Account) discarded() iter.Seq[Discarded] {
	return func(yield func(Discarded) bool) {
		for _, d := range a.state.discarded {
			if d.tenant != a.tenant || d.AtMS+discardDelayMS <= a.nowMS {
				continue
			}
			if d.endedMS <= a.keptAfterMS {
				d.Witness, d.witnessBytes = Digest{}, 0
			}
			if !yield(d) {
				return
			}
		}
	}
}

// DiscardedFiles calls visit for the witnesses and proofs of discarded jobs that the Space still includes.
func (a *Account) DiscardedFiles(visit func(Digest)) {
	for d := range a.discarded() {
		visit(d.Witness)
		visit(d.Proof)
	}
}

// Includes reports whether the Space includes a file as part of a circuit or of the file's job.
func (a *Account) Includes(f File) bool { return a.blobs[f.Digest] || a.IncludesForJob(f) }

// IncludesForJob reports whether the Space includes a file as part of its job. The reservation of a live job stands for its proof.
func (a *Account) IncludesForJob(f File) bool {
	j := a.state.jobs[f.Job]
	switch {
	case j == nil || !j.IsKnownTo(a.tenant):
		return false
	case f.Kind == ProofArtifact:
		return j.IsLive() || j.Release != nil && j.Release.ProofDigest == f.Digest
	}
	isWitness := j.HasWitness() && j.WitnessDigest == f.Digest
	endMinuteMS := j.FinishedMS / minuteMS * minuteMS
	return isWitness && (j.IsLive() || endMinuteMS > a.keptAfterMS)
}
