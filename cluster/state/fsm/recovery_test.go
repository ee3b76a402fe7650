package fsm

import "testing"

func TestRecoveryRemovesTheOperatorsOfLostVoters(t *testing.T) {
	for _, keep := range []bool{false, true} {
		l := controlled()
		l.must(t, &SetOperator{Voter: n(0), Operator: n(ann)})
		l.must(t, &SetOperator{Voter: n(1), Operator: n(ann)})
		l.must(t, &SetOperator{Voter: n(2), Operator: n(bob)}) // a false report: bob is an auditor
		s := backupOf(t, l)
		got, err := s.Recover(RecoveryOptions{Header: Header{NowMS: l.nowMS}, Voter: NodeID{99}, KeepOperators: keep})
		if err != nil {
			t.Fatal(err)
		}
		if len(got.Operators) != 1 || got.Operators[0].ID != n(ann) || !got.OperatorsKnown {
			t.Errorf("keep %v: the voters' operators are %v", keep, got.Operators)
		}
		if s.IsRevoked(n(ann)) == keep || s.IsRevoked(n(bob)) || s.IsRevoked(n(eve)) {
			t.Errorf("keep %v: the revocations are %v", keep, s.Revocations())
		}
		if err := CheckInvariants(s); err != nil || len(s.DualControl().Approvers) != 2 {
			t.Errorf("keep %v: %v, approvers %v", keep, err, s.DualControl().Approvers)
		}
	}
}

// The cluster is recovered from an older backup, and then restores a newer backup.
func TestRestoreDoesNotReviveTheOperatorOfALostVoter(t *testing.T) {
	l := newLab()
	older := backupOf(t, l)
	l.must(t, person(ann, RoleOperator))
	l.must(t, person(eve, RoleOperator))
	l.must(t, &SetOperator{Voter: n(0), Operator: n(ann)})
	if _, err := older.Recover(RecoveryOptions{Header: Header{NowMS: l.nowMS}, Voter: NodeID{99}}); err != nil {
		t.Fatal(err)
	}
	s := restoredFrom(t, backupOf(t, l), &lab{s: older, nowMS: l.nowMS}).s
	if !s.IsRevoked(n(ann)) || s.IsRevoked(n(eve)) {
		t.Errorf("the revocations are %v", s.Revocations())
	}
}
