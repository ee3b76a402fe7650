package policy

import (
	"maps"
	"math"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/internal/replica"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
)

// Keeper gives the cluster settings on every node. On the leader it also decides them, and implements the calls of
// ClusterService that change them.
type Keeper struct {
	Self     *self.Self
	Machine  *fsm.Machine // nil on a worker
	Reports  *reporting.Table
	Own      *Own
	Access   self.Approver
	Commit   self.Committer
	Leader   Leader
	Recorder self.Recorder
	Replica  Replica

	deciding commit.Lock // held from a decision until it is committed
}

// Applied returns the values that apply. Only a voter may call it.
func (k *Keeper) Applied() (a settings.Applied) {
	k.Machine.View(func(s *fsm.State) { a = settings.AppliedIn(s) })
	values := settings.Values(maps.Clone(k.Own.Proposal().Values))
	maps.Copy(values, k.Own.Applied().Values)
	maps.Copy(values, a.Values)
	a.Values = values
	return a
}

// Config returns this voter's configuration with the cluster's values in place of its own. It anticipates the next
// call of Agree, so that a leader that has just started with edited values does not begin with the former values.
func (k *Keeper) Config() config.Config {
	return k.decide(k.Applied(), k.proposals()).Over(k.Self.Config)
}

// value returns one value that applies. Unlike Config, it is cheap enough for every request.
func (k *Keeper) value(key string) (value uint64) {
	known := false
	if k.Machine != nil {
		k.Machine.View(func(s *fsm.State) { value, known = s.Setting(key) })
	}
	if !known {
		value, known = k.Own.Applied().Values[key]
	}
	if !known {
		value = k.Own.Proposal().Values[key]
	}
	return value
}

// SecurityFloor returns the fewest proven bits that a new job of a built-in circuit may have.
func (k *Keeper) SecurityFloor() float64 {
	return math.Float64frombits(k.value(settings.SecurityFloor))
}

// LowestFloor returns the fewest proven bits with which the cluster may have accepted a job.
func (k *Keeper) LowestFloor() float64 {
	floor := k.SecurityFloor()
	if k.Machine != nil {
		k.Machine.View(func(s *fsm.State) { floor = settings.LowestFloor(s, floor) })
	}
	return floor
}

// Storage returns what decides the tenants' storage limits.
func (k *Keeper) Storage() replica.Policy {
	p := replica.Policy{KeepWitnesses: time.Duration(k.value(settings.KeepWitnesses)), QuotaBytes: k.value(settings.Quota)}
	var voters []fsm.NodeID
	if k.Machine != nil {
		k.Machine.View(func(s *fsm.State) { voters = s.Voters() })
	}
	for _, id := range voters {
		if r := k.Reports.FreshOf(id, k.Self.Now()); id != k.Self.ID && r.CapacityBytes > 0 {
			p.OtherCapacities = append(p.OtherCapacities, r.CapacityBytes)
		}
	}
	return p
}

// proposals lists this voter first, and then every other voter that is a member, with or without a vote.
func (k *Keeper) proposals() []settings.Proposal {
	var members []*fsm.Member
	k.Machine.View(func(s *fsm.State) { members = s.Members() })
	list := []settings.Proposal{k.proposalOf(k.Self.Name, k.Own.Proposal())}
	for _, m := range members {
		if m.Role == fsm.RoleVoter && m.ID != k.Self.ID {
			p := k.proposalOf(m.Name, k.Reports.FreshOf(m.ID, k.Self.Now()).Settings)
			p.Older = m.CommandVersion != 0 && m.CommandVersion < fsm.SettingsVersion
			list = append(list, p)
		}
	}
	if len(list) == 1 && k.founding() { // A new cluster takes all its values from its founder.
		list[0].Edited = slices.Collect(maps.Keys(list[0].Values))
	}
	return list
}

// proposalOf ignores an edit of the retention that is older than the latest removal of a member. That member may have
// been the voter that held the edit back, and its removal must not shorten the retention.
func (k *Keeper) proposalOf(voter string, said *internalv1.SettingsProposal) settings.Proposal {
	p := settings.Proposal{Voter: voter, Values: said.GetValues(), Unproposed: said.GetUnproposed()}
	p.Edited = slices.DeleteFunc(slices.Clone(said.GetEdited()), func(key string) bool { return key == settings.KeepProofs })
	retentionEdited := said.GetRetentionEdited() || slices.Contains(said.GetEdited(), settings.KeepProofs)
	if retentionEdited && !k.removedSince(said.GetRetentionEditedMs()) {
		p.Edited = append(p.Edited, settings.KeepProofs)
	}
	return p
}

func (k *Keeper) removedSince(ms int64) (removed bool) {
	k.Machine.View(func(s *fsm.State) {
		removed = slices.ContainsFunc(s.Revocations(), func(r fsm.Revocation) bool { return r.AtMS > ms })
	})
	return removed
}

// decide returns the values that follow from the voters' files. Nobody has confirmed an edit, so it deletes no proof.
func (k *Keeper) decide(present settings.Applied, proposals []settings.Proposal) settings.Values {
	next := settings.Decide(present, proposals)
	former := present.Values[settings.KeepProofs]
	if k.planChange(settings.Named(settings.KeepProofs), former, next[settings.KeepProofs]).proofs > 0 {
		next[settings.KeepProofs] = former
	}
	return next
}

// founding reports whether the cluster has neither stored its first settings nor any job.
func (k *Keeper) founding() (isNew bool) {
	k.Machine.View(func(s *fsm.State) {
		jobs := s.Counters()
		isNew = s.LogVersion() >= fsm.SettingsVersion && len(s.Settings()) == 0 && jobs.Live+jobs.Finished == 0
	})
	return isNew
}
