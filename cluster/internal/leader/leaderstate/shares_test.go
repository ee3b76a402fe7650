package leaderstate

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/scheduler"
)

// playedSplit plays the workers of one split proof towards a leader.
type playedSplit struct {
	*rig
	alive map[string]*playedPart
}

type playedPart struct {
	session *Session
	grant   *internalv1.Grant
	began   time.Time
	steps   []*internalv1.PartStep // only a coordinator has steps
}

func playSplit(t *testing.T, workers ...string) playedSplit {
	s := playedSplit{newRig(t), map[string]*playedPart{}}
	for _, name := range workers {
		s.alive[name] = &playedPart{session: s.join(name)}
	}
	c := submission("t", "job")
	c.Cells = 2 * scheduler.AuditCellsMax
	s.commit(c)
	s.takeGrants()
	return s
}

func (s playedSplit) takeGrants() {
	s.t.Helper()
	for _, p := range s.alive {
		*p = playedPart{session: p.session, grant: s.granted(p.session), began: s.clock}
	}
}

func (s playedSplit) names() []string { return slices.Sorted(maps.Keys(s.alive)) }

func (s playedSplit) coordinator() *playedPart {
	for _, p := range s.alive {
		if p.grant.Crew.Seat == 0 {
			return p
		}
	}
	return nil
}

// pass lets some time pass in which every worker sends its heartbeats.
func (s playedSplit) pass(d time.Duration) {
	for end := s.clock.Add(d); s.clock.Before(end); {
		s.wait(min(end.Sub(s.clock), 250*time.Millisecond))
		for _, name := range s.names() {
			p := s.alive[name]
			s.say(p.session, heartbeatMessage(&internalv1.Heartbeat{
				Devices: []*internalv1.DeviceState{{Name: p.grant.Device, Running: p.grant.Fence, Steps: uint64(s.clock.Unix())}},
				Parts:   []*internalv1.PartSteps{{Fence: p.grant.Fence, AgeUs: uint64(s.clock.Sub(p.began).Microseconds()), Ended: p.steps}},
			}))
		}
	}
}

// compute has each living worker answer one request, which takes the given time.
func (s playedSplit) compute(step string, took time.Duration) {
	coordinator := s.coordinator()
	start := s.clock.Sub(coordinator.began)
	s.pass(took)
	for _, name := range s.names() {
		rank := s.alive[name].grant.Crew.Seat
		coordinator.steps = append(coordinator.steps, &internalv1.PartStep{
			Name: step, Seat: rank, Shards: []uint32{rank}, StartUs: uint64(start.Microseconds()), TookUs: uint64(took.Microseconds()),
		})
	}
	s.pass(time.Millisecond)
}

// kill ends a worker or the leader, and lets the others recover.
func (s playedSplit) kill(name string) {
	s.t.Helper()
	if name == "leader" {
		s.killLeader()
		return
	}
	s.Leave(s.alive[name].session, io.EOF)
	delete(s.alive, name)
	if s.coordinator() == nil {
		s.takeOver()
	}
}

// takeOver has the helpers lose their coordinator, and waits for their new leases.
func (s playedSplit) takeOver() {
	s.t.Helper()
	for _, name := range s.names() {
		p := s.alive[name]
		s.hand(p.session, ending(p.grant, internalv1.Outcome_OUTCOME_ORPHANED))
	}
	for end := s.clock.Add(time.Hour); s.clock.Before(end) && !s.hasGrants(); s.wait(250 * time.Millisecond) {
		for _, name := range s.names() {
			s.say(s.alive[name].session, heartbeatMessage(&internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: name + "/0"}}}))
		}
	}
	s.takeGrants()
}

func (s playedSplit) hasGrants() bool {
	grants := take(s.rig, func(e Send) bool { return e.Message.GetGrant() != nil })
	for _, e := range grants {
		s.pending = append(s.pending, e)
	}
	return len(grants) > 0
}

// killLeader elects a new leader, to which the workers announce their parts.
func (s playedSplit) killLeader() {
	s.t.Helper()
	s.elect()
	for _, name := range s.names() {
		p, h := s.alive[name], hello(name)
		part := resident(p.grant)
		part.Crew = p.grant.Crew
		if part.Crew.Seat == 0 {
			h.Resident = append(h.Resident, part)
		} else {
			h.Helping = append(h.Helping, part)
		}
		p.session = s.open(name, name, h)
		p.grant.Fence = one(s.t, s.kept(p.session))
	}
	s.pass(time.Millisecond)
}

// finish ends the proof with many short steps, and returns its stored timeline. The release comes before the helpers' reports.
func (s playedSplit) finish() *rppv1.Timeline {
	s.t.Helper()
	for range 40 {
		s.compute("fold", time.Millisecond)
	}
	p := s.coordinator()
	ran := s.clock.Sub(p.began)
	report := proof(p.grant, "proof")
	report.WallMs, report.Journal = float64(ran.Milliseconds()), new(internalv1.Journal)
	for _, step := range p.steps {
		report.Journal.Entries = append(report.Journal.Entries, &internalv1.JournalEntry{
			Name: step.Name, Conducted: true, Seat: step.Seat, Shard: step.Shards[0], AgoUs: uint64(ran.Microseconds()) - step.StartUs, TookUs: step.TookUs,
		})
	}
	s.releaseReport(p.session, report)
	return one(s.t, take[StoreTimeline](s.rig)).Timeline
}

// figures returns the workers and the shares that users see.
func figures(line *rppv1.Timeline) string {
	jobplan.Describe(line)
	var shares []string
	for _, p := range line.Participants {
		share := "unknown"
		if p.Share != nil {
			share = fmt.Sprintf("%.0f", 100*p.GetShare())
		}
		if p.Left {
			share += " left"
		}
		shares = append(shares, p.Device+" "+share)
	}
	slices.Sort(shares)
	return fmt.Sprintf("%d workers: %s", len(jobplan.WorkersIn(line, "").Names), strings.Join(shares, ", "))
}

func TestSharesAfterFailures(t *testing.T) {
	for name, c := range map[string]struct {
		killed []string
		want   string
	}{
		"no failure":           {nil, "4 workers: a/0 25, b/0 25, c/0 25, d/0 25"},
		"a killed helper":      {[]string{"d"}, "4 workers: a/0 29, b/0 29, c/0 29, d/0 14 left"},
		"a killed coordinator": {[]string{"a"}, "4 workers: a/0 14 left, b/0 29, c/0 29, d/0 29"},
		"a killed leader":      {[]string{"leader"}, "4 workers: a/0 25, b/0 25, c/0 25, d/0 25"},

		"a killed helper, and then the leader":      {[]string{"d", "leader"}, "4 workers: a/0 29, b/0 29, c/0 29, d/0 14"},
		"a killed leader, and then the coordinator": {[]string{"leader", "a"}, "4 workers: a/0 14 left, b/0 29, c/0 29, d/0 29"},
		"a killed coordinator, and then the leader": {[]string{"a", "leader"}, "3 workers: b/0 unknown, c/0 unknown, d/0 unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			s := playSplit(t, "a", "b", "c", "d")
			s.compute("commit-trace", 20*time.Second)
			for _, victim := range c.killed {
				s.kill(victim)
			}
			s.compute("commit-quotient", 20*time.Second)
			line := s.finish()
			if got := figures(line); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			for _, lease := range line.Spans {
				if lease.Unneeded {
					t.Errorf("the proof has results of a lease that counts as not needed: %v", lease)
				}
			}
		})
	}
}
