package fsm

import (
	"cmp"
	"maps"
	"slices"

	"rpp-node/cluster/fault"
)

// MergeForRestore prepares s, the state of a backup, to replace the present state of a running cluster. It modifies
// only s.
//
// Jobs, circuit keys and registered circuits come from the backup. However, a restore must not allow anything again
// that was stopped after the backup was made:
//   - Removed members stay removed, and a spent join token cannot be used again.
//   - Validators' signing keys, incidents, quarantine entries and dual control (the approval of dangerous commands)
//     keep their present records.
//   - A family (a group of built-in circuits) that an operator has frozen stays frozen.
//   - From log version 2 on, the epoch (generation) of a family's keys does not go back, so no epoch is used twice.
//
// The members, the heads of their audit logs and the gossip keyring describe the running nodes, so they come from the
// present state. Members that only the backup knows become members again; mergeMembers has the exceptions.
func (s *State) MergeForRestore(present *State) *fault.Error {
	if v := s.LogVersion(); v > present.LogVersion() {
		return fault.New(fault.CodeNotFinalised, "the backup has log version %d, but this cluster uses version %d", v, present.LogVersion())
	}
	// A restore never sets the clock back, so the cluster would adopt a backup's time even if it is far in the future.
	// maxJumpMS is one hour.
	if present.nowMS != 0 && s.nowMS > present.latestMS()+maxJumpMS {
		return fault.New(fault.CodeBackup, "the backup's timestamp is %d hours ahead of this cluster's clock", (s.nowMS-present.nowMS)/maxJumpMS)
	}
	recovered := s.recovery.recoveredMS != 0 || present.recovery.recoveredMS != 0
	// The log version, the certificate issuer and the outcomes of recent API calls also belong to the running cluster.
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
	if present.LogVersion() >= keyEpochsVersion {
		for _, f := range present.families {
			s.mergeEpoch(f)
		}
	}
	s.mergeFreezes(present)
	s.mergeIncidents(present)
	s.mergeSettings(present)
	s.mergeTenants(present)
	s.mergeQuarantine(present)
	return nil
}

// mergeFreezes copies each freeze from the present state, but keeps the epoch that s already has.
func (s *State) mergeFreezes(present *State) {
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
}

// mergeIncidents keeps the present incidents, and adds those that only the backup knows, up to maxIncidents.
func (s *State) mergeIncidents(present *State) {
	fromBackup := s.Incidents()
	s.incidents = maps.Clone(present.incidents)
	for _, i := range fromBackup {
		if s.incidents[i.ID] == nil && len(s.incidents) < maxIncidents {
			s.incidents[i.ID] = i
		}
	}
}

// mergeTenants merges the tenants' settings and usage of both states. Where both have a record, the present record
// wins. A tenant's usage comes from one state only, because the states may have merged its hours into days
// differently (usage.go).
func (s *State) mergeTenants(present *State) {
	settings, usage, used := s.TenantSettings(), s.Usage(""), present.UsageTotals()
	s.tenantSettings, s.usage, s.usageBatch = maps.Clone(present.tenantSettings), maps.Clone(present.usage), present.usageBatch
	s.usageTotals = present.UsageTotals()
	s.usageMergedDay = 0
	s.recordSum = nil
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

// mergeMembers merges the members and the revocations of both states. Where they differ, the present state wins.
// recovered is true if either state descends from a recovery (see Recover), which replaces all voters.
//
// A member that only the backup knows becomes a member again, unless it is revoked, it is a worker of a pool (pool.go),
// a recovery has replaced it, or a present member has its name.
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
	lost := map[NodeID]bool{} // the backup's voters that a recovery has replaced, and their operators
	for _, m := range fromBackup {
		if m.Role == RoleVoter && recovered && s.members[m.ID] == nil {
			lost[m.ID], lost[m.Operator] = true, true
		}
	}
	for _, m := range slices.SortedFunc(maps.Values(fromBackup), compareMembers) {
		switch {
		case s.members[m.ID] != nil || s.revoked[m.ID] != nil:
		case m.Pool != "": // This pool worker was retired after the backup, which leaves no revocation.
		case lost[m.ID], names[m.Name]: // In the second case, another node has taken the member's name.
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

// mergeValidators keeps the present registrations of every validator, because only they show which one-time leaves of
// its signing keys are spent and which keys are revoked. The keys of a validator that only the backup knows may have
// signed since the backup, so all their leaves are marked as spent.
func (s *State) mergeValidators(present *State) {
	fromBackup := s.Validators()
	s.validators = maps.Clone(present.validators)
	for _, v := range fromBackup {
		if s.validators[v.ID] == nil && len(s.validators) < maxValidators {
			s.validators[v.ID] = v.withAllLeavesSpent()
		}
	}
}

// mergeQuarantine keeps every present quarantine entry, and adds the backup's entries up to the limit. It then
// withdraws each subscription (a tenant's request for a live job) that an entry forbids, and fails the affected
// aggregations.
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
			// Look the job up again, because an earlier withdrawal may have replaced its record or ended it.
			if j := s.jobs[live.ID]; q != nil && j != nil && j.IsLive() {
				s.transitionOutsideLog().withdrawSubscriptions(j, WithdrawnByQuarantine, q.Reason, func(x Subscription) bool { return x.Tenant == sub.Tenant })
			}
		}
	}
	if len(s.LiveAggregations()) > 0 {
		s.transitionOutsideLog().failQuarantinedAggregations()
	}
}
