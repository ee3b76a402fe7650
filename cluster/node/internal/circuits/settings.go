package circuits

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// Configure replaces the settings. Under dual control, it needs approval to enable registered circuits or to lower
// a floor, because the cluster then accepts more. Disabling them and raising a floor never need approval.
func (svc *Service) Configure(ctx context.Context, caller api.Caller, req *rppv1.ConfigureCircuitsRequest) (*rppv1.ConfigureCircuitsResponse, error) {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var former fsm.CircuitPolicy
	svc.Machine.View(func(s *fsm.State) { former = s.CircuitPolicy() })
	next := fsm.CircuitPolicy{Enabled: req.Settings.Enabled, ConjecturedBits: req.Settings.FloorConjecturedBits, ProvenBits: req.Settings.FloorProvenBits}
	resp := &rppv1.ConfigureCircuitsResponse{Settings: settingsMessage(next)}
	if next == former {
		return resp, nil
	}
	if acceptsMore(former, next) {
		if err := svc.Access.RequireApproval(ctx, caller, "set registered circuits to %s", describe(next)); err != nil {
			return nil, err
		}
	}
	note := fsm.NewAuditNote("circuit.configure", "settings", "now", describe(next), "former", describe(former))
	if _, err := svc.Commit.Finish(ctx, caller, &fsm.SetCircuitPolicy{CircuitPolicy: next}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

func acceptsMore(former, next fsm.CircuitPolicy) bool {
	return next.Enabled && !former.Enabled || next.ConjecturedBits < former.ConjecturedBits || next.ProvenBits < former.ProvenBits
}

func describe(p fsm.CircuitPolicy) string {
	state := "disabled"
	if p.Enabled {
		state = "enabled"
	}
	return fmt.Sprintf("%s, with floors of %d conjectured and %d proven bits", state, p.ConjecturedBits, p.ProvenBits)
}

func settingsMessage(p fsm.CircuitPolicy) *rppv1.CircuitSettings {
	return &rppv1.CircuitSettings{Enabled: p.Enabled, FloorConjecturedBits: p.ConjecturedBits, FloorProvenBits: p.ProvenBits}
}
