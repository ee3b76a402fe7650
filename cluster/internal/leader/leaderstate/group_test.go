package leaderstate

import (
	"io"
	"slices"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine/split"
	"rpp-node/scheduler"
)

// split is a rig in which worker a coordinates the job "job", and worker b helps.
type splitCase struct {
	*rig
	a, b               *Session
	coordinates, helps *internalv1.Grant
}

func splitting(t *testing.T) splitCase {
	r := newRig(t)
	s := splitCase{rig: r, a: r.join("a"), b: r.join("b")}
	c := submission("t", "job")
	c.Cells = 40e6
	r.commit(c)
	s.coordinates, s.helps = r.granted(s.a), r.granted(s.b)
	return s
}

// journal has one step with a result, made by the participant of the given rank. Rank 0 is the journal's writer.
func journal(result string, invalid bool, rank uint32) *internalv1.Journal {
	return &internalv1.Journal{Spoiled: invalid, Entries: []*internalv1.JournalEntry{{Step: []byte("step"), Result: []byte(result), Seat: rank}}}
}

func journalReport(g *internalv1.Grant, j *internalv1.Journal) *internalv1.PartReport {
	p := ending(g, internalv1.Outcome_OUTCOME_CRASHED)
	p.Journal = j
	return p
}

func TestParticipantsOfAGroup(t *testing.T) {
	s := splitting(t)
	if s.coordinates.Crew.GetSeat() != 0 || s.helps.Crew.GetSeat() != 1 || len(s.helps.Crew.Seats) != 2 {
		t.Fatalf("participants: %v and %v", s.coordinates.Crew, s.helps.Crew)
	}
	var names []string
	for _, span := range s.Timeline(fsm.JobID(s.helps.Job)).Spans {
		names = append(names, span.Name)
	}
	if slices.Sort(names); !slices.Equal(names, []string{"", "conduct", "help"}) {
		t.Errorf("spans: %q", names)
	}
	s.hand(s.b, proof(s.helps, "a helper has no proof"))
	s.wantProofs(0)
	told[scheduler.Report](s.rig)
	p := proof(s.coordinates, "proof")
	p.Unreached = []uint32{1}
	s.hand(s.a, p)
	if e := one(t, told[scheduler.Report](s.rig)); !slices.Equal(e.Unreached, []scheduler.DeviceID{"b/0"}) {
		t.Errorf("unreached: %v", e.Unreached)
	}
}

func TestEachDeviceThatStealsShardsHasOneDecision(t *testing.T) {
	s := splitting(t)
	wantMoves := func(want ...string) {
		t.Helper()
		var moves []string
		for _, d := range s.View().Decisions {
			if d.Kind == "steal-shards" || d.Kind == "hedge-shards" {
				moves = append(moves, d.Kind+" "+string(d.Device))
			}
		}
		if !slices.Equal(moves, want) {
			t.Errorf("the decisions are %q, want %q", moves, want)
		}
	}
	s.say(s.a, heartbeatMessage(&internalv1.Heartbeat{
		Devices: []*internalv1.DeviceState{{Name: s.coordinates.Device, Running: s.coordinates.Fence}},
		Parts: []*internalv1.PartSteps{{Fence: s.coordinates.Fence, Ended: []*internalv1.PartStep{
			{Name: "open", Seat: 1, Moved: "stolen", Shards: []uint32{0}},
			{Name: "open", Seat: 1, Moved: "stolen", Shards: []uint32{1}},
			{Name: "grind", Seat: 1, Moved: "hedged", Shards: []uint32{2}},
		}}},
	}))
	wantMoves("steal-shards b/0")
	p := proof(s.coordinates, "proof")
	p.Journal = &internalv1.Journal{Entries: []*internalv1.JournalEntry{
		{Name: "open", Conducted: true, Seat: 1, Moved: "stolen"},
		{Name: "fold", Conducted: true, Seat: 0, Moved: "hedged"},
	}}
	s.hand(s.a, p)
	wantMoves("hedge-shards a/0", "steal-shards b/0")
}

func TestAuditBlamesOnlyTheLiar(t *testing.T) {
	for _, c := range []struct {
		coordinator, helper *internalv1.Journal
		liar                scheduler.DeviceID
	}{
		{journal("false", true, 1), journal("false", false, 0), "b/0"},
		{journal("false", true, 0), journal("right", false, 0), "a/0"},
	} {
		s := splitting(t)
		s.hand(s.a, journalReport(s.coordinates, c.coordinator))
		s.hand(s.b, journalReport(s.helps, c.helper))
		s.AuditDone(one(t, take[RunAudit](s.rig)), journal("right", false, 0), nil)
		if e := one(t, told[scheduler.Audited](s.rig)); len(e.Participants) != 2 || !slices.Equal(e.Faulty, []scheduler.DeviceID{c.liar}) {
			t.Errorf("%+v, want %s blamed", e, c.liar)
		}
	}
}

func TestNobodyIsBlamedWithoutAWholeReference(t *testing.T) {
	s := splitting(t)
	s.hand(s.a, journalReport(s.coordinates, journal("false", true, 0)))
	a := one(t, take[RunAudit](s.rig))
	s.AuditDone(a, journal("right", false, 0), io.EOF)
	s.AuditDone(a, &internalv1.Journal{Entries: slices.Repeat(journal("right", false, 0).Entries, split.MaxEntries)}, nil)
	none(t, told[scheduler.Audited](s.rig))
}

func TestOnlyAnInvalidProofIsAudited(t *testing.T) {
	invalid := journal("false", true, 0)
	coordinator := func(s splitCase) { s.hand(s.a, journalReport(s.coordinates, invalid)) }
	for name, happen := range map[string]func(splitCase){
		"no journal":       func(s splitCase) { s.hand(s.a, journalReport(s.coordinates, nil)) },
		"not spoiled":      func(s splitCase) { s.hand(s.a, journalReport(s.coordinates, journal("right", false, 0))) },
		"a helper says so": func(s splitCase) { s.hand(s.b, journalReport(s.helps, invalid)) },
		"another build":    func(s splitCase) { s.a.hello.Build = "other"; coordinator(s) },
		"too many audits":  func(s splitCase) { s.runningAudits = auditsMax; coordinator(s) },
		"a whole proof":    func(s splitCase) { s.recordJournal(&part{job: fsm.JobID(s.helps.Job), worker: "a"}, invalid) },
		"the job has ended": func(s splitCase) {
			p := s.parts[fenceOf(s.coordinates.Fence)]
			s.commit(cancellation("job"))
			s.recordJournal(p, invalid)
		},
		"the job is forgotten": func(s splitCase) { s.state = fsm.New("c"); coordinator(s) },
		"it was audited before": func(s splitCase) {
			p := s.parts[fenceOf(s.coordinates.Fence)]
			coordinator(s)
			one(t, take[RunAudit](s.rig))
			s.recordJournal(p, invalid)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := splitting(t)
			happen(s)
			none(t, take[RunAudit](s.rig))
		})
	}
}

// The job is too heavy for the reference, so only the journals of other workers can show a false result.
func TestJournalsOutvoteTheLiar(t *testing.T) {
	for name, c := range map[string]struct {
		results [4]string // by rank
		liars   []uint32
	}{
		"a helper":        {[4]string{"right", "false", "right", "right"}, []uint32{1}},
		"the coordinator": {[4]string{"false", "right", "right", "right"}, []uint32{0}},
		"no majority":     {[4]string{"right", "false", "other", "fourth"}, nil},
	} {
		r := newRig(t)
		sessions := []*Session{r.join("a"), r.join("b"), r.join("c"), r.join("d")}
		job := submission("t", "job")
		job.Cells = 2 * scheduler.AuditCellsMax
		r.commit(job)
		var want, got []scheduler.DeviceID
		for _, s := range sessions {
			g := r.granted(s)
			r.hand(s, journalReport(g, journal(c.results[g.Crew.Seat], g.Crew.Seat == 0, 0)))
			if slices.Contains(c.liars, g.Crew.Seat) {
				want = append(want, scheduler.DeviceID(g.Device))
			}
		}
		for _, e := range told[scheduler.Audited](r) {
			got = append(got, e.Faulty...)
		}
		if none(t, take[RunAudit](r)); !slices.Equal(got, want) {
			t.Errorf("%s: %v are blamed, want %v", name, got, want)
		}
	}
}

// A later group may divide the proof differently, so the reference does not know its steps.
func TestReferenceChecksOnlyTheInvalidAttempt(t *testing.T) {
	s := splitting(t)
	s.hand(s.a, journalReport(s.coordinates, journal("false", true, 1)))
	s.hand(s.b, journalReport(s.helps, journal("false", false, 0)))
	later := &internalv1.Crew{Seats: []*internalv1.Seat{{Fence: &internalv1.Fence{Sequence: 99}}}}
	steps := &internalv1.Journal{Entries: []*internalv1.JournalEntry{{Step: []byte("another step"), Conducted: true}}}
	s.recordJournal(&part{job: fsm.JobID(s.helps.Job), worker: "a", device: "a/1", group: later}, steps)
	s.AuditDone(one(t, take[RunAudit](s.rig)), journal("right", false, 0), nil)
	if e := one(t, told[scheduler.Audited](s.rig)); !slices.Equal(e.Faulty, []scheduler.DeviceID{"b/0"}) {
		t.Errorf("%v are blamed", e.Faulty)
	}
}

func TestStolenShardsAreCounted(t *testing.T) {
	s := splitting(t)
	p := proof(s.coordinates, "proof")
	p.Journal = &internalv1.Journal{Entries: []*internalv1.JournalEntry{{Moved: "stolen"}, {}, {Moved: "hedged"}, {Moved: "stolen"}}}
	s.hand(s.a, p)
	if got := s.scheduler.View().Counters.StolenShards; got != 2 {
		t.Errorf("%d shards count as stolen, want 2", got)
	}
}
