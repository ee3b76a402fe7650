package policy

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/state/fsm"
)

const (
	// changeAction is the audit action of every change of a setting.
	changeAction = "settings.change"
	// deletionHorizon is how far a plan looks ahead. An operator could hardly save a proof that expires within that time.
	deletionHorizon = time.Hour
)

// settingChange is a change of one setting that an operator has asked for.
type settingChange struct {
	setting       *settings.Setting
	former, value uint64
	// The change deletes these finished jobs and proofs within the deletionHorizon, and proofsAtOnce of them at once.
	jobs, proofs, proofsAtOnce int
}

func (k *Keeper) planChange(s *settings.Setting, former, value uint64) settingChange {
	p := settingChange{setting: s, former: former, value: value}
	if s.Key == settings.KeepProofs && value < former {
		k.Machine.View(func(state *fsm.State) {
			nowMS := max(k.Self.Now().UnixMilli(), state.NowMS())
			_, p.proofsAtOnce = state.CountExpiring(time.Duration(value), nowMS)
			p.jobs, p.proofs = state.CountExpiring(time.Duration(value), nowMS+deletionHorizon.Milliseconds())
		})
	}
	return p
}

// permit refuses a plan that lacks its confirmation or its approval. The confirmation comes first, because an approval
// can be used only once.
func (k *Keeper) permit(ctx context.Context, caller api.Caller, p settingChange, confirmed bool) error {
	s := p.setting
	if p.proofs > 0 && !confirmed {
		refusal := fault.New(fault.CodeUnconfirmed, "changing %s from %s to %s would delete %s", s.Key, s.Text(p.former), s.Text(p.value), p.deletions())
		refusal.Remedy = "save the proofs that you need with 'rpp-node cluster backup', and repeat the command with --yes"
		return refusal
	}
	if s.Guarded && s.Safer(p.former, p.value) {
		return k.Access.RequireApproval(ctx, caller, "set %s to %s", s.Key, s.Text(p.value))
	}
	return nil
}

func (p settingChange) deletions() string {
	proofs := fmt.Sprintf("%d proofs", p.proofs)
	if p.proofs == 1 {
		proofs = "1 proof"
	}
	switch p.proofsAtOnce {
	case p.proofs:
		return proofs + " at once"
	case 0:
		return proofs + " within an hour"
	}
	return fmt.Sprintf("%s within an hour, %d of them at once", proofs, p.proofsAtOnce)
}

func (k *Keeper) logChange(key, value, former string) {
	k.Self.Log.Info("a cluster setting has changed", "key", key, "value", value, "former", former)
}
