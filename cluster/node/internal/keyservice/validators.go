package keyservice

import (
	"context"
	"fmt"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// RegisterValidator registers the calling validator's keys for an epoch, and revokes earlier VRF roots if the
// request asks for that. A repeated call performs only the steps that are still missing.
func (ks *Service) RegisterValidator(ctx context.Context, caller api.Caller, req *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error) {
	id := fsm.ValidatorID(caller.ID)
	if err := ks.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	rotation := fsm.Rotation{
		Keys:         fsm.RegisterValidator{ID: id, PublicKey: req.PublicKey, VRFRoot: fsm.Digest(req.VrfRoot), Epoch: req.Epoch},
		RevokeReason: req.RevokeReason, NewlyGenerated: req.Fresh,
	}
	var refused *fault.Error
	if ks.Machine.View(func(st *fsm.State) { refused = rotation.Validate(st) }); refused != nil {
		return nil, refused
	}
	resp := &rppv1.RegisterValidatorResponse{}
	for {
		var step fsm.Command
		epochs := map[fsm.Digest]uint64{}
		ks.Machine.View(func(st *fsm.State) {
			step = rotation.NextStep(st)
			if v, ok := st.Validator(id); ok {
				for _, k := range validatorKeys(v) {
					if epochs[fsm.Digest(k.VrfRoot)] = k.Epoch; k.Epoch == req.Epoch {
						resp.Keys = k
					}
				}
			}
		})
		if step == nil { // a call that changes nothing writes neither to the log nor to the audit log
			resp.Revoked = max(resp.Revoked, ks.Commit.Outcome(caller).Count)
			return resp, nil
		}
		note := fsm.NewAuditNote("vrf.rotate", id.String(), "epoch", fmt.Sprint(req.Epoch), "root", rotation.Keys.VRFRoot.String())
		revoke, revokes := step.(*fsm.RevokeVRFRoot)
		if revokes {
			note = fsm.NewAuditNote("vrf.revoke", id.String(), "epoch", fmt.Sprint(epochs[revoke.VRFRoot]), "root", revoke.VRFRoot.String(), "reason", req.RevokeReason)
		}
		done, err := ks.Commit.Step(ctx, caller, step, note)
		if err != nil {
			return nil, err
		}
		if revokes && len(done.Events) > 0 { // A concurrent identical call may have performed this step first.
			resp.Revoked++
		}
	}
}

// SpendLeaf records that the calling validator has used a leaf of its key.
func (ks *Service) SpendLeaf(ctx context.Context, caller api.Caller, req *rppv1.SpendLeafRequest) (*rppv1.SpendLeafResponse, error) {
	resp := &rppv1.SpendLeafResponse{}
	spend := &fsm.SpendLeaf{ID: fsm.ValidatorID(caller.ID), PublicKey: req.PublicKey, Leaf: req.Leaf}
	_, err := ks.Commit.Finish(ctx, caller, spend, fsm.AuditNote{}, resp)
	return resp, err
}

// listedValidators is the maximum number of validators in a response.
const listedValidators = 1000

// ListValidators lists the registered keys of all validators, or only the caller's if req.Own is set.
func (ks *Service) ListValidators(ctx context.Context, caller api.Caller, req *rppv1.ListValidatorsRequest) (*rppv1.ListValidatorsResponse, error) {
	if err := ks.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListValidatorsResponse{}
	var err error
	ks.Machine.View(func(st *fsm.State) {
		if req.Own {
			if v, ok := st.Validator(fsm.ValidatorID(caller.ID)); ok {
				resp.Validators = validatorKeys(v)
			}
			return
		}
		all := st.Validators()
		if len(all) > listedValidators {
			err = fault.New(fault.CodeTooBig, "the cluster has %d validators, but a response can list at most %d; request only your own keys", len(all), listedValidators)
			return
		}
		for _, v := range all {
			resp.Validators = append(resp.Validators, validatorKeys(v)...)
		}
	})
	return resp, err
}

func validatorKeys(v *fsm.Validator) (list []*rppv1.ValidatorKeys) {
	for _, r := range v.Registrations {
		list = append(list, &rppv1.ValidatorKeys{
			Validator: v.ID[:], Epoch: r.Epoch, ServesFrom: r.Epoch + fsm.ActivationDelayEpochs, PublicKey: r.PublicKey, VrfRoot: r.VRFRoot[:],
			Revoked: r.Revoked, Reason: r.Reason, RegisteredMs: r.AtMS, NextLeaf: r.NextLeaf,
		})
	}
	return list
}
