package access

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Control implements ControlService and the token calls of ClusterService.
type Control struct {
	Self     *self.Self
	Machine  *fsm.Machine
	Keeper   *identity.Keeper
	Commit   self.Committer
	Identity Identity
	View     *view.View

	mu sync.Mutex // held while the approvers change, and while a token that needs approval is created
}

// RequireApproval must be called before every dangerous action. format and args describe the action to the
// approvers. Under dual control, it consumes the caller's approval of exactly that action. If there is no such
// approval, it requests approval and returns an error. The approval is consumed before the action runs, so that
// two concurrent calls cannot share it. A later attempt of the same call needs no new approval.
func (ctl *Control) RequireApproval(ctx context.Context, caller api.Caller, format string, args ...any) error {
	if len(ctl.dualControl().Approvers) == 0 {
		return nil
	}
	by := fsm.NodeID(caller.ID)
	act := fmt.Sprintf(format, args...)
	asked, err := ctl.Commit.Step(ctx, caller, &fsm.AskApproval{By: by, Action: act}, fsm.NewAuditNote("control.ask", "", "act", act))
	if err != nil || asked.Request == nil {
		return err
	}
	r := asked.Request
	if r.IsApproved() {
		_, err := ctl.Commit.Step(ctx, caller, &fsm.CloseRequest{ID: r.ID, By: by}, approvalNote("control.use", ctl.approvalMessage(*r)))
		return err
	}
	refusal := fault.New(fault.CodeApproval, "request %d (%s) has %d of the %d required approvals", r.ID, r.Action, len(r.Approvals), fsm.ApprovalsNeeded)
	refusal.Remedy = fmt.Sprintf("ask the approvers to run 'rpp-node cluster dual-control approve %d', then repeat this command", r.ID)
	return refusal
}

func (ctl *Control) dualControl() (c fsm.DualControl) {
	ctl.Machine.View(func(s *fsm.State) { c = s.DualControl() })
	return c
}

// request finds a request for approval.
func (ctl *Control) request(ctx context.Context, id uint64) (fsm.ApprovalRequest, error) {
	if err := ctl.Commit.Linearize(ctx); err != nil {
		return fsm.ApprovalRequest{}, err
	}
	for _, r := range ctl.dualControl().Requests {
		if r.ID == id {
			return r, nil
		}
	}
	return fsm.ApprovalRequest{}, fsm.NoRequestError(id)
}

func approvalNote(action string, m *rppv1.Approval) fsm.AuditNote {
	return fsm.NewAuditNote(action, fmt.Sprint(m.Id), "act", m.Act, "by", m.By, "consents", strings.Join(m.Consents, " "), "root", fmt.Sprint(m.Root))
}

func (ctl *Control) approvalMessage(r fsm.ApprovalRequest) *rppv1.Approval {
	return &rppv1.Approval{
		Id: r.ID, Act: r.Action, By: ctl.View.NameOf(r.By.String()), UntilMs: r.UntilMS, Consents: ctl.namesOf(r.Approvals), Root: r.RootApproved, Approved: r.IsApproved(),
	}
}

func (ctl *Control) namesOf(ids []fsm.NodeID) (names []string) {
	for _, id := range ids {
		name := ctl.View.NameOf(id.String())
		if ctl.View.Revoked(identity.NodeID(id)) {
			name = "removed-" + id.String()[:16]
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// GetControl returns the approvers, the requests that have not expired, and the users who could be approvers.
func (ctl *Control) GetControl(ctx context.Context, caller api.Caller, _ *rppv1.GetControlRequest) (*rppv1.GetControlResponse, error) {
	if err := ctl.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	control := ctl.dualControl()
	resp := &rppv1.GetControlResponse{Approvers: ctl.namesOf(control.Approvers), Caller: view.UserName(caller.Role, fsm.NodeID(caller.ID))}
	for _, r := range control.Requests {
		if r.UntilMS > ctl.Self.Now().UnixMilli() {
			resp.Requests = append(resp.Requests, ctl.approvalMessage(r))
		}
	}
	ctl.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Role == fsm.RoleOperator || m.Role == fsm.RoleAuditor {
				resp.Candidates = append(resp.Candidates, m.Name)
			}
		}
	})
	slices.Sort(resp.Candidates)
	return resp, nil
}

// SetApprovers replaces the approvers. An empty list turns dual control off. Turning dual control on revokes the
// usable voter and operator tokens, because they were created without approval.
func (ctl *Control) SetApprovers(ctx context.Context, caller api.Caller, req *rppv1.SetApproversRequest) (*rppv1.SetApproversResponse, error) {
	// A change that saw dual control turned off must not commit after a change that turned it on.
	ctl.mu.Lock()
	defer ctl.mu.Unlock()
	if err := ctl.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	ids, err := ctl.approversOf(req.Approvers)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.SetApproversResponse{Approvers: ctl.namesOf(ids)}
	if slices.Equal(ids, ctl.dualControl().Approvers) {
		return resp, nil
	}
	act := "turn dual control off"
	if len(ids) > 0 {
		act = "hand dual control to " + strings.Join(resp.Approvers, ", ")
	}
	if err := ctl.RequireApproval(ctx, caller, "%s", act); err != nil {
		return nil, err
	}
	if len(ctl.dualControl().Approvers) == 0 {
		resp.RevokedTokens, err = ctl.revokeTokens(ctx, caller, "dual control is turned on", func(t fsm.Token) bool { return needsApproval(t.Role) })
		if err != nil {
			return nil, err
		}
	}
	note := fsm.NewAuditNote("control.set", ctl.Self.Cluster, "act", act)
	if _, err := ctl.Commit.Finish(ctx, caller, &fsm.SetApprovers{Approvers: ids}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

// approversOf resolves the names of approvers to sorted IDs. It rejects a set of approvers that could not work.
func (ctl *Control) approversOf(names []string) (ids []fsm.NodeID, err error) {
	for _, name := range names {
		m, err := ctl.View.Member(name)
		if fault.Is(err, fault.CodeNoMember) {
			return nil, fault.New(fault.CodeField, "approvers: no member is named %q; see 'rpp-node cluster dual-control show'", name)
		}
		if err != nil {
			return nil, err
		}
		ids = append(ids, m.ID)
	}
	slices.SortFunc(ids, func(a, b fsm.NodeID) int { return bytes.Compare(a[:], b[:]) })
	ctl.Machine.View(func(s *fsm.State) {
		if refused := s.CheckApprovers(ids); refused != nil {
			err = refused
		}
	})
	return ids, err
}

// Approve records the caller's consent to a request, or the root CA's consent if the call has its signature.
func (ctl *Control) Approve(ctx context.Context, caller api.Caller, req *rppv1.ApproveRequest) (*rppv1.ApproveResponse, error) {
	root := len(req.RootSignature) > 0
	if root {
		control, err := ctl.GetControl(ctx, caller, nil)
		if err != nil {
			return nil, err
		}
		text, err := certs.ConsentText(control, req.Id)
		if err != nil {
			return nil, err
		}
		if !identity.Consents(ctl.Keeper.Current().Roots(), text, req.RootSignature, ctl.Self.Now()) {
			return nil, fault.New(fault.CodeNoApprover, "the signature for request %d is not from a root CA of this cluster", req.Id)
		}
	}
	r, err := ctl.request(ctx, req.Id)
	if err != nil {
		return nil, err
	}
	by := fsm.NodeID(caller.ID)
	if root {
		r.RootApproved = true
	} else if !slices.Contains(r.Approvals, by) {
		r.Approvals = append(slices.Clip(r.Approvals), by)
	}
	expected := &rppv1.ApproveResponse{Request: ctl.approvalMessage(r)}
	done, err := ctl.Commit.Finish(ctx, caller, &fsm.Approve{ID: req.Id, By: by, Root: root}, approvalNote("control.approve", expected.Request), expected)
	if err != nil {
		return nil, err
	}
	return &rppv1.ApproveResponse{Request: ctl.approvalMessage(*done.Request)}, nil // Another approver may have consented meanwhile.
}

// Reject closes a request for approval, so that its action does not run.
func (ctl *Control) Reject(ctx context.Context, caller api.Caller, req *rppv1.RejectRequest) (*rppv1.RejectResponse, error) {
	r, err := ctl.request(ctx, req.Id)
	if err != nil {
		return nil, err
	}
	resp := &rppv1.RejectResponse{Request: ctl.approvalMessage(r)}
	_, err = ctl.Commit.Finish(ctx, caller, &fsm.CloseRequest{ID: req.Id, By: fsm.NodeID(caller.ID)}, approvalNote("control.reject", resp.Request), resp)
	return resp, err
}
