package fsm

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/cluster/fault"
)

// The people of controlled: two approvers, and an operator whom the policy does not name.
const ann, bob, eve = 4, 5, 3

// firstRequest is the index of the first command after controlled.
const firstRequest = 9

func person(i int, role Role) *PutMember {
	return &PutMember{NodeID: n(i), Name: fmt.Sprint(role, "-", i), Role: role, PublicKey: nodes[i].spki}
}

func approvers(who ...int) *SetApprovers {
	c := &SetApprovers{}
	for _, i := range who {
		c.Approvers = append(c.Approvers, n(i))
	}
	slices.SortFunc(c.Approvers, compareNodeIDs)
	return c
}

func controlled() *lab {
	l := newLab()
	for _, c := range []Command{person(ann, RoleOperator), person(bob, RoleAuditor), person(eve, RoleOperator), approvers(ann, bob)} {
		if r := l.do(c); r.Err != nil {
			panic(r.Err)
		}
	}
	return l
}

func askApprovalBy(who int) Command { return &AskApproval{By: n(who), Action: "rotate"} }
func agrees(who int) Command        { return &Approve{ID: firstRequest, By: n(who)} }
func closes(who int) Command        { return &CloseRequest{ID: firstRequest, By: n(who)} }

// An act is approved by two of the people whom the policy names, or by the root, for one person,
// once and for a day.
func TestDualControl(t *testing.T) {
	approved := func(want bool) func(*testing.T, *lab, Result) {
		return func(t *testing.T, _ *lab, r Result) {
			if r.Request.IsApproved() != want {
				t.Errorf("%+v: approved is not %v", r.Request, want)
			}
		}
	}
	both := func(more ...Command) []Command { return append([]Command{askApprovalBy(ann), agrees(bob)}, more...) }
	root := &Approve{ID: firstRequest, By: n(eve), Root: true}
	tomorrow := Header{NowMS: newLab().nowMS + requestLifetimeMS}
	var many []Command
	for i := range maxRequestsPerUser {
		many = append(many, &AskApproval{By: n(eve), Action: fmt.Sprint(i)})
	}
	rows := []row{
		{name: "one approver", when: askApprovalBy(ann), then: approved(false)},
		{name: "two", given: both(), when: askApprovalBy(ann), then: approved(true)},
		{name: "one twice", given: []Command{askApprovalBy(ann)}, when: agrees(ann), want: fault.CodeNoApprover},
		{name: "an operator who is not named", given: []Command{askApprovalBy(ann)}, when: agrees(eve), want: fault.CodeNoApprover},
		{name: "an approver for his second self", given: []Command{askApprovalBy(eve), agrees(ann)}, when: agrees(ann), then: approved(false)},
		{name: "two for a third", given: []Command{askApprovalBy(eve), agrees(ann)}, when: agrees(bob), then: approved(true)},
		{name: "the root", given: []Command{askApprovalBy(eve)}, when: root, then: approved(true)},
		{name: "nobody overrules the root", given: []Command{askApprovalBy(eve), root}, when: closes(ann), want: fault.CodeDenied},
		{name: "another's approval", given: both(), when: askApprovalBy(eve), then: approved(false)},
		{name: "another act", given: both(), when: &AskApproval{By: n(ann), Action: "restore"}, then: approved(false)},
		{name: "used twice", given: both(closes(ann)), when: closes(ann), want: fault.CodeNoEntry},
		{name: "rejected", given: both(closes(bob)), when: askApprovalBy(ann), then: approved(false)},
		{name: "rejected by a bystander", given: both(), when: closes(eve), want: fault.CodeNoApprover},
		{name: "lapsed", given: both(), when: &AskApproval{Header: tomorrow, By: n(ann), Action: "rotate"}, then: approved(false)},
		{name: "other approvers", given: both(approvers(ann, eve)), when: askApprovalBy(ann), then: approved(false)},
		{name: "too many", given: many, when: askApprovalBy(eve), want: fault.CodeTooBig},
		{name: "too many of another", given: many, when: askApprovalBy(ann)},
		{name: "a policy of one", when: approvers(ann), want: fault.CodeField},
		{name: "a policy of one twice", when: approvers(ann, ann), want: fault.CodeField},
		{name: "a policy with a node", when: approvers(ann, 0), want: fault.CodeField},
		{name: "a removed approver's consent", given: both(&RemoveMember{NodeID: n(bob)}), when: askApprovalBy(ann), then: approved(false)},
		{name: "a removed approver agrees", given: both(&RemoveMember{NodeID: n(bob)}), when: agrees(bob), want: fault.CodeNoApprover},
		{name: "all approvers are removed", given: both(&RemoveMember{NodeID: n(bob)}, &RemoveMember{NodeID: n(ann)}), when: askApprovalBy(eve), then: approved(false)},
		{name: "off", given: []Command{approvers()}, when: askApprovalBy(ann), then: func(t *testing.T, _ *lab, r Result) {
			if r.Request != nil {
				t.Errorf("%+v", r.Request)
			}
		}},
	}
	for i := range rows {
		rows[i].lab = controlled
	}
	run(t, append(rows, row{name: "before its version", lab: func() *lab { return labOf(2) }, when: approvers(), want: fault.CodeNotFinalised}))
}

// No backup turns dual control off, or brings an approval back that was used.
func TestDualControlOutlivesBackups(t *testing.T) {
	approved := func() *State {
		l := controlled()
		l.must(t, askApprovalBy(ann))
		l.must(t, agrees(bob))
		return l.s
	}
	restore := func(s *State) *fault.Error { return s.MergeForRestore(controlled().s) }
	salvage := func(s *State) *fault.Error {
		_, err := s.Recover(RecoveryOptions{Voter: NodeID{1}})
		return err
	}
	for s, back := range map[*State]func(*State) *fault.Error{newLab().s: restore, approved(): restore, approved(): salvage} {
		if err := back(s); err != nil {
			t.Fatal(err)
		}
		if c := s.DualControl(); len(c.Approvers) != 2 || len(c.Requests) != 0 {
			t.Errorf("%+v", c)
		}
	}
}

// An operator does not push an entry out of the quarantine by adding others.
func TestQuarantineIsNotFlushed(t *testing.T) {
	l := controlled()
	for i := range maxQuarantinePerTenant + 1 {
		l.must(t, &QuarantineSpec{Tenant: "acme", Spec: Digest(job(i))})
	}
	if got := len(l.s.Quarantine()); got != maxQuarantinePerTenant+1 {
		t.Errorf("%d entries", got)
	}
}
