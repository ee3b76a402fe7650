package sim

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/scheduler"
)

// TestAttachedSeeds is TestCircuitSeeds with attached jobs.
func TestAttachedSeeds(t *testing.T) {
	runMode(t, modeSeeds(t, 10), Seams{Circuits: true, Attached: true}, "-sim.attached", seenAttachedReleased, seenAggregationReleased)
}

// TestOracleNoticesBugsOfAttachedJobs removes one mechanism at a time.
func TestOracleNoticesBugsOfAttachedJobs(t *testing.T) {
	// sized tells the scheduler that every attached witness has so many bytes.
	sized := func(bytes uint64) func() Seams {
		return rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if a, ok := e.(scheduler.JobAccepted); ok {
				a.Job.AttachedBytes = min(a.Job.AttachedBytes, bytes)
				return a
			}
			return e
		})
	}
	for _, c := range []struct {
		name  string
		seams func() Seams
		words string
	}{
		{"a job is granted without its caller", sized(0), "granted without its caller"},
		{"an attached job is scheduled like a stored job", sized(0), "hedged or stolen"},
		{"the witness takes no memory", sized(1), "of memory together"},
		{"a caller is never absent", func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return &trusting{Scheduler: s} }}
		}, "its caller is gone"},
		{"a caller is never seen", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if _, ok := e.(scheduler.CallerSeen); ok {
				return scheduler.Tick{}
			}
			return e
		}), "though its caller was there"},
		{"a failed feed is held against the device", rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if r, ok := e.(scheduler.Report); ok && r.Outcome == scheduler.BadFeed {
				r.Outcome = scheduler.Unavailable
				return r
			}
			return e
		}), "after a failed feed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(plantedSeeds) {
				seams := c.seams()
				seams.Circuits, seams.Attached = true, true
				if o := Run(seed, seams, nil); says(c.words)(&o) {
					t.Logf("caught by seed %d", seed)
					return
				}
			}
			t.Errorf("not caught by %d seeds", plantedSeeds)
		})
	}
}

// trusting takes a caller that it has seen once to be there for ever.
type trusting struct {
	*scheduler.Scheduler
	seen []scheduler.Event
}

func (s *trusting) Step(now time.Time, e scheduler.Event) (actions []scheduler.Action) {
	if _, ok := e.(scheduler.CallerSeen); ok && !slices.Contains(s.seen, e) {
		s.seen = append(s.seen, e)
	}
	actions = s.Scheduler.Step(now, e)
	for _, again := range s.seen {
		actions = append(actions, s.Scheduler.Step(now, again)...)
	}
	return actions
}
