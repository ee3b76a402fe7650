package policy

import (
	"context"
	"strconv"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/state/fsm"
)

// SetSetting gives a setting an operator's value, or its default.
func (k *Keeper) SetSetting(ctx context.Context, caller api.Caller, req *rppv1.SetSettingRequest) (*rppv1.SetSettingResponse, error) {
	s, err := settings.Settable(req.Key)
	if err != nil {
		return nil, err
	}
	if err := k.Commit.Founded(ctx); err != nil {
		return nil, err
	}
	if err := k.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	release, err := k.deciding.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	if err := k.migrate(ctx); err != nil { // The former value must be that of the migration.
		return nil, err
	}
	l := k.listing()
	value, err := l.requested(s, req)
	if err != nil {
		return nil, err
	}
	former := l.applied.Values[s.Key]
	endsOverride := req.ToDefault && !s.AllowsOwnLimit() // Otherwise the nodes' own limits would replace the default.
	if value == former && l.applied.IsOverridden(s.Key) != endsOverride {
		return &rppv1.SetSettingResponse{Setting: l.describe(s), Former: s.Text(former)}, nil
	}

	p := k.planChange(s, former, value)
	command := &fsm.OverrideSetting{Setting: fsm.Setting{Key: s.Key, Value: value}, Reset: endsOverride}
	command.Header = fsm.Header{NowMS: k.Self.Now().UnixMilli(), Actor: commit.Actor(caller)}
	resp := &rppv1.SetSettingResponse{
		Setting: l.after(command).describe(s), Former: s.Text(former), DeletedProofs: uint32(p.proofs), DeletedJobs: uint32(p.jobs),
	}
	if req.DryRun {
		return resp, nil
	}
	if err := k.permit(ctx, caller, p, req.Confirm); err != nil {
		return nil, err
	}
	if err := k.override(ctx, caller, command, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

// requested returns the value that a request asks for, if it is valid.
func (l listing) requested(s *settings.Setting, req *rppv1.SetSettingRequest) (value uint64, err error) {
	if req.ToDefault {
		value = s.Default()
	} else if value, err = s.Parse(req.Value); err != nil {
		return 0, err
	}
	return value, s.Check(value, l.applied.Values)
}

// override commits and audits an operator's change, and applies it on this leader.
func (k *Keeper) override(ctx context.Context, caller api.Caller, c *fsm.OverrideSetting, resp *rppv1.SetSettingResponse) error {
	if c.Key == settings.SecurityFloor {
		var remember fsm.Command
		floor := k.SecurityFloor()
		k.Machine.View(func(s *fsm.State) { remember = settings.RememberFloor(s, floor) })
		if _, err := k.Commit.ProposeAs(ctx, k.Self.Name, remember); err != nil {
			return err
		}
	}
	note := fsm.NewAuditNote(changeAction, c.Key, "value", resp.Setting.Value, "former", resp.Former, "origin", resp.Setting.Origin)
	if resp.DeletedProofs > 0 {
		note = note.With("proofs", strconv.Itoa(int(resp.DeletedProofs)))
	}
	if _, err := k.Commit.Finish(ctx, caller, c, note, resp); err != nil {
		return err
	}
	k.logChange(c.Key, resp.Setting.Value, resp.Former)
	if err := k.apply(ctx); err != nil {
		k.Self.Log.Debug("the leader will apply the setting later", "error", err)
	}
	return nil
}
