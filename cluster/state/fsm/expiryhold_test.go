package fsm

import (
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

const roundPause = 5 * time.Second

// round runs a round of expiry, as a leader does.
func (l *lab) round(t *testing.T) {
	t.Helper()
	for l.s.WouldJumpClock(l.nowMS) {
		l.do(NewTick(Header{}))
	}
	if l.s.ClockAheadBy(l.nowMS) > 0 {
		l.accept(t, &Rewind{})
	}
	if c := l.s.RecordUptime(l.nowMS); c != nil {
		l.accept(t, c)
	}
	for c := l.s.NextExpiry(l.nowMS); c != nil; c = l.s.NextExpiry(l.nowMS) {
		r := l.do(c)
		if r.Err != nil {
			t.Fatalf("%T: %v", c, r.Err)
		}
		if _, isExpire := c.(*Expire); isExpire && r.Expired == 0 {
			return
		}
	}
}

// serve lets a leader run for a time.
func (l *lab) serve(t *testing.T, d time.Duration) {
	t.Helper()
	l.round(t)
	for range d / roundPause {
		l.skip(roundPause)
		l.round(t)
	}
}

// skip lets time pass without a leader, or sets the leader's clock.
func (l *lab) skip(d time.Duration) { l.nowMS += d.Milliseconds() }

// servingLab has a retention of an hour, and has released the first job of tenant a.
func servingLab(t *testing.T) *lab {
	l := newLab()
	l.configure(t, 100, hourMS)
	l.round(t)
	l.leaves(t, "a", 0)
	return l
}

func TestOutageLeavesTimeToFetch(t *testing.T) {
	const month = 30 * 24 * time.Hour
	for name, c := range map[string]struct {
		outage func(*testing.T, *lab)
		left   time.Duration
	}{
		"no outage":   {func(*testing.T, *lab) {}, time.Hour},
		"a long stop": {func(_ *testing.T, l *lab) { l.skip(month) }, time.Hour},
		"a stop near the end": {func(t *testing.T, l *lab) {
			l.serve(t, 55*time.Minute)
			l.skip(10 * time.Minute)
		}, 10 * time.Minute},
		"a long stop after a short stop": {func(t *testing.T, l *lab) {
			l.skip(time.Minute)
			l.serve(t, 30*time.Second)
			l.skip(month)
		}, time.Hour},
		"a jump that is set back": {func(t *testing.T, l *lab) {
			l.skip(month)
			l.serve(t, 50*time.Minute)
			l.skip(-month)
		}, 10 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			l := servingLab(t)
			c.outage(t, l)
			l.serve(t, c.left-time.Minute)
			l.wantRemembered(t, "before the end", 0)
			l.serve(t, 2*time.Minute)
			l.wantRemembered(t, "after the end")
		})
	}
}

func TestStateWithoutARecordMayHaveHadAnOutage(t *testing.T) {
	l := newLab()
	l.configure(t, 100, hourMS)
	l.leaves(t, "a", 0)
	l.skip(2 * time.Hour)
	if c := l.s.NextExpiry(l.nowMS); c != nil {
		t.Errorf("before the record, the leader proposes %T", c)
	}
	l.serve(t, 59*time.Minute)
	l.wantRemembered(t, "after the start", 0)
}

// Each run of the cluster leaves another unfetched proof, so the hold never ends.
func TestProofsExpireOnAClusterThatIsMostlyDown(t *testing.T) {
	const runs, runsPerRetention = 30, 4
	l := servingLab(t)
	for run := 1; run < runs; run++ {
		l.skip(3 * time.Hour)
		l.serve(t, time.Hour/runsPerRetention)
		l.leaves(t, "a", run)
		for i := range run {
			age, isKept := run-i, l.s.jobs[job(i)] != nil
			if age < runsPerRetention && !isKept || age > 2*runsPerRetention+1 && isKept {
				t.Fatalf("%d runs after its release, proof %d is kept: %t", age, i, isKept)
			}
		}
	}
}

// The first hold lasts for more than a day, but the proof is not due before the last stop.
func TestLongHoldCoversAProofThatExpiresLater(t *testing.T) {
	const day = 24 * time.Hour
	l := servingLab(t)
	l.configure(t, 100, (30 * day).Milliseconds())
	for range 2 {
		l.skip(day)
		l.serve(t, 13*time.Hour)
	}
	l.skip(60 * day)
	l.serve(t, day-time.Minute)
	l.wantRemembered(t, "after the last stop", 0)
	l.serve(t, 2*time.Minute)
	l.wantRemembered(t, "a day later")
}

func TestConfirmedTimeWaitsForTheEndOfAHold(t *testing.T) {
	l := newLab()
	l.configure(t, 100, hourMS)
	l.round(t)
	beforeMS := l.nowMS
	l.skip(5 * time.Hour)
	l.serve(t, 59*time.Minute)
	if got := l.s.ConfirmedMS(); got > beforeMS {
		t.Errorf("during the hold, the confirmed time is %d ms after the jump's start", got-beforeMS)
	}
	l.serve(t, 2*time.Minute)
	if lagMS := l.nowMS - l.s.ConfirmedMS(); lagMS > recordPauseMS {
		t.Errorf("after the hold, the confirmed time lags by %d ms", lagMS)
	}
}

func TestElectionsDoNotDelayExpiry(t *testing.T) {
	l := servingLab(t)
	for range 61 * 4 {
		l.serve(t, 2*roundPause)
		l.skip(roundPause)
	}
	l.wantRemembered(t, "after the retention")
}

func TestHoldDelaysNeitherDeadlinesNorOtherJobs(t *testing.T) {
	l := servingLab(t)
	l.leaves(t, "a", 1)
	l.accept(t, downloaded("a", job(1)))
	l.failed(t, "b", 2)
	l.skip(2 * time.Hour)
	l.round(t)
	l.wantRemembered(t, "during the hold", 0)
	if got, want := l.s.RetainedSinceMS(l.nowMS), l.s.jobs[job(0)].FinishedMS; got != want {
		t.Errorf("the data of jobs is needed since %d, want %d", got, want)
	}
	urgent := submit(3, "a", "3")
	urgent.Urgency.DeadlineMS = l.nowMS + time.Minute.Milliseconds()
	l.accept(t, urgent)
	l.serve(t, 55*time.Second)
	if j := l.s.jobs[job(3)]; !j.IsLive() {
		t.Errorf("before its deadline, the job is %s", j.State)
	}
	l.serve(t, roundPause)
	if j := l.s.jobs[job(3)]; j.State != Failed || j.Code != fault.CodeDeadline {
		t.Errorf("after its deadline, the job is %s with the code %q", j.State, j.Code)
	}
}

func TestHoldKeepsAggregatesAndCircuits(t *testing.T) {
	p := plan("a", 0, 1)
	for name, c := range map[string]struct {
		prepare func(*testing.T, *lab)
		isKept  func(*State) bool
	}{
		"aggregate": {func(t *testing.T, l *lab) {
			l.leaves(t, "a", 1)
			l.accept(t, downloaded("a", job(1)), p.submit())
			l.prove(t, p, 0, 1, 2)
		}, func(s *State) bool { return len(s.aggregations) == 1 && s.jobs[p.job(2)] != nil }},
		"circuit": {func(t *testing.T, l *lab) {
			l.accept(t, &SetCircuitPolicy{CircuitPolicy: CircuitPolicy{Enabled: true}}, putCircuit("a", 1))
		}, func(s *State) bool { return len(s.circuits) == 1 }},
		"circuit with a finished job": {func(t *testing.T, l *lab) {
			c := submitCircuit(1, "a", 1)
			l.accept(t, &SetCircuitPolicy{CircuitPolicy: CircuitPolicy{Enabled: true}}, putCircuit("a", 1), c)
			l.accept(t, &FailJob{Job: JobIDOf(c.Spec), Code: fault.CodeLost})
		}, func(s *State) bool { return len(s.circuits) == 1 }},
	} {
		t.Run(name, func(t *testing.T) {
			l := servingLab(t)
			l.accept(t, downloaded("a", job(0)))
			c.prepare(t, l)
			l.skip(2 * CircuitLifetime)
			l.serve(t, 59*time.Minute)
			if !c.isKept(l.s) {
				t.Error("it has expired during the hold")
			}
			l.serve(t, 2*time.Minute)
			if c.isKept(l.s) {
				t.Error("it outlasts the hold")
			}
		})
	}
}

func TestShorterRetentionEndsAHold(t *testing.T) {
	l := servingLab(t)
	l.skip(2 * time.Hour)
	l.round(t)
	l.configure(t, 100, hourMS/2)
	l.round(t)
	l.wantRemembered(t, "after the operator's change")
}

func TestTickChangesOnlyTheClock(t *testing.T) {
	for version := uint32(1); version <= CommandVersion; version++ {
		l := labOf(version)
		before := body(l.s)
		l.skip(time.Minute)
		l.do(NewTick(Header{}))
		if l.s.nowMS != l.nowMS || body(l.s) != before {
			t.Errorf("version %d: the clock shows %d, want %d and no other change", version, l.s.nowMS, l.nowMS)
		}
	}
}
