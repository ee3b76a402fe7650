package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

func restoredFrom(t *testing.T, backup *State, l *lab) *lab {
	t.Helper()
	if err := backup.MergeForRestore(l.s); err != nil {
		t.Fatal(err)
	}
	if err := CheckInvariants(backup); err != nil {
		t.Fatal(err)
	}
	return &lab{s: backup, index: 1000, nowMS: l.nowMS}
}

func TestQuarantineEndsTheJobsOfARestoredBackup(t *testing.T) {
	for name, c := range map[string]struct {
		entry Command
		want  JobState
	}{
		"the spec":              {&QuarantineSpec{Tenant: "a", Spec: Digest(job(0)), Reason: "forged"}, Quarantined},
		"the witness":           {&QuarantineWitness{Witness: submit(0, "a", "k").WitnessDigest, Reason: "forged"}, Quarantined},
		"another tenant's spec": {&QuarantineSpec{Tenant: "b", Spec: Digest(job(0)), Reason: "forged"}, Accepted},
	} {
		l := newLab()
		l.must(t, putKey(1))
		l.must(t, submit(0, "a", "k"))
		backup := backupOf(t, l)
		l.must(t, c.entry)
		s := restoredFrom(t, backup, l).s
		if got := s.jobs[job(0)].State; got != c.want || len(s.Quarantine()) != 1 {
			t.Errorf("%s: the job is %s, and %d entries are left", name, got, len(s.Quarantine()))
		}
	}
}

func TestJobsWithoutArtifactsCanBeSubmittedAgain(t *testing.T) {
	l := newLab()
	for _, c := range []Command{putKey(1), submit(0, "a", "k"), release(0, d(50), 0, 1), submit(1, "a", "l")} {
		l.must(t, c)
	}
	if lost := l.s.FailLost("restored", func(ArtifactKind, Digest) bool { return true }); len(lost.Unfinished)+len(lost.MissingProof) != 0 {
		t.Fatalf("jobs whose artifacts are stored have failed: %+v", lost)
	}
	restored := restoredFrom(t, backupOf(t, l), l)
	lost := restored.s.FailLost("restored", func(ArtifactKind, Digest) bool { return false })
	if err := CheckInvariants(restored.s); err != nil || len(lost.Unfinished) != 1 || len(lost.MissingProof) != 1 {
		t.Fatalf("lost %+v: %v", lost, err)
	}
	for _, c := range []Command{submit(0, "a", "k"), submit(1, "a", "l")} {
		if j := restored.must(t, c).Job; !j.IsLive() {
			t.Errorf("job %s is %s after it was submitted again", j.ID, j.State)
		}
	}
}

func TestRestoreDoesNotUndoARecovery(t *testing.T) {
	l := newLab()
	older := backupOf(t, l)
	l.must(t, member(3))
	newer := backupOf(t, l)
	if _, err := older.Recover(RecoveryOptions{Header: Header{NowMS: l.nowMS}, Voter: n(5)}); err != nil {
		t.Fatal(err)
	}
	s := restoredFrom(t, newer, &lab{s: older, nowMS: l.nowMS}).s
	if s.RecoveredMS() != l.nowMS || !s.IsRevoked(n(3)) {
		t.Errorf("recovered at %d; the voter that only the newer backup knows is revoked: %v", s.RecoveredMS(), s.IsRevoked(n(3)))
	}
}

func TestRevokeStranger(t *testing.T) {
	l := newLab()
	l.refuses(t, &RevokeStranger{NodeID: n(0)}, fault.CodeField)
	l.must(t, &RevokeStranger{NodeID: n(3)})
	l.must(t, &RevokeStranger{NodeID: n(3)})
	l.refuses(t, member(3), fault.CodeRevoked)
}
