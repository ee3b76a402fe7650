package fsm

import (
	"iter"
	"time"
)

// A tenant may use only a limited amount of each voter's disk. A voter adds up that use from two sources:
//
//   - The tenant's Account, which this file computes from the replicated state. It covers jobs and registered circuits.
//   - The voter's own ledger of the files that it has stored for the tenant (ledger.go in package replica). It also has
//     files of which the state knows nothing, such as the witness of a failed submission.
//
// Most files are in both. To count them once, the voter asks the Account whether it includes a file of the ledger.

// File is an artifact (a witness, a proof or a blob of a circuit) that a voter stores for a tenant.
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

// Account is a tenant's Space at one moment, and reports which files that Space includes. It refers to the State, so it
// is valid only during the Machine.View call in which it was made.
type Account struct {
	Space

	state  *State
	tenant string
	nowMS  int64
	// The voter may still have the witness of a job that ended after keptAfterMS. Older witnesses do not count.
	keptAfterMS int64
	blobs       map[Digest]bool // the blobs of the tenant's circuits
}

// SpaceOf returns the disk space that a tenant occupies at nowMS, on a voter that keeps a witness for keepWitnesses
// after the end of its job.
func (s *State) SpaceOf(tenant string, nowMS int64, keepWitnesses time.Duration) Space {
	return s.AccountOf(tenant, nowMS, keepWitnesses).Space
}

// AccountOf is like SpaceOf, but returns an Account, which also reports which files the space includes.
//
// A witness still counts after its job has ended: for keepWitnesses, and then for the 3 minutes (discardDelayMS) that a
// voter may take to delete it. The end of the job is rounded down to the minute. For example, at 12:30:00 and with
// keepWitnesses of 10 minutes, the cut-off is 12:17:00. A job that ended at 12:18:00 counts, and one that ended at
// 12:17:40 does not.
func (s *State) AccountOf(tenant string, nowMS int64, keepWitnesses time.Duration) *Account {
	keptAfterMS := nowMS - keepWitnesses.Milliseconds() - discardDelayMS
	a := &Account{state: s, tenant: tenant, nowMS: nowMS, keptAfterMS: keptAfterMS, blobs: map[Digest]bool{}}
	if u := s.spaceByTenant[tenant]; u != nil {
		a.Space = u.Space
		// Add the witnesses of recently finished jobs, which the state totals by the minute in which they ended.
		firstMinute := (max(keptAfterMS, -1) + minuteMS) / minuteMS
		a.Witnesses += u.witnessBytesEndedIn(firstMinute, s.latestMS()/minuteMS)
	}
	// An aggregation is a tree of jobs that combine proofs, and its nodes become jobs gradually. Reserve space for the
	// proofs of those that are still to come.
	a.Reserved += uint64(s.unsubmittedNodes[tenant]) * NodeProofBytes
	for d := range a.discarded() {
		a.Proofs += d.proofBytes
		a.Witnesses += d.witnessBytes
	}
	for _, c := range s.circuitsByTenant[tenant] { // Map order does not affect a sum.
		a.addCircuit(c)
	}
	return a
}

// addCircuit adds the blobs of a circuit to the account. Equal blobs count once, because a voter stores them once.
func (a *Account) addCircuit(c *Circuit) {
	for d, bytes := range c.Blobs() {
		if !a.blobs[d] {
			a.blobs[d] = true
			a.Circuits += bytes
		}
	}
}

// discarded yields the tenant's jobs that were deleted early (see Discarded) within the last discardDelayMS. They are
// gone from the state, but the voter may still have their files. If a job's witness had already stopped counting, the
// yielded record has no witness.
func (a *Account) discarded() iter.Seq[Discarded] {
	return func(yield func(Discarded) bool) {
		if a.state.discardedCounts[a.tenant] == 0 {
			return
		}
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

// DiscardedFiles calls visit for the witness and the proof of each discarded job that the Space still includes. The
// digest is zero if the job has no such file, or if its witness no longer counts.
func (a *Account) DiscardedFiles(visit func(Digest)) {
	for d := range a.discarded() {
		visit(d.Witness)
		visit(d.Proof)
	}
}

// Includes reports whether the Space includes a file as part of a circuit or of the file's job.
func (a *Account) Includes(f File) bool { return a.blobs[f.Digest] || a.IncludesForJob(f) }

// IncludesForJob reports whether the Space includes a file as the witness or the proof of the job f.Job. Any proof of a
// live (waiting or running) job is included, because the Space has a reservation for that proof.
func (a *Account) IncludesForJob(f File) bool {
	j := a.state.jobs[f.Job]
	switch {
	case j == nil || !j.IsKnownTo(a.tenant):
		return false
	case f.Kind == ProofArtifact:
		return j.IsLive() || j.Release != nil && j.Release.ProofDigest == f.Digest
	}
	isWitness := j.HasWitness() && j.WitnessDigest == f.Digest
	endMinuteMS := j.FinishedMS / minuteMS * minuteMS // rounded down, as in AccountOf
	return isWitness && (j.IsLive() || endMinuteMS > a.keptAfterMS)
}
