package fsm

import (
	"cmp"
	"maps"
	"slices"

	"rpp-node/cluster/fault"
)

// MergeForRestore makes the state of a backup one that may take the place of a cluster's present
// state. Jobs, circuit keys and registered circuits are the backup's, but nothing that was stopped
// since goes on because of it: who was removed stays so, no token can be spent again, voting keys,
// incidents, frozen families, quarantine and dual control stay as they are, and no epoch of keys comes
// again. Members, the heads of their audit chains and the gossip keyring belong to the nodes that
// run, and are the present ones; those that only the backup knows are members again.
func (s *State) MergeForRestore(present *State) *fault.Error {
	if v := s.LogVersion(); v > present.LogVersion() {
		return fault.New(fault.CodeNotFinalised, "the backup has log version %d, but this cluster uses version %d", v, present.LogVersion())
	}
	if present.nowMS != 0 && s.nowMS > present.latestMS()+maxJumpMS {
		return fault.New(fault.CodeBackup, "the backup's timestamp is %d hours ahead of this cluster's clock", (s.nowMS-present.nowMS)/maxJumpMS)
	}
	recovered := s.recovery.recoveredMS != 0 || present.recovery.recoveredMS != 0
	s.version, s.recovery = present.version, present.recovery
	s.issuer = present.issuer
	s.outcomes = slices.Clone(present.outcomes)
	s.minCircuitVersion = max(s.minCircuitVersion, present.minCircuitVersion)
	if present.circuitPolicy.isSet {
		s.circuitPolicy = present.circuitPolicy
	}
	s.nowMS, s.jump = max(s.nowMS, present.nowMS), clockJump{}
	s.keyring, s.dualControl, s.tokens = present.keyring, present.dualControl, maps.Clone(present.tokens)
	if err := s.mergeMembers(present, recovered); err != nil {
		return err
	}
	s.mergeValidators(present)
	if present.LogVersion() >= 2 {
		for _, f := range present.families {
			s.mergeEpoch(f)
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
	fromBackup := s.Incidents()
	s.incidents = maps.Clone(present.incidents)
	for _, i := range fromBackup {
		if s.incidents[i.ID] == nil && len(s.incidents) < maxIncidents {
			s.incidents[i.ID] = i
		}
	}
	s.mergeSettings(present)
	s.mergeTenants(present)
	s.mergeQuarantine(present)
	return nil
}

// mergeTenants joins the settings and the usage of both states. The present record counts where both have a record.
// A tenant's usage comes from one state only, because the states may have merged its periods differently.
func (s *State) mergeTenants(present *State) {
	settings, usage, used := s.TenantSettings(), s.Usage(""), present.UsageTotals()
	s.tenantSettings, s.usage, s.usageBatch = maps.Clone(present.tenantSettings), maps.Clone(present.usage), present.usageBatch
	for _, v := range settings {
		if s.tenantSettings[v.Name] == nil && len(s.tenantSettings) < maxTenantSettings {
			s.tenantSettings[v.Name] = &v
		}
	}
	for _, u := range usage {
		if _, known := used[u.Tenant]; !known {
			s.addUsage(u.key(), u.Amounts)
		}
	}
}

// mergeMembers joins both lists of members; the present one counts where they differ. recovered says that
// a recovery precedes one of the states.
func (s *State) mergeMembers(present *State, recovered bool) *fault.Error {
	names := map[string]bool{}
	for _, m := range present.members {
		names[m.Name] = true
	}
	fromBackup, removed := s.members, s.revoked
	s.members, s.revoked = maps.Clone(present.members), maps.Clone(present.revoked)
	for id, r := range removed {
		if s.members[id] == nil && s.revoked[id] == nil {
			s.revoked[id] = r
		}
	}
	lost := map[NodeID]bool{} // the voters on the other side of a recovery, and their operators
	for _, m := range fromBackup {
		if m.Role == RoleVoter && recovered && s.members[m.ID] == nil {
			lost[m.ID], lost[m.Operator] = true, true
		}
	}
	for _, m := range slices.SortedFunc(maps.Values(fromBackup), compareMembers) {
		switch {
		case s.members[m.ID] != nil || s.revoked[m.ID] != nil:
		case m.Pool != "": // it was retired since, which leaves no record
		case lost[m.ID], names[m.Name]: // in the second case, another node has its place
			s.revoked[m.ID] = &Revocation{ID: m.ID, Name: m.Name, By: "restore", AtMS: s.nowMS}
		default:
			s.members[m.ID] = m
		}
	}
	if len(s.members) > membersMax(s.LogVersion()) || len(s.revoked) > maxRevoked {
		return fault.New(fault.CodeTooBig, "after the restore, the cluster would have %d members and %d removed nodes", len(s.members), len(s.revoked))
	}
	return nil
}

// mergeValidators keeps the present registrations of every validator, because only they tell which
// leaves are spent and which keys are revoked. The keys of a validator that only the backup knows
// may have signed since the backup, so they sign no more.
func (s *State) mergeValidators(present *State) {
	fromBackup := s.Validators()
	s.validators = maps.Clone(present.validators)
	for _, v := range fromBackup {
		if s.validators[v.ID] == nil && len(s.validators) < maxValidators {
			s.validators[v.ID] = v.withAllLeavesSpent()
		}
	}
}

// mergeQuarantine keeps every present entry, and ends the backup's live jobs that an entry forbids.
func (s *State) mergeQuarantine(present *State) {
	fromBackup := s.Quarantine()
	s.quarantine = maps.Clone(present.quarantine)
	for _, q := range fromBackup {
		if s.quarantine[q.key()] == nil && len(s.quarantine) < maxQuarantine {
			s.quarantine[q.key()] = &q
		}
	}
	for _, live := range s.liveRecords() {
		for _, sub := range live.Subscriptions {
			q := cmp.Or(s.quarantine[witnessKey(live.WitnessDigest)], s.quarantine[specKey(sub.Tenant, live.ID)])
			if j := s.jobs[live.ID]; q != nil && j != nil && j.IsLive() {
				s.transitionOutsideLog().withdrawSubscriptions(j, WithdrawnByQuarantine, q.Reason, func(x Subscription) bool { return x.Tenant == sub.Tenant })
			}
		}
	}
	if len(s.LiveAggregations()) > 0 {
		s.transitionOutsideLog().failQuarantinedAggregations()
	}
}
