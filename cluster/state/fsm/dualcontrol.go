package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Under dual control, an operator cannot perform a dangerous action alone. A request goes through these commands:
//   - AskApproval opens the request, which expires after requestLifetimeMS.
//   - Approve adds an approval. The request is approved when ApprovalsNeeded approvers have agreed, or when the holder
//     of the cluster's root CA key has agreed. A requester who is an approver counts as one of them.
//   - CloseRequest removes the request when it is used, withdrawn or rejected.
//
// The state machine only records the requests. The leader checks IsApproved before it performs the action.

// ApprovalsNeeded is the number of approvers who must agree to a dangerous action.
const ApprovalsNeeded = 2

// DualControl lists the approvers, and the requests for their approval. Approvers are identified by their keys, never
// by role. An operator may be able to obtain a second certificate with the operator role, from a join token or from a
// renewal on a voter's machine, but that certificate does not count as a second approver. The slices are replaced,
// never modified in place.
type DualControl struct {
	Approvers []NodeID          // sorted; empty while dual control is off
	Requests  []ApprovalRequest // oldest first
}

// ApprovalRequest is an operator's request to perform an action. Once it is approved, the operator may perform the
// action once.
type ApprovalRequest struct {
	ID           uint64   // the log index of the entry that opened the request
	Action       string   // a description with every detail that distinguishes the action from other actions
	By           NodeID   // the requester
	UntilMS      int64    // when the request expires
	Approvals    []NodeID // sorted; includes the requester if the requester is an approver
	RootApproved bool     // the holder of the root CA key has agreed, in place of the approvers
}

// IsApproved reports whether the action may be performed.
func (r ApprovalRequest) IsApproved() bool {
	return r.RootApproved || len(r.Approvals) >= ApprovalsNeeded
}

// DualControl returns a copy of the approvers and the requests. Some of the requests may have expired.
func (s *State) DualControl() DualControl {
	c := DualControl{slices.Clone(s.dualControl.Approvers), slices.Clone(s.dualControl.Requests)}
	for i := range c.Requests {
		c.Requests[i].Approvals = slices.Clone(c.Requests[i].Approvals)
	}
	return c
}

func serializeApprovers(w *wire.Coder, list *[]NodeID) {
	wire.List(w, list, MaxApprovers, "approvers", func(id *NodeID) { w.Fixed(id[:], "approver") })
}

func (c *DualControl) serialize(w *wire.Coder) {
	serializeApprovers(w, &c.Approvers)
	wire.List(w, &c.Requests, maxRequests, "requests", func(r *ApprovalRequest) {
		w.U64(&r.ID, "request")
		w.Text(&r.Action, maxReasonBytes, "act")
		w.Fixed(r.By[:], "by")
		w.Millis(&r.UntilMS, "until")
		serializeApprovers(w, &r.Approvals)
		w.Bool(&r.RootApproved, "root")
	})
}

func (c *DualControl) hasApprover(id NodeID) bool { return slices.Contains(c.Approvers, id) }

// CheckApprovers checks a new list of approvers, which must be sorted. The list must either be empty, or name at least
// ApprovalsNeeded different members, because fewer could never approve a request. Each must be an operator or an
// auditor.
func (s *State) CheckApprovers(list []NodeID) *fault.Error {
	if len(list) > 0 && (len(list) < ApprovalsNeeded || !isStrictlyAscending(list, compareNodeIDs)) {
		return fault.New(fault.CodeField, "approvers: name at least %d different users", ApprovalsNeeded)
	}
	for _, id := range list {
		switch m := s.members[id]; {
		case m == nil:
			return fault.New(fault.CodeNoMember, "approver %s is not a member", id)
		case m.Role != RoleOperator && m.Role != RoleAuditor:
			return fault.New(fault.CodeField, "approvers: %s has the role %s, but approvers must be operators or auditors", m.Name, m.Role)
		}
	}
	return nil
}

// checkDualControl checks the invariants of the approvers and the requests.
func (s *State) checkDualControl() error {
	c := &s.dualControl
	byID := func(a, b ApprovalRequest) int { return cmp.Compare(a.ID, b.ID) }
	if !isStrictlyAscending(c.Approvers, compareNodeIDs) || !isStrictlyAscending(c.Requests, byID) {
		return errors.New("dual control: records are out of order or duplicated")
	}
	isNotApprover := func(id NodeID) bool { return !c.hasApprover(id) }
	for _, r := range c.Requests {
		if !isStrictlyAscending(r.Approvals, compareNodeIDs) || slices.ContainsFunc(r.Approvals, isNotApprover) {
			return fmt.Errorf("request %d: the approvals are not a valid set of approvers", r.ID)
		}
	}
	return nil
}

// SetApprovers replaces the approvers. An empty list turns dual control off. If the list changes, all requests are
// dropped.
type SetApprovers struct {
	Header
	Approvers []NodeID // sorted
}

func (*SetApprovers) kind() kind { return kindSetApprovers }

func (c *SetApprovers) serialize(w *wire.Coder) { serializeApprovers(w, &c.Approvers) }

func (c *SetApprovers) apply(t *transition) *fault.Error {
	if err := t.CheckApprovers(c.Approvers); err != nil {
		return err
	}
	if !slices.Equal(c.Approvers, t.dualControl.Approvers) {
		t.dualControl.Approvers = slices.Clone(c.Approvers)
		t.setRequests(nil)
	}
	return nil
}

func (t *transition) setRequests(list []ApprovalRequest) {
	t.dualControl.Requests = list
	t.emit(Event{Kind: DualControlChanged})
}

// dropApprovals cancels the requests and approvals of a removed user. Approvers still lists the user's
// key, so that removing approvers never turns dual control off.
func (t *transition) dropApprovals(removed NodeID) {
	var list []ApprovalRequest
	for _, r := range t.dualControl.Requests {
		if r.By != removed {
			r.Approvals = slices.DeleteFunc(slices.Clone(r.Approvals), func(id NodeID) bool { return id == removed })
			list = append(list, r)
		}
	}
	t.dualControl.Requests = list
}

// canApprove reports whether a user is an approver and is still a member.
func (s *State) canApprove(id NodeID) bool {
	return s.dualControl.hasApprover(id) && s.members[id] != nil
}

// openRequests returns a copy of the requests without those that have expired. It uses the command's timestamp if that
// is later than the state's clock, which lags after the cluster has been off (see advanceClock).
func (t *transition) openRequests() []ApprovalRequest {
	isExpired := func(r ApprovalRequest) bool { return r.UntilMS <= max(t.nowMS, t.commandTimeMS) }
	return slices.DeleteFunc(slices.Clone(t.dualControl.Requests), isExpired)
}

// findRequest returns openRequests, and the index in that list of the request with that ID.
func (t *transition) findRequest(id uint64) ([]ApprovalRequest, int, *fault.Error) {
	list := t.openRequests()
	at := slices.IndexFunc(list, func(r ApprovalRequest) bool { return r.ID == id })
	if at < 0 {
		return nil, 0, NoRequestError(id)
	}
	return list, at, nil
}

// NoRequestError returns the error for a request that is not open.
func NoRequestError(id uint64) *fault.Error {
	return fault.New(fault.CodeNoEntry, "request %d does not exist: it was used or rejected, or it has expired; see 'rpp-node cluster dual-control show'", id)
}

func (t *transition) setResultRequest(r ApprovalRequest) {
	r.Approvals = slices.Clone(r.Approvals)
	t.result.Request = &r
}

// AskApproval returns a user's open request for an action in Result.Request, and opens the request if there is none. If
// dual control is off, Result.Request is nil.
type AskApproval struct {
	Header
	By     NodeID
	Action string
}

func (*AskApproval) kind() kind { return kindAskApproval }

func (c *AskApproval) serialize(w *wire.Coder) {
	w.Fixed(c.By[:], "by")
	w.Text(&c.Action, maxReasonBytes, "act")
}

func (c *AskApproval) apply(t *transition) *fault.Error {
	if len(t.dualControl.Approvers) == 0 {
		return nil
	}
	list := t.openRequests()
	ownCount := 0
	for _, r := range list {
		if r.By != c.By {
			continue
		}
		if r.Action == c.Action {
			t.result.Existing = true
			t.setResultRequest(r)
			return nil
		}
		ownCount++
	}
	if ownCount >= maxRequestsPerUser || len(list) >= maxRequests {
		return fault.New(fault.CodeTooBig, "the limit is %d open requests per user and %d in total: reject some requests", maxRequestsPerUser, maxRequests)
	}
	untilMS := min(max(t.nowMS, t.commandTimeMS)+requestLifetimeMS, wire.MaxMillis)
	r := ApprovalRequest{ID: t.applied, Action: c.Action, By: c.By, UntilMS: untilMS}
	if t.canApprove(c.By) {
		r.Approvals = []NodeID{c.By}
	}
	t.setRequests(append(list, r))
	t.setResultRequest(r)
	return nil
}

// Approve adds the approval of the user By to a request. If Root is set, it adds the approval of the root CA key
// instead, whose signature the leader has checked.
type Approve struct {
	Header
	ID   uint64
	By   NodeID
	Root bool
}

func (*Approve) kind() kind { return kindApprove }

func (c *Approve) serialize(w *wire.Coder) {
	w.U64(&c.ID, "request")
	w.Fixed(c.By[:], "by")
	w.Bool(&c.Root, "root")
}

func (c *Approve) apply(t *transition) *fault.Error {
	list, at, err := t.findRequest(c.ID)
	if err != nil {
		return err
	}
	r := &list[at]
	switch {
	case c.Root && r.RootApproved: // The command is a repeat.
	case c.Root:
		r.RootApproved = true
		t.setRequests(list)
	case !t.canApprove(c.By):
		return fault.New(fault.CodeNoApprover, "you are not an approver")
	case c.By == r.By:
		return fault.New(fault.CodeNoApprover, "you cannot approve request %d, because it is your own", r.ID)
	case !slices.Contains(r.Approvals, c.By):
		r.Approvals = append(slices.Clone(r.Approvals), c.By)
		slices.SortFunc(r.Approvals, compareNodeIDs)
		t.setRequests(list)
	}
	t.setResultRequest(*r)
	return nil
}

// CloseRequest removes a request, because the requester uses or withdraws it, or because an approver rejects it. The
// command succeeds only once, so that one approval permits only one action.
type CloseRequest struct {
	Header
	ID uint64
	By NodeID
}

func (*CloseRequest) kind() kind { return kindCloseRequest }

func (c *CloseRequest) serialize(w *wire.Coder) {
	w.U64(&c.ID, "request")
	w.Fixed(c.By[:], "by")
}

func (c *CloseRequest) apply(t *transition) *fault.Error {
	list, at, err := t.findRequest(c.ID)
	if err != nil {
		return err
	}
	switch r := list[at]; {
	case c.By == r.By: // The requester may always close the request.
	case !t.canApprove(c.By):
		return fault.New(fault.CodeNoApprover, "you are not an approver, and request %d is not yours", r.ID)
	case r.RootApproved:
		return fault.New(fault.CodeDenied, "request %d was approved with the root key and cannot be rejected", r.ID)
	}
	t.setResultRequest(list[at])
	t.setRequests(slices.Delete(list, at, at+1))
	return nil
}
