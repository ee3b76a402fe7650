package pki

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// AdmitOperator issues an operator certificate at a voter's request. The voter could sign the certificate itself,
// but this call also records the operator in the replicated state and in the audit log.
func (auth *Authority) AdmitOperator(ctx context.Context, caller api.Caller, req *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error) {
	if auth.Identity.Issuer() == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s cannot issue certificates", auth.Self.Name)
	}
	if err := auth.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	key, spki, err := certs.KeyOfRequest(req.Csr)
	if err != nil {
		return nil, err
	}
	id := fsm.NodeID(identity.NodeIDOf(key))
	put := &fsm.PutMember{NodeID: id, Name: view.UserName(identity.Operator, id), Role: fsm.RoleOperator, PublicKey: spki, Version: auth.Self.Version}
	var votes bool
	var known *fsm.Member
	auth.Machine.View(func(s *fsm.State) {
		votes = slices.Contains(s.Voters(), fsm.NodeID(caller.ID))
		known, _ = s.Member(id)
	})
	switch {
	case !votes:
		return nil, fault.New(fault.CodeDenied, "node %s does not vote, and only a voter can admit an operator", caller.ID.Short())
	case known != nil && known.Role != fsm.RoleOperator:
		return nil, fault.New(fault.CodeDenied, "csr: the key already belongs to %s, which has the role %s", known.Name, known.Role)
	}
	if err := auth.Commit.Founded(ctx); err != nil {
		return nil, err
	}
	chain, err := auth.Identity.Issuer().Issue(req.Csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		return nil, err
	}
	note := fsm.NewAuditNote("operator.admit", put.Name, "until", chain[0].NotAfter.UTC().Format(time.RFC3339))
	if _, err := auth.Commit.Finish(ctx, caller, put, note, nil); err != nil {
		return nil, err
	}
	auth.Commit.Try(ctx, &fsm.SetOperator{Voter: fsm.NodeID(caller.ID), Operator: id}) // The voter's reports say the same.
	return &internalv1.AdmitOperatorResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(auth.Keeper.Current().Roots())}, nil
}
