package node

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// approved stands before every dangerous act, which it is told in the words that approvers
// read. Under dual control it uses up the caller's approval of that very act, or asks for one
// and refuses. The approval goes before the act, so that two calls at once cannot share it.
func (n *Node) approved(ctx context.Context, caller api.Caller, format string, args ...any) error {
	if len(n.dualControl().Approvers) == 0 {
		return nil
	}
	by := fsm.NodeID(caller.ID)
	asked, err := n.propose(ctx, caller, &fsm.AskApproval{By: by, Act: fmt.Sprintf(format, args...)})
	if err != nil || asked.Request == nil {
		return err
	}
	r := asked.Request
	if r.Approved() {
		_, err := n.decide(ctx, caller, "control.use", &fsm.CloseRequest{ID: r.ID, By: by})
		return err
	}
	if !asked.Existing {
		n.record(caller, "control.ask", fmt.Sprint(r.ID), "act", r.Act)
	}
	refusal := fault.New(fault.CodeApproval, "request %d (%s) has the consent of %d of %d approvers", r.ID, r.Act, len(r.Consents), fsm.ConsentsNeeded)
	refusal.Remedy = fmt.Sprintf("have approvers run 'rpp-node cluster dual-control approve %d', then do this again", r.ID)
	return refusal
}

func (n *Node) dualControl() (c fsm.DualControl) {
	n.machine.View(func(s *fsm.State) { c = s.DualControl() })
	return c
}

// decide commits a command about a request, and records it.
func (n *Node) decide(ctx context.Context, caller api.Caller, action string, c fsm.Command) (*rppv1.Approval, error) {
	done, err := n.propose(ctx, caller, c)
	if err != nil {
		return nil, err
	}
	m := n.approvalMessage(*done.Request)
	n.record(caller, action, fmt.Sprint(m.Id), "act", m.Act, "by", m.By, "consents", strings.Join(m.Consents, " "), "root", fmt.Sprint(m.Root))
	return m, nil
}

func (n *Node) approvalMessage(r fsm.Request) *rppv1.Approval {
	return &rppv1.Approval{
		Id: r.ID, Act: r.Act, By: n.nameOf(r.By.String()), UntilMs: r.UntilMS, Consents: n.namesOf(r.Consents), Root: r.Root, Approved: r.Approved(),
	}
}

func (n *Node) namesOf(ids []fsm.NodeID) (names []string) {
	for _, id := range ids {
		name := n.nameOf(id.String())
		if n.revoked(identity.NodeID(id)) {
			name = "removed-" + id.String()[:16]
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// controlService is ControlService.
type controlService struct{ n *Node }

func (c controlService) GetControl(ctx context.Context, caller api.Caller, _ *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error) {
	n := c.n
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	control := n.dualControl()
	resp := &rppv1.GetControlResponse{Approvers: n.namesOf(control.Approvers), Caller: personName(caller.Role, fsm.NodeID(caller.ID))}
	for _, r := range control.Requests {
		if r.UntilMS > n.cfg.Now().UnixMilli() {
			resp.Requests = append(resp.Requests, n.approvalMessage(r))
		}
	}
	n.machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Role == fsm.RoleOperator || m.Role == fsm.RoleAuditor {
				resp.Candidates = append(resp.Candidates, m.Name)
			}
		}
	})
	slices.Sort(resp.Candidates)
	return resp, nil
}

func (c controlService) SetApprovers(ctx context.Context, caller api.Caller, req *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error) {
	n := c.n
	// A change that found dual control off must not land after one that turned it on.
	n.settingApprovers.Lock()
	defer n.settingApprovers.Unlock()
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	ids, err := n.approversOf(req.Approvers)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.SetApproversResponse{Approvers: n.namesOf(ids)}
	if slices.Equal(ids, n.dualControl().Approvers) {
		return resp, nil
	}
	act := "turn dual control off"
	if len(ids) > 0 {
		act = "hand dual control to " + strings.Join(resp.Approvers, ", ")
	}
	if err := n.approved(ctx, caller, "%s", act); err != nil {
		return nil, err
	}
	if len(n.dualControl().Approvers) == 0 {
		resp.RevokedTokens, err = n.revokeTokens(ctx, caller, "dual control is turned on", func(t fsm.Token) bool { return needsApproval(t.Role) })
		if err != nil {
			return nil, err
		}
	}
	if _, err := n.propose(ctx, caller, &fsm.SetApprovers{Approvers: ids}); err != nil {
		return nil, err
	}
	n.record(caller, "control.set", n.member.Cluster, "act", act)
	return resp, nil
}

// approversOf finds the people of a policy, and refuses one that could not work.
func (n *Node) approversOf(names []string) (ids []fsm.NodeID, err error) {
	for _, name := range names {
		m, err := n.memberOf(name)
		if err != nil {
			return nil, fault.New(fault.CodeField, "approvers: nobody is called %q: see 'rpp-node cluster dual-control show'", name)
		}
		ids = append(ids, m.ID)
	}
	slices.SortFunc(ids, func(a, b fsm.NodeID) int { return bytes.Compare(a[:], b[:]) })
	n.machine.View(func(s *fsm.State) {
		if refused := s.CheckApprovers(ids); refused != nil {
			err = refused
		}
	})
	return ids, err
}

func (c controlService) Approve(ctx context.Context, caller api.Caller, req *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error) {
	n := c.n
	root := len(req.RootSignature) > 0
	if root {
		control, err := c.GetControl(ctx, caller, nil)
		if err != nil {
			return nil, err
		}
		text, err := consentText(control, req.Id)
		if err != nil {
			return nil, err
		}
		if !identity.Consents(n.keeper.Current().Roots(), text, req.RootSignature, n.cfg.Now()) {
			return nil, fault.New(fault.CodeNoApprover, "no root of this cluster has signed request %d", req.Id)
		}
	}
	m, err := n.decide(ctx, caller, "control.approve", &fsm.Approve{ID: req.Id, By: fsm.NodeID(caller.ID), Root: root})
	return &rppv1.ApproveResponse{Request: m}, err
}

func (c controlService) Reject(ctx context.Context, caller api.Caller, req *rppv1.RejectRequest) (*rppv1.RejectResponse, error) {
	m, err := c.n.decide(ctx, caller, "control.reject", &fsm.CloseRequest{ID: req.Id, By: fsm.NodeID(caller.ID)})
	return &rppv1.RejectResponse{Request: m}, err
}

// consentText is what the root signs of a request. Its number alone could come again after a
// recovery.
func consentText(control *rppv1.GetControlResponse, id uint64) (string, error) {
	for _, r := range control.Requests {
		if r.Id == id {
			return fmt.Sprintf("%d %d %s %s", r.Id, r.UntilMs, r.By, r.Act), nil
		}
	}
	return "", fsm.NoRequest(id)
}

// RootConsent is the root's signature for a request. The root stays here.
func RootConsent(ctx context.Context, to *Caller, root *identity.CA, id uint64) ([]byte, error) {
	control, err := to.Control.GetControl(ctx, connect.NewRequest(&rppv1.GetControlRequest{}))
	if err != nil {
		return nil, err
	}
	text, err := consentText(control.Msg, id)
	if err != nil {
		return nil, err
	}
	return root.Consent(text), nil
}
