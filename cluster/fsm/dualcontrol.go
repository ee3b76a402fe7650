package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// ApprovalsNeeded is how many approvers must want a dangerous act.
const ApprovalsNeeded = 2

// DualControl is who must agree to dangerous acts, and the acts that wait for them. Consent is
// counted by the approvers' keys, never by role: a second operator's certificate, from a token or
// from a renewal on a voter's machine, is no second approver. Its lists are replaced, never written to.
type DualControl struct {
	Approvers []NodeID          // sorted; none while dual control is off
	Requests  []ApprovalRequest // oldest first
}

// ApprovalRequest is an act that an operator has asked for, and may do once when it is approved.
type ApprovalRequest struct {
	ID           uint64 // the index of the entry that asked
	Action       string // in words, with all that makes it differ from another
	By           NodeID
	UntilMS      int64
	Approvals    []NodeID // sorted; an approver who asks is among them
	RootApproved bool     // the holder of the sealed root has agreed, in place of the approvers
}

// IsApproved says that the act may be done.
func (r ApprovalRequest) IsApproved() bool {
	return r.RootApproved || len(r.Approvals) >= ApprovalsNeeded
}

// DualControl is the policy with its requests, some of which may have lapsed.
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

// CheckApprovers refuses a sorted list that could never agree to anything.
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

// SetApprovers turns dual control on, off with none, or hands it to other people. What the
// former ones were asked is void.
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

// dropApprovals cancels the requests and approvals of a removed user. The policy still lists the user's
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

// canApprove says whether somebody's consent counts.
func (s *State) canApprove(id NodeID) bool {
	return s.dualControl.hasApprover(id) && s.members[id] != nil
}

// openRequests is a copy of the list without those that have lapsed. As with tokens, the
// command's own time counts where it is the later one: the cluster may have been off.
func (t *transition) openRequests() []ApprovalRequest {
	isExpired := func(r ApprovalRequest) bool { return r.UntilMS <= max(t.nowMS, t.commandTimeMS) }
	return slices.DeleteFunc(slices.Clone(t.dualControl.Requests), isExpired)
}

// findRequest is openRequests, and where one of them stands.
func (t *transition) findRequest(id uint64) ([]ApprovalRequest, int, *fault.Error) {
	list := t.openRequests()
	at := slices.IndexFunc(list, func(r ApprovalRequest) bool { return r.ID == id })
	if at < 0 {
		return nil, 0, NoRequestError(id)
	}
	return list, at, nil
}

// NoRequestError is the answer to whoever names a request that is not open.
func NoRequestError(id uint64) *fault.Error {
	return fault.New(fault.CodeNoEntry, "request %d does not exist: it was used or rejected, or it has expired; see 'rpp-node cluster dual-control show'", id)
}

func (t *transition) setResultRequest(r ApprovalRequest) {
	r.Approvals = slices.Clone(r.Approvals)
	t.result.Request = &r
}

// AskApproval finds a person's request for an act, or opens it. Without dual control the
// result has none.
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

// Approve adds an approver's consent to a request, or the root's, whose signature the leader
// has checked.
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
	case c.Root && r.RootApproved:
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

// CloseRequest ends a request: who asked uses it or takes it back, or an approver rejects it.
// It succeeds once, so that one approval lets one act through.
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
	case c.By == r.By:
	case !t.canApprove(c.By):
		return fault.New(fault.CodeNoApprover, "you are not an approver, and request %d is not yours", r.ID)
	case r.RootApproved:
		return fault.New(fault.CodeDenied, "request %d was approved with the root key and cannot be rejected", r.ID)
	}
	t.setResultRequest(list[at])
	t.setRequests(slices.Delete(list, at, at+1))
	return nil
}
