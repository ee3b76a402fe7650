package policy

import (
	"context"
	"maps"
	"math"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Keeper gives the cluster settings on every node. On the leader it also applies them, and implements the call of
// ClusterService that changes them.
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

// Config returns this voter's configuration with the cluster's values in place of its own.
func (k *Keeper) Config() config.Config { return k.Applied().Values.Over(k.Self.Config) }

// OwnConfig is like Config, but keeps this voter's own limits.
func (k *Keeper) OwnConfig() config.Config { return k.Own.configUnder(k.Applied()) }

// FirstCommands returns the commands that give a new cluster the values of this voter's file.
func (k *Keeper) FirstCommands() (commands []fsm.Command) {
	k.Machine.View(func(s *fsm.State) {
		if len(settings.Unsettled(s)) > 0 {
			commands = k.Own.configured.Commands(s)
		}
	})
	return commands
}

// Apply gives the cluster's values to the scheduler and to the answers to reports. Only the leader may call it.
func (k *Keeper) Apply(ctx context.Context) error {
	release, err := k.deciding.Acquire(ctx)
	if err != nil {
		return err
	}
	defer release()
	return k.apply(ctx)
}

func (k *Keeper) apply(ctx context.Context) error {
	if err := k.Commit.Founded(ctx); err != nil { // An empty state would look like stored data that lacks the settings.
		return err
	}
	if err := k.migrate(ctx); err != nil {
		return err
	}
	applied := k.Applied()
	k.Own.Learn(applied)
	c := applied.Values.Over(k.Self.Config)
	return k.Leader.Configure(ctx, SchedulerConfig(c, k.Self.Build), Heartbeat(c))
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
	if k.Machine == nil {
		return p
	}
	var voters []*fsm.Member
	k.Machine.View(func(s *fsm.State) {
		for _, id := range s.Voters() {
			if m, ok := s.Member(id); ok && id != k.Self.ID {
				voters = append(voters, m)
			}
		}
	})
	p.OtherCapacities = map[string]uint64{}
	for _, m := range voters {
		if r := k.Reports.FreshOf(m.ID, k.Self.Now()); r.CapacityBytes > 0 {
			p.OtherCapacities[m.Name] = r.CapacityBytes
		}
	}
	return p
}

// reports lists this voter first, and then every other voter that is a member, with or without a vote.
func (k *Keeper) reports() []settings.Report {
	var members []*fsm.Member
	k.Machine.View(func(s *fsm.State) { members = s.Members() })
	list := []settings.Report{reportOf(k.Self.Name, k.Own.Proposal())}
	for _, m := range members {
		if m.Role == fsm.RoleVoter && m.ID != k.Self.ID {
			list = append(list, reportOf(m.Name, k.Reports.FreshOf(m.ID, k.Self.Now()).Settings))
		}
	}
	return list
}

func reportOf(voter string, said *internalv1.SettingsProposal) settings.Report {
	return settings.Report{Voter: voter, Values: said.GetValues(), Unproposed: said.GetUnproposed(), Omitted: said.GetOmitted()}
}
