package leaderstate

import (
	"slices"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/scheduler"
)

func TestOnlyTheFirstFaultCounts(t *testing.T) {
	right := map[shardStep]string{{"a", 0}: "x", {"b", 0}: "y"}
	entry := func(step, result string, coordinated bool, rank uint32) *internalv1.JournalEntry {
		return &internalv1.JournalEntry{Step: []byte(step), Result: []byte(result), Conducted: coordinated, Seat: rank}
	}
	for _, c := range []struct {
		name          string
		first, second *internalv1.JournalEntry
		blamed        bool
	}{
		{"an honest helper", entry("a", "x", false, 0), entry("b", "y", false, 0), false},
		{"a helper's false result", entry("a", "x", false, 0), entry("b", "?", false, 0), true},
		{"a helper that was given a false step", entry("?", "?", false, 0), entry("b", "?", false, 0), false},
		{"a conductor that was given a false result", entry("a", "?", true, 1), entry("?", "?", true, 0), false},
		{"a conductor's false result", entry("a", "?", true, 0), entry("?", "?", true, 1), true},
		{"a conductor's false step", entry("a", "x", true, 1), entry("?", "?", true, 1), true},
	} {
		if got := causedFirstMismatch(right, &internalv1.Journal{Entries: []*internalv1.JournalEntry{c.first, c.second}}); got != c.blamed {
			t.Errorf("%s: blamed %v", c.name, got)
		}
	}
}

// The two builds both compute correctly, but their results differ.
func TestNoWorkerIsJudgedByAnotherBuild(t *testing.T) {
	r := newRig(t)
	sessions := []*Session{r.join("a"), r.join("b"), r.join("c"), r.join("d")}
	job := submission("t", "job")
	job.Cells = 40e6
	r.commit(job)
	for _, s := range sessions {
		g, result := r.granted(s), "the leader's"
		if g.Crew.Seat == 1 {
			s.hello.Build, result = "next", "another"
		}
		r.hand(s, journalReport(g, journal(result, g.Crew.Seat == 0, 0)))
	}
	r.AuditDone(one(t, take[RunAudit](r)), journal("the leader's", false, 0), nil)
	if e := one(t, told[scheduler.Audited](r)); len(e.Participants) != 4 || len(e.Faulty) > 0 {
		t.Errorf("%+v, want four journals and no blame", e)
	}
}

func TestVerdictClearsHelpersThatHaveLeft(t *testing.T) {
	liar := &participantJournal{}
	a := &audit{
		journals: map[scheduler.DeviceID]*participantJournal{"a/0": {}, "c/0": liar},
		group:    &internalv1.Crew{Seats: []*internalv1.Seat{{Device: "a/0"}, {Device: "b/0", Left: true}, {Device: "c/0"}}},
	}
	e := a.blame(func(j *participantJournal) bool { return j == liar })
	if len(e.Participants) != 3 || !slices.Contains(e.Participants, "b/0") || !slices.Equal(e.Faulty, []scheduler.DeviceID{"c/0"}) {
		t.Errorf("%+v", e)
	}
}
