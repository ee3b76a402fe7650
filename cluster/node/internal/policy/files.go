package policy

import (
	"context"
	"maps"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/internal/settings"
)

// Agree commits and applies the values that follow from the voters' proposals. Only the leader may call it.
func (k *Keeper) Agree(ctx context.Context) error {
	release, err := k.deciding.Acquire(ctx)
	if err != nil {
		return err
	}
	defer release()
	return k.agree(ctx)
}

func (k *Keeper) agree(ctx context.Context) error {
	if present := k.Applied(); !maps.Equal(k.decide(present, k.proposals()), present.Values) {
		if err := k.takeProposals(ctx); err != nil {
			return err
		}
	}
	applied := k.Applied()
	if err := k.storeMissing(ctx, applied.Values); err != nil {
		return err
	}
	k.Own.Learn(applied)
	c := applied.Values.Over(k.Self.Config)
	return k.Leader.Configure(ctx, SchedulerConfig(c, k.Self.Build), Heartbeat(c))
}

// takeProposals decides again from a state that is known to be current, and so has every proof and every override.
func (k *Keeper) takeProposals(ctx context.Context) error {
	if err := k.Commit.Linearize(ctx); err != nil {
		return err
	}
	present, proposals := k.Applied(), k.proposals()
	next := k.decide(present, proposals)
	for _, s := range settings.All {
		if next[s.Key] == present.Values[s.Key] {
			continue
		}
		if err := k.change(ctx, k.Self.Name, &s, next[s.Key], proposals); err != nil {
			return err
		}
	}
	return nil
}

// ApplySettings applies every value that all voters have, whether or not it was edited.
func (k *Keeper) ApplySettings(ctx context.Context, caller api.Caller, req *rppv1.ApplySettingsRequest) (*rppv1.ApplySettingsResponse, error) {
	if err := k.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	release, err := k.deciding.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	present, proposals := k.Applied(), k.proposals()
	var plans []settingChange
	for _, s := range settings.All {
		if value, ok := proposed(&s, present, proposals); ok {
			plans = append(plans, k.planChange(&s, present.Values[s.Key], value))
		}
	}
	for _, p := range plans { // A refusal must change nothing.
		if err := k.permit(ctx, caller, p, req.GetConfirm()); err != nil {
			return nil, err
		}
	}
	for _, p := range plans {
		if err := k.change(ctx, commit.Actor(caller), p.setting, p.value, proposals); err != nil {
			return nil, err
		}
	}
	return &rppv1.ApplySettingsResponse{Settings: k.Describe()}, nil
}

// proposed returns the value that ApplySettings would give a setting, or false if it would leave it unchanged.
func proposed(s *settings.Setting, present settings.Applied, proposals []settings.Proposal) (uint64, bool) {
	value, agreed := s.Agreed(proposals)
	return value, agreed && value != present.Values[s.Key] && s.FilesMayApply(value, present)
}

// change commits and audits a new value from the voters' files.
func (k *Keeper) change(ctx context.Context, who string, s *settings.Setting, value uint64, proposals []settings.Proposal) (err error) {
	applied := k.Applied()
	former := s.Text(applied.Values[s.Key])
	details := []string{"value", s.Text(value), "former", former, "voters", votersWith(proposals, s.Key, value)}
	var command fsm.Command
	k.Machine.View(func(state *fsm.State) { command = settings.Command(state, s.Key, value) })
	founding := len(proposals) == 1 && k.founding()
	switch {
	case command == nil:
		k.Recorder.RecordAs(who, changeAction, s.Key, details...)
	case founding: // The former value is only the initial value of an empty state.
		_, err = k.Commit.ProposeAs(ctx, who, command)
	default:
		_, err = k.Commit.StepAs(ctx, who, command, fsm.NewAuditNote(changeAction, s.Key, details...))
	}
	if err != nil {
		return err
	}
	if !founding {
		k.logChange(s.Key, s.Text(value), former)
	}
	applied.Values[s.Key] = value
	k.Own.Learn(applied)
	return nil
}

// storeMissing commits the values that apply but are not in the state yet, as after the founding or an upgrade.
func (k *Keeper) storeMissing(ctx context.Context, values settings.Values) error {
	var stored settings.Values
	var canStore bool
	k.Machine.View(func(s *fsm.State) {
		stored = settings.Stored(s)
		canStore = s.LogVersion() >= fsm.SettingsVersion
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

// votersWith names the voters that propose a value.
func votersWith(proposals []settings.Proposal, key string, value uint64) string {
	var names []string
	for _, p := range proposals {
		if proposed, known := p.Values[key]; known && proposed == value {
			names = append(names, p.Voter)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}
