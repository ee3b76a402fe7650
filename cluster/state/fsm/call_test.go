package fsm

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

func finalCall(id Digest, c Command) *Call {
	return &Call{ID: id, Leader: n(0), Note: NewAuditNote("action", "subject"), Final: true, Command: c}
}

func TestLateAttemptDoesNotUndoALaterCall(t *testing.T) {
	l := newLab()
	drain := func(id byte, draining bool) Result {
		return l.do(finalCall(d(id), &Drain{NodeID: n(1), Draining: draining}))
	}
	if first, second := drain(1, true), drain(2, false); first.Audit == nil || second.Audit == nil {
		t.Fatalf("a call has no audit record: %+v, %+v", first, second)
	}
	var err error
	if l.s, err = ReadSnapshot(bytesOf(t, l.s)); err != nil {
		t.Fatal(err)
	}
	if late := drain(1, true); !late.Repeated || late.Audit != nil || l.s.IsRestricted(n(1)) {
		t.Errorf("the late attempt had an effect: %+v", late)
	}
	for range 2 {
		l.nowMS += (31 * time.Minute).Milliseconds()
		l.do(&Expire{})
	}
	if _, known := l.s.Outcome(d(1)); known {
		t.Error("the call is remembered for more than an hour")
	}
}

func TestRefusedCallLeavesNothing(t *testing.T) {
	l := newLab()
	before := body(l.s)
	if r := l.do(finalCall(d(1), &RevokeToken{ID: "none"})); !fault.Is(r.Err, fault.CodeNoEntry) || r.Audit != nil || body(l.s) != before {
		t.Errorf("%+v", r)
	}
}

func TestLaterAttemptKeepsItsApproval(t *testing.T) {
	l := newLab()
	l.s.dualControl.Approvers = []NodeID{n(1), n(2)}
	ask := func(id byte, act string) Result {
		return l.do(&Call{ID: d(id), Command: &AskApproval{By: n(0), Action: act}})
	}
	l.do(&Call{ID: d(1), Command: &CloseRequest{ID: ask(1, "act").Request.ID, By: n(0)}})
	if r := ask(1, "act"); r.Request != nil {
		t.Error("the same call must be approved again")
	}
	if ask(2, "act").Request == nil || ask(1, "another act").Request == nil {
		t.Error("the approval covers another call or another act")
	}
}

func TestBusyCallerDisplacesOnlyItsOwnCalls(t *testing.T) {
	l := newLab()
	l.do(finalCall(d(1), nil))
	for i := range maxOutcomes + 10 {
		l.do(&Call{Header: Header{NowMS: l.nowMS, Actor: "busy"}, ID: DigestOf(fmt.Append(nil, i))})
	}
	if o, _ := l.s.Outcome(d(1)); !o.Done || len(l.s.outcomes) != maxOutcomes {
		t.Errorf("%d outcomes, and the first call has %+v", len(l.s.outcomes), o)
	}
}

func TestCallHidesNothingFromTheChecksOfAnEntry(t *testing.T) {
	call := finalCall(d(1), &Drain{NodeID: n(1), Draining: true})
	entry, err := Encode(call)
	if err != nil || !MayRestrictMember(entry) {
		t.Errorf("a wrapped drain does not count as a restriction: %v", err)
	}
	for _, c := range []Command{call, &Finalise{Version: 9}, &Rewind{}} {
		if _, err := Encode(finalCall(d(2), c)); err == nil {
			t.Errorf("a call wraps a %T", c)
		}
	}
}
