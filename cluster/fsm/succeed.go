package fsm

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"rpp-node/cluster/fault"
)

// Succeed makes the state of a backup one that may take the place of a cluster's present
// state. Jobs, keys and validators are the backup's, but nothing that was stopped since goes
// on because of it: who was removed stays so, no token can be spent again, revoked roots,
// incidents, frozen families, quarantine and dual control stay as they are, and no epoch of keys comes
// again. Members, the heads of their audit chains and the gossip keyring belong to the nodes that
// run, and are the present ones; those that only the backup knows are members again.
func (s *State) Succeed(present *State) *fault.Error {
	if v := s.CommandVersion(); v > present.CommandVersion() {
		return fault.New(fault.CodeNotFinalised, "the backup is of version %d of the log, this cluster has version %d in force", v, present.CommandVersion())
	}
	if present.nowMS != 0 && s.nowMS > present.nowMS+maxLeapMS {
		return fault.New(fault.CodeBackup, "the backup is dated %d hours ahead of this cluster", (s.nowMS-present.nowMS)/maxLeapMS)
	}
	s.version = present.version
	s.minVersion = max(s.minVersion, present.minVersion)
	s.nowMS, s.leap = max(s.nowMS, present.nowMS), leap{}
	s.keyring, s.control, s.tokens = present.keyring, present.control, maps.Clone(present.tokens)
	if err := s.succeedMembers(present); err != nil {
		return err
	}
	for id, v := range present.validators {
		s.succeedValidator(id, v)
	}
	if present.CommandVersion() >= 2 {
		for _, f := range present.families {
			s.succeedEpoch(f)
		}
	}
	for name, f := range present.families {
		if !f.Frozen {
			continue
		}
		next := *f
		if old := s.families[name]; old != nil {
			next.Epoch, next.RotatedMS = old.Epoch, old.RotatedMS
		}
		s.families[name] = &next
	}
	former := s.Incidents()
	s.incidents = maps.Clone(present.incidents)
	for _, i := range former {
		if s.incidents[i.ID] == nil && len(s.incidents) < maxIncidents {
			s.incidents[i.ID] = i
		}
	}
	live := map[string]bool{}
	for j := range s.live.jobs() {
		live[j.ID.String()] = true
	}
	for key, q := range present.quarantine {
		// A spec that the backup has live is tried again: it is its own judge.
		if live[key.subject] && q.Kind == QuarantinedSpec {
			continue
		}
		if len(s.quarantine) < maxQuarantine {
			s.quarantine[key] = q
		}
	}
	return nil
}

// succeedMembers joins both lists of members; the present one counts where they differ.
func (s *State) succeedMembers(present *State) *fault.Error {
	names := map[string]bool{}
	for _, m := range present.members {
		names[m.Name] = true
	}
	former, removed := s.members, s.revoked
	s.members, s.revoked = maps.Clone(present.members), maps.Clone(present.revoked)
	for id, r := range removed {
		if s.members[id] == nil && s.revoked[id] == nil {
			s.revoked[id] = r
		}
	}
	for _, m := range slices.SortedFunc(maps.Values(former), compareMembers) {
		switch {
		case s.members[m.ID] != nil || s.revoked[m.ID] != nil:
		case m.Pool != "": // it was retired since, which leaves no record
		case names[m.Name]: // another node has its place
			s.revoked[m.ID] = &Revocation{ID: m.ID, Name: m.Name, By: "restore", AtMS: s.nowMS}
		default:
			s.members[m.ID] = m
		}
	}
	if len(s.members) > membersMax(s.CommandVersion()) || len(s.revoked) > maxRevoked {
		return fault.New(fault.CodeTooBig, "with the backup's there would be %d members and %d removed ones", len(s.members), len(s.revoked))
	}
	return nil
}

// succeedValidator keeps roots revoked that are revoked now, and leaves spent.
func (s *State) succeedValidator(id ValidatorID, present *Validator) {
	next := &Validator{ID: id}
	if old := s.validators[id]; old != nil {
		next.Registrations = slices.Clone(old.Registrations)
	} else if len(s.validators) >= maxValidators {
		return
	}
	for _, r := range present.Registrations {
		if !r.Revoked && r.NextLeaf == 0 {
			continue
		}
		at, known := slices.BinarySearchFunc(next.Registrations, r.Epoch, func(a Registration, epoch uint64) int { return cmp.Compare(a.Epoch, epoch) })
		for i := range next.Registrations {
			if old := &next.Registrations[i]; old.VRFRoot == r.VRFRoot {
				if known = true; r.Revoked {
					old.Revoked, old.Reason = true, r.Reason
				}
				old.NextLeaf = max(old.NextLeaf, r.NextLeaf)
			}
		}
		if !known {
			r.PublicKey = bytes.Clone(r.PublicKey)
			next.Registrations = slices.Insert(next.Registrations, at, r)
		}
	}
	if extra := len(next.Registrations) - maxRegistrations; extra > 0 {
		next.Registrations = next.Registrations[extra:]
	}
	if len(next.Registrations) > 0 {
		s.validators[id] = next
	}
}
