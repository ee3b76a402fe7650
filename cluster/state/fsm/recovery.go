package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// A recovery rebuilds a cluster that has lost every voter. It starts from the state in a backup, on a single new voter.
// A restore, in contrast, installs a backup in a cluster that is still running (restore.go). Both edit the backup's
// state directly, without log entries, and both use FailLost to end the jobs whose files no longer exist.

// RecoveryOptions describes what is left of a cluster that has lost every voter, and how to recover it.
type RecoveryOptions struct {
	Header
	Voter    NodeID            // the only voter of the recovered cluster
	HasProof func(Digest) bool // reports whether a released proof is still stored
	// HasCircuit reports whether a blob of a registered circuit is still stored. Nil means that all are lost.
	HasCircuit func(Digest) bool
	// HasWitness reports whether the witness of an unfinished job is still stored. Nil means that all are lost.
	HasWitness func(Digest) bool
	// An operator is a member that may administer the cluster, and a voter's data directory can hold an operator's
	// private key (Member.Operator). KeepOperators keeps those operators, who are otherwise removed with the voters.
	KeepOperators bool
	// Isolated makes a copy of the cluster for a recovery drill. The copy has another root certificate and none of the
	// former members.
	Isolated bool
}

func (opts *RecoveryOptions) isStored(kind ArtifactKind, d Digest) bool {
	var has func(Digest) bool
	switch kind {
	case ProofArtifact:
		has = opts.HasProof
	case CircuitArtifact:
		has = opts.HasCircuit
	case WitnessArtifact:
		has = opts.HasWitness
	}
	return has != nil && has(d)
}

// RecoveryResult describes what Recover has changed.
type RecoveryResult struct {
	Removed []*Member // the former voters, whose certificates are no longer valid
	// Operators lists the operators whose keys are in the former voters' data directories. They are removed, unless
	// RecoveryOptions.KeepOperators is set and Isolated is not.
	Operators []*Member
	// OperatorsKnown is false if the backup is too old to record the voters' operators.
	OperatorsKnown bool
	Lost
	Extension RetentionExtension // the finished jobs that would have expired soon, and are kept for longer
}

// Recover turns the state of a backup into the initial state of the recovered cluster. This step is in no log. It runs
// on the cluster's only node, before the first entry of the new log. It also enables the newest log version.
//
// Jobs whose witness or proof is lost end as failed. Submitting such a job again, under the same idempotency key,
// proves it again.
func (s *State) Recover(opts RecoveryOptions) (*RecoveryResult, *fault.Error) {
	s.nowMS, s.jump = max(s.nowMS, opts.NowMS), clockJump{}
	s.voters = []NodeID{opts.Voter}
	// The key that encrypted gossip is lost, and so are the secrets of the join tokens that were handed out.
	s.keyring = GossipKeyring{}
	for id, k := range s.tokens {
		if !k.Spent {
			delete(s.tokens, id)
		}
	}
	s.issuer = Issuer{} // The intermediate CA's private key was lost with the voters.
	s.outcomes = nil    // These are the results that were kept for retried API calls.
	// An approval of a dangerous command may be used only once, and may have been used since the backup.
	s.dualControl.Requests = nil
	// A validator's signing key consists of one-time keys (leaves), and more leaves may have signed since the backup.
	for id, v := range s.validators {
		s.validators[id] = v.withAllLeavesSpent()
	}
	t := &transition{State: s, actor: opts.Actor}
	out := &RecoveryResult{OperatorsKnown: s.LogVersion() >= IssuerVersion}
	out.Removed, out.Operators = s.votersAndTheirOperators()
	leaving := out.Removed
	if !opts.KeepOperators {
		leaving = slices.Concat(out.Removed, out.Operators)
	}
	if opts.Isolated {
		leaving = s.Members()
		s.recovery.roots, s.dualControl = nil, DualControl{}
	}
	// The removals, and the Finalise that enables the newest log version, are applied like log entries, each at the
	// next index.
	for _, m := range leaving {
		t.applied++
		if err := (&RemoveMember{NodeID: m.ID}).apply(t); err != nil {
			return nil, err
		}
	}
	out.Lost = s.FailLost("every voter was lost", opts.isStored)
	out.Extension = s.ExtendExpired(func(JobID) bool { return true })
	s.recovery.recoveredMS = opts.NowMS
	t.applied++
	return out, (&Finalise{Version: CommandVersion}).apply(t)
}

// votersAndTheirOperators lists the members that are voters, and the operators whose keys are in those voters' data
// directories.
func (s *State) votersAndTheirOperators() (voters, operators []*Member) {
	members := s.Members()
	onVoter := map[NodeID]bool{}
	for _, m := range members {
		if m.Role == RoleVoter {
			voters = append(voters, m)
			onVoter[m.Operator] = true
		}
	}
	for _, m := range members {
		if m.Role == RoleOperator && onVoter[m.ID] {
			operators = append(operators, m)
		}
	}
	return voters, operators
}

// Lost lists the jobs of a backup that have failed because their artifacts are gone.
type Lost struct {
	Unfinished   []*Job    // jobs that were live, and whose witness or circuit is gone
	MissingProof []*Job    // jobs that were released, and whose proof or circuit is gone
	Circuits     []Circuit // registrations that were removed, because a blob and all of their proofs are gone
}

// FailLost fails the jobs of a backup whose witness or proof is not stored any more, and the unfinished jobs of a
// registered (user-defined) circuit that has lost a blob. Submitting such a job again proves it again. An aggregation,
// which combines the proofs of several jobs, fails if it needs such a job. cause begins the reason of each failure.
//
// FailLost must not be called on a state that is in use.
func (s *State) FailLost(cause string, isStored func(ArtifactKind, Digest) bool) (lost Lost) {
	incomplete, dropped := s.dropIncompleteCircuits(isStored)
	lost.Circuits = dropped
	lost.Unfinished = s.failJobsWithLostInput(cause, incomplete, isStored)
	lost.MissingProof = s.failJobsWithLostProof(cause, isStored)
	// Pass the failures on to the aggregations that need these jobs.
	for _, j := range lost.MissingProof {
		s.transitionOutsideLog().propagateJobEnd(j)
	}
	s.failLostAggregations(cause)
	return lost
}

// dropIncompleteCircuits finds the circuits that have lost a blob, and drops those of them that have no stored proof.
func (s *State) dropIncompleteCircuits(isStored func(ArtifactKind, Digest) bool) (incomplete map[circuitKey]bool, dropped []Circuit) {
	incomplete = map[circuitKey]bool{}
	for _, c := range s.Circuits("") {
		lacksBlob := slices.ContainsFunc(c.Files(), func(f File) bool { return !isStored(CircuitArtifact, f.Digest) })
		if !lacksBlob {
			continue
		}
		incomplete[c.key()] = true
		// A released job needs its circuit's registration, so the registration stays while any proof is stored. The
		// tenant restores the blobs by registering the circuit again.
		if !s.hasStoredProof(c, isStored) {
			s.deleteCircuit(c.key())
			dropped = append(dropped, c)
		}
	}
	return incomplete, dropped
}

// failJobsWithLostInput fails the unfinished jobs whose witness or circuit is gone. It returns copies of their
// records from before the failure.
func (s *State) failJobsWithLostInput(cause string, incomplete map[circuitKey]bool, isStored func(ArtifactKind, Digest) bool) (failed []*Job) {
	for _, j := range s.liveRecords() {
		// A job without a stored witness has no witness to lose. For example, the witness of an attached job comes from
		// the submitting program, which may still be running.
		lacksWitness := j.HasWitness() && !isStored(WitnessArtifact, j.WitnessDigest)
		missing := "witness"
		if !lacksWitness {
			if key, _ := j.circuitKey(); !incomplete[key] && !s.lacksCircuit(j) {
				continue
			}
			missing = "circuit"
		}
		next := *j
		next.Code, next.Reason = fault.CodeLost, cause+", and the "+missing+" is gone"
		s.transitionOutsideLog().finishJob(j, &next, Failed)
		failed = append(failed, j.clone())
	}
	return failed
}

// failJobsWithLostProof fails the released jobs whose proof or circuit is gone. It returns copies of their new records.
func (s *State) failJobsWithLostProof(cause string, isStored func(ArtifactKind, Digest) bool) (failed []*Job) {
	for j := range s.finishedJobs.jobs() {
		if j.State == Released && (!isStored(ProofArtifact, j.Release.ProofDigest) || s.lacksCircuit(j)) {
			failed = append(failed, j)
		}
	}
	// These jobs have already finished, so they are rewritten in place and moved between the totals.
	for i, old := range failed {
		next := *old
		next.State, next.Release = Failed, nil
		next.clearFetched()
		next.Code, next.Reason = fault.CodeLost, cause+", and the proof is gone"
		s.replaceJob(old, &next)
		s.totals.Released--
		s.totals.Failed++
		failed[i] = next.clone()
	}
	return failed
}

// hasStoredProof reports whether the proof of any released job of a circuit is still stored.
func (s *State) hasStoredProof(c Circuit, isStored func(ArtifactKind, Digest) bool) bool {
	for id := range s.jobsByCircuit[c.key()].finished { // The result does not depend on the map's order.
		if j := s.jobs[id]; j.State == Released && isStored(ProofArtifact, j.Release.ProofDigest) {
			return true
		}
	}
	return false
}

// failLostAggregations fails the released aggregations whose root has lost its proof, so that they can be submitted
// again. An aggregation that was appended to a history (history.go) stays released, because it must not be appended
// twice.
func (s *State) failLostAggregations(cause string) {
	for _, a := range s.Aggregations("") {
		if a.State == Released && a.History == "" && s.stateOf(a.Root) != Released {
			next := a.withFailure(fault.CodeLost, cause+", and the proof is gone", a.Root)
			next.State = Failed
			s.replaceAggregation(a.ID, &next)
		}
	}
}

// transitionOutsideLog returns a transition that can end jobs of a backup without a log entry. A job must end at a
// later index than the index at which it was accepted, so the applied index may advance by one. That is safe, because
// installing the backup takes a log index too.
func (s *State) transitionOutsideLog() *transition {
	if live := s.liveJobs.entries; len(live) > 0 {
		s.applied = max(s.applied, live[len(live)-1].index+1)
	}
	return &transition{State: s}
}
