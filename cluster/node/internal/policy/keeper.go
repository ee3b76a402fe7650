package policy

import (
	"context"
	"maps"
	"slices"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
)

// Keeper decides the cluster settings on the leader, and implements ClusterService.ApplySettings.
type Keeper struct {
	Self     *self.Self
	Machine  *fsm.Machine
	Reports  *reporting.Table
	Own      *Own
	Commit   self.Committer
	Leader   Leader
	Recorder self.Recorder

	deciding sync.Mutex // held from a decision until it is committed
}

// Values returns the values that apply.
func (k *Keeper) Values() settings.Values {
	v := settings.Values(maps.Clone(k.Own.Proposal().Values))
	maps.Copy(v, k.Own.Applied())
	k.Machine.View(func(s *fsm.State) { maps.Copy(v, settings.Stored(s)) })
	return v
}

// Config returns this node's configuration with the cluster's values in place of its own. It anticipates the next
// call of Agree, so that a leader that has just started with edited values does not begin with the former values.
func (k *Keeper) Config() config.Config {
	return settings.Decide(k.Values(), k.proposals()).Over(k.Self.Config)
}

// proposals lists this voter first, and then every other voter that is a member, with or without a vote.
func (k *Keeper) proposals() []settings.Proposal {
	var members []*fsm.Member
	k.Machine.View(func(s *fsm.State) { members = s.Members() })
	list := []settings.Proposal{k.proposalOf(k.Self.Name, k.Own.Proposal())}
	reports := k.Reports.Fresh(k.Self.Now())
	for _, m := range members {
		if m.Role == fsm.RoleVoter && m.ID != k.Self.ID {
			p := k.proposalOf(m.Name, reports[m.ID].Settings)
			p.Older = m.CommandVersion != 0 && m.CommandVersion < fsm.SettingsVersion
			list = append(list, p)
		}
	}
	if len(list) == 1 && k.founding() { // A new cluster takes all its values from its founder.
		list[0].Edited = slices.Collect(maps.Keys(list[0].Values))
	}
	return list
}

func (k *Keeper) proposalOf(voter string, said *internalv1.SettingsProposal) settings.Proposal {
	p := settings.Proposal{Voter: voter, Values: said.GetValues(), Edited: said.GetEdited()}
	if slices.Contains(p.Edited, settings.KeepProofs) && k.removedSince(said.GetRetentionEditedMs()) {
		return p.WithoutRetentionEdit()
	}
	return p
}

func (k *Keeper) removedSince(ms int64) (removed bool) {
	k.Machine.View(func(s *fsm.State) {
		for _, r := range s.Revocations() {
			removed = removed || r.AtMS > ms
		}
	})
	return removed
}

// founding reports whether the cluster has neither stored its first settings nor any job.
func (k *Keeper) founding() (isNew bool) {
	k.Machine.View(func(s *fsm.State) {
		jobs := s.Counters()
		isNew = s.CommandVersion() >= fsm.SettingsVersion && len(s.Settings()) == 0 && jobs.Live+jobs.Finished == 0
	})
	return isNew
}

// Agree commits and applies the values that follow from the voters' proposals. Only the leader may call it.
func (k *Keeper) Agree(ctx context.Context) error {
	k.deciding.Lock()
	defer k.deciding.Unlock()
	present, proposals := k.Values(), k.proposals()
	next := settings.Decide(present, proposals)
	for _, s := range settings.All {
		if next[s.Key] == present[s.Key] {
			continue
		}
		if err := k.change(ctx, k.Self.Name, s, next[s.Key], proposals); err != nil {
			return err
		}
	}
	if err := k.storeMissing(ctx, next); err != nil {
		return err
	}
	k.Own.Learn(next)
	c := next.Over(k.Self.Config)
	return k.Leader.Configure(ctx, SchedulerConfig(c, k.Self.Build), Heartbeat(c))
}

// change commits and audits a new value of one setting.
func (k *Keeper) change(ctx context.Context, who string, s settings.Setting, value uint64, proposals []settings.Proposal) (err error) {
	values := k.Values()
	details := []string{"value", s.Text(value), "former", s.Text(values[s.Key]), "voters", votersWith(proposals, s.Key, value)}
	var command fsm.Command
	k.Machine.View(func(state *fsm.State) { command = settings.Command(state, s.Key, value) })
	founding := len(proposals) == 1 && k.founding()
	switch {
	case command == nil:
		k.Recorder.RecordAs(who, "settings.change", s.Key, details...)
	case founding: // The former value is only the initial value of an empty state.
		_, err = k.Commit.ProposeAs(ctx, who, command)
	default:
		_, err = k.Commit.StepAs(ctx, who, command, fsm.NewNote("settings.change", s.Key, details...))
	}
	if err != nil {
		return err
	}
	if !founding {
		k.Self.Log.Info("a cluster setting has changed", "key", s.Key, "value", s.Text(value), "former", s.Text(values[s.Key]))
	}
	values[s.Key] = value
	k.Own.Learn(values)
	return nil
}

// storeMissing commits the values that apply but are not in the state yet, as after the founding or an upgrade.
func (k *Keeper) storeMissing(ctx context.Context, values settings.Values) error {
	var stored settings.Values
	var canStore bool
	k.Machine.View(func(s *fsm.State) {
		stored = settings.Stored(s)
		canStore = s.CommandVersion() >= fsm.SettingsVersion
	})
	var missing []fsm.Setting
	for _, s := range settings.All {
		if _, ok := stored[s.Key]; !ok {
			missing = append(missing, fsm.Setting{Key: s.Key, Value: values[s.Key]})
		}
	}
	if !canStore || len(missing) == 0 {
		return nil
	}
	_, err := k.Commit.ProposeAs(ctx, k.Self.Name, &fsm.PutSettings{Settings: missing})
	return err
}
