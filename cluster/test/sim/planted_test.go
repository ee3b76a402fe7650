package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// plantedSeeds is within how many seeds a planted bug must be caught.
const plantedSeeds = 300

// TestPlantedBugsAreCaught plants one bug at a time. The simulator must see each, by what
// the bug breaks.
func TestPlantedBugsAreCaught(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		name  string
		from  uint64 // where to begin, so that it does not take long
		seams func() Seams
		seen  func(o *Outcome) bool
	}{
		{"a voter acknowledges entries before it has synced them", 0, func() Seams {
			return Seams{NoSync: func(voter int) bool { return voter != 1 }}
		}, lost},
		{"clients are answered before anything is committed", 0, func() Seams { return Seams{AckEarly: true} }, lost},
		{"artifacts are acknowledged before they are synced", 15, func() Seams { return Seams{LaxStore: true} }, stuck},
		{"a receipt is signed without verifying", 0, func() Seams {
			return Seams{Verify: func(bool) bool { return true }}
		}, unverified},
		{"one receipt is enough, for the leader and for the state machine", 0, func() Seams {
			return Seams{Gather: func(g *majority.Gather) leaderstate.Gather { return hasty{g} }, Apply: fewReceipts}
		}, unverified},
		{"one receipt is enough for the leader", 0, func() Seams {
			return Seams{Gather: func(g *majority.Gather) leaderstate.Gather { return noRecheckGather{g} }}
		}, stuck},
		{"a release counts twice", 0, func() Seams { return Seams{Apply: releasedTwice()} }, duplicated},
		{"one voter applies by its own clock", 0, func() Seams { return Seams{Apply: ownClock} }, diverged},
		{"one voter forgets to apply cancels", 0, func() Seams { return Seams{Apply: deaf} }, diverged},
		{"an accepted job is not told to the leader", 0, func() Seams { return Seams{Event: dropAccepted()} }, stuck},
		{"a leader forgets resident parts", 0, func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return forgetful{s} }}
		}, says("answers")},
		{"a stale fence is accepted", 71, func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return credulous{s, map[place]scheduler.Fence{}} }}
		}, says("is heard")},
		{"fences repeat", 0, func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return repeating{s} }}
		}, says("fence")},
		{"a job is leased to all devices", 0, func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return spendthrift{s} }}
		}, says("is leased to")},
		{"any lease opens the witness of any job", 0, func() Seams { return Seams{MayRead: anyJob} }, says("witness of another job")},
		{"a witness can be read after the lease", 0, func() Seams { return Seams{MayRead: forever()} }, says("true, want false")},
		{"a new member is taken for an earlier one", 65, rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if j, ok := e.(scheduler.WorkerJoined); ok {
				j.Newcomer = false
				return j
			}
			return e
		}), says("which it never had")},
		{"a new leader forgets quarantine", 0, rewritten(func(e scheduler.Event, begun bool) scheduler.Event {
			switch e.(type) {
			case scheduler.DeviceQuarantined, scheduler.WorkerQuarantined:
				if !begun {
					return scheduler.Tick{}
				}
			}
			return e
		}), says("is quarantined")},
		{"the quarantine of a node is ignored", 48, rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if _, ok := e.(scheduler.WorkerQuarantined); ok {
				return scheduler.Tick{}
			}
			return e
		}), says("the node is quarantined")},
		{"a wrong result accuses nobody", 0, rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if r, ok := e.(scheduler.Report); ok {
				r.Wrong = false
				return r
			}
			return e
		}), says("is not accused")},
		{"admission counts running jobs", 0, mixed(func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return anxious{s} }}
		}), says("is refused while")},
		{"the memory of large jobs is overestimated", 0, mixed(rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if j, ok := e.(scheduler.JobAccepted); ok {
				j.Job.MemoryBytes *= 2
				return j
			}
			return e
		})), says("is left waiting")},
		{"all tenants share one backlog", 0, mixed(func() Seams {
			return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return collective{s} }}
		}), says("is within its share")},
		{"a new leader adopts nothing", 0, mixed(rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if j, ok := e.(scheduler.WorkerJoined); ok {
				j.Newcomer = true
				return j
			}
			return e
		})), says("of progress")},
		{"a drain is ignored", 0, rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
			if _, ok := e.(scheduler.Drain); ok {
				return scheduler.Tick{}
			}
			return e
		}), says("it is drained")},
		{"drained and quarantined pool workers are retired", 120, func() Seams {
			return Seams{Retires: func(*fsm.State, fsm.NodeID) bool { return true }}
		}, says("RetireWorkers ends")},
		{"housekeeping lifts quarantines", 53, func() Seams { return Seams{Apply: forgiving} }, says("ends the quarantine")},
	} {
		t.Run(strings.ReplaceAll(c.name, " ", "-"), func(t *testing.T) {
			t.Parallel()
			for seed := c.from; seed < c.from+plantedSeeds; seed++ {
				if o := Run(seed, c.seams(), nil); c.seen(&o) {
					t.Logf("caught by seed %d: %s", seed, o.complaints()[0])
					return
				}
			}
			t.Errorf("not caught by %d seeds", plantedSeeds)
		})
	}
}

func lost(o *Outcome) bool       { return o.Lost > 0 }
func stuck(o *Outcome) bool      { return o.Stuck > 0 }
func unverified(o *Outcome) bool { return o.Unverified > 0 }
func duplicated(o *Outcome) bool { return o.Duplicated > 0 }
func diverged(o *Outcome) bool   { return o.Diverged > 0 }

func says(words string) func(*Outcome) bool {
	return func(o *Outcome) bool {
		return slices.ContainsFunc(o.complaints(), func(v string) bool { return strings.Contains(v, words) })
	}
}

// hasty releases on the first receipt.
type hasty struct{ *majority.Gather }

func (g hasty) Signed(r fsm.Receipt) majority.Verdict {
	g.Gather.Signed(r)
	return majority.Released
}

// noRecheckGather does so once, and does not look again.
type noRecheckGather struct{ *majority.Gather }

func (g noRecheckGather) Signed(r fsm.Receipt) majority.Verdict {
	g.Gather.Signed(r)
	return majority.Released
}

func (noRecheckGather) Verdict() majority.Verdict { return majority.Pending }

// fewReceipts takes the voters that signed for all that there are.
func fewReceipts(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
	r := fsm.Apply(s, index, c)
	release, ok := c.(*fsm.ReleaseJob)
	if !ok || !fault.Is(r.Err, fault.CodeReceipts) {
		return r
	}
	voters := s.Voters()
	var signed []fsm.NodeID
	for _, x := range release.Receipts {
		signed = append(signed, x.Voter)
	}
	fsm.SetVoters(s, index, signed)
	defer fsm.SetVoters(s, index, voters)
	return fsm.Apply(s, index, c)
}

// releasedTwice treats a repeated release like the first.
func releasedTwice() func(int, *fsm.State, uint64, fsm.Command) fsm.Result {
	return func(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
		r := fsm.Apply(s, index, c)
		if _, ok := c.(*fsm.ReleaseJob); ok {
			r.Existing = false
		}
		return r
	}
}

func ownClock(voter int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
	if voter == 1 {
		c.CommandHeader().NowMS++
	}
	return fsm.Apply(s, index, c)
}

func deaf(voter int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
	if cancel, ok := c.(*fsm.CancelJob); ok && voter == 1 {
		return fsm.Apply(s, index, &fsm.CancelJob{Header: cancel.Header, Tenant: "nobody", IdempotencyKey: "none"})
	}
	return fsm.Apply(s, index, c)
}

// dropAccepted loses every third event of an accepted job.
func dropAccepted() func(fsm.Event) bool {
	n := 0
	return func(e fsm.Event) bool {
		if e.Kind == fsm.JobChanged && e.State == fsm.Accepted {
			n++
		}
		return e.Kind != fsm.JobChanged || e.State != fsm.Accepted || n%3 != 0
	}
}

type forgetful struct{ *scheduler.Scheduler }

func (s forgetful) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	if j, ok := e.(scheduler.WorkerJoined); ok {
		j.Resident = nil
		e = j
	}
	return s.Scheduler.Step(now, e)
}

// credulous takes a report under any fence for one under the device's newest.
type credulous struct {
	*scheduler.Scheduler
	newest map[place]scheduler.Fence
}

func (s credulous) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	if r, ok := e.(scheduler.Report); ok {
		if f, ok := s.newest[place{r.Job, r.Device}]; ok {
			r.Fence = f
			e = r
		}
	}
	actions := s.Scheduler.Step(now, e)
	for _, a := range actions {
		if g, ok := a.(scheduler.Grant); ok {
			s.newest[place{g.Job, g.Device}] = g.Fence
		}
	}
	return actions
}

// repeating hands the fences of an earlier term out again.
type repeating struct{ *scheduler.Scheduler }

func (s repeating) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	actions := s.Scheduler.Step(now, e)
	for i, a := range actions {
		if g, ok := a.(scheduler.Grant); ok {
			g.Fence.Term--
			actions[i] = g
		}
	}
	return actions
}

// spendthrift says that every job runs on three devices.
type spendthrift struct{ *scheduler.Scheduler }

func (s spendthrift) Job(id scheduler.JobID) (scheduler.JobView, bool) {
	v, ok := s.Scheduler.Job(id)
	v.Devices = append(v.Devices, "a/0", "b/0")
	return v, ok
}

// anyJob looks at the worker and the fence, and not at the job.
func anyJob(t *leaderstate.Term, live []*fsm.Job, worker string, job fsm.JobID, f scheduler.Fence) error {
	for _, j := range live {
		if t.AuthorizeWitnessRead(worker, j.ID, f) == nil {
			return nil
		}
	}
	return t.AuthorizeWitnessRead(worker, job, f)
}

// forever never takes back what it has allowed.
func forever() func(*leaderstate.Term, []*fsm.Job, string, fsm.JobID, scheduler.Fence) error {
	allowed := map[[3]any]bool{}
	return func(t *leaderstate.Term, _ []*fsm.Job, worker string, job fsm.JobID, f scheduler.Fence) error {
		key := [3]any{worker, job, f}
		if allowed[key] {
			return nil
		}
		err := t.AuthorizeWitnessRead(worker, job, f)
		allowed[key] = err == nil
		return err
	}
}

// rewriting changes what a scheduler is told. begun says that the term has had its first tick.
type rewriting struct {
	*scheduler.Scheduler
	change func(e scheduler.Event, begun bool) scheduler.Event
	begun  bool
}

func rewritten(change func(e scheduler.Event, begun bool) scheduler.Event) func() Seams {
	return func() Seams {
		return Seams{Scheduler: func(s *scheduler.Scheduler) leaderstate.Scheduler { return &rewriting{Scheduler: s, change: change} }}
	}
}

func (s *rewriting) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	s.begun = s.begun || e == scheduler.Event(scheduler.Tick{})
	return s.Scheduler.Step(now, s.change(e, s.begun))
}

func mixed(seams func() Seams) func() Seams {
	return func() Seams {
		s := seams()
		s.Mixed = true
		return s
	}
}

// anxious refuses a job if all unproved work would take too long, wherever that work is.
type anxious struct{ *scheduler.Scheduler }

func (s anxious) Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict {
	if s.View().Backlog > 30*time.Second {
		return scheduler.Verdict{Code: scheduler.CodeOverload}
	}
	return s.Scheduler.Admit(now, a)
}

// collective judges every submission as one of the tenant with the longest queue.
type collective struct{ *scheduler.Scheduler }

func (s collective) Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict {
	if tenants := s.View().Tenants; len(tenants) > 0 {
		a.Tenant = slices.MaxFunc(tenants, func(t, u scheduler.TenantView) int { return t.Queued - u.Queued }).Name
	}
	return s.Scheduler.Admit(now, a)
}

// forgiving lifts a quarantine in place of the regular clean-up.
func forgiving(_ int, s *fsm.State, index uint64, c fsm.Command) fsm.Result {
	if e, ok := c.(*fsm.Expire); ok && len(s.Quarantine()) > 0 {
		q := s.Quarantine()[0]
		c = &fsm.LiftQuarantine{Header: e.Header, Kind: q.Kind, Subject: q.Subject, Tenant: q.Tenant}
	}
	return fsm.Apply(s, index, c)
}
