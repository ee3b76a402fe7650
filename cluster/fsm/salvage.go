package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
)

// Salvage says what is left of a cluster that has lost every voter.
type Salvage struct {
	Header
	Voter    NodeID            // the only one, from here on
	HasProof func(Digest) bool // whether a released proof is still there
}

// Salvaged says what that has meant.
type Salvaged struct {
	Removed  []*Member // the former voters: their certificates count no more
	UnderWay []*Job    // that had been accepted: their witnesses are gone
	Unproved []*Job    // that had been released: their proofs are gone
}

// Salvage makes the state of a backup that of the cluster which goes on from it. No log has
// this step: it happens before the first entry of a new one, on the only node.
//
// Jobs whose bytes are lost end as failed. Submitting them again, under the same key, proves
// them again.
func (s *State) Salvage(by Salvage) (*Salvaged, *fault.Error) {
	s.nowMS, s.leap = max(s.nowMS, by.NowMS), leap{}
	s.voters = []NodeID{by.Voter}
	// Nobody has the key that gossip was encrypted with, nor the tokens that were handed out.
	s.keyring = GossipKeyring{}
	for id, k := range s.tokens {
		if !k.Spent {
			delete(s.tokens, id)
		}
	}
	s.control.Requests = nil // an approval may have been used after the backup
	// The backup may know of fewer leaves than have signed.
	for id, v := range s.validators {
		next := &Validator{ID: id, Registrations: slices.Clone(v.Registrations)}
		for i := range next.Registrations {
			next.Registrations[i].NextLeaf = maxLeaf
		}
		s.validators[id] = next
	}
	t := &change{State: s, actor: by.Actor}
	out := &Salvaged{}
	for _, m := range s.Members() {
		if m.Role != RoleVoter {
			continue
		}
		t.applied++
		if err := (&RemoveMember{NodeID: m.ID}).apply(t); err != nil {
			return nil, err
		}
		out.Removed = append(out.Removed, m)
	}
	for _, j := range s.LiveJobs() {
		t.applied++
		fail := &FailJob{Job: j.ID, Code: fault.CodeLost, Reason: "every voter was lost, and the witness with them"}
		if err := fail.apply(t); err != nil {
			return nil, err
		}
		out.UnderWay = append(out.UnderWay, j)
	}
	for j := range s.ended.jobs() {
		if j.State == Released && !by.HasProof(j.Release.ProofDigest) {
			out.Unproved = append(out.Unproved, j)
		}
	}
	for i, old := range out.Unproved {
		next := *old
		next.State, next.Release = Failed, nil
		next.Code, next.Reason = fault.CodeLost, "every voter was lost, and the proof with them"
		s.replace(old, &next)
		s.totals.Released--
		s.totals.Failed++
		out.Unproved[i] = next.clone()
	}
	t.applied++
	return out, (&Finalise{Version: CommandVersion}).apply(t)
}
