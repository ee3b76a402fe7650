package sim

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// splitCase is a situation that a long proof meets on four equal workers, and a bug that breaks a rule there.
type splitCase struct {
	name    string
	prepare func(w *world, long *spec)
	bug     func() Seams
	words   string
}

// run submits a proof of ten minutes at 20 s. It fits one device, unless prepare changes its shape.
func (c splitCase) run(seams Seams) (Outcome, *spec) {
	var long *spec
	m := &mix{workers: 4, needsAll: true, tenants: []fsm.TenantLimits{{Weight: 1}}, length: 6 * time.Minute, urgent: 1000 * time.Hour, heartbeat: 2 * time.Second, audit: 2 * time.Second}
	m.setUp = func(w *world) {
		for _, o := range w.workers {
			o.slots[0].memory, o.slots[0].rate = deviceMemory, middleRate
		}
		long = w.nextSpec(3, 10*time.Minute, 0).forCircuit(w.swarm.oldCircuits[0])
		long.setSplitProfile(16, 4<<30)
		w.at(20*time.Second, func() { w.request(greedyName(0), long) })
		c.prepare(w, long)
	}
	seams.mixed, m.groups = m, true
	return Run(1, seams, nil), long
}

func (w *world) at(when time.Duration, do func()) { w.plan(event{at: when, do: do}) }

// In each situation the proof is released and no rule is broken, but the oracle notices a bug that is planted there.
func TestRulesOfSplits(t *testing.T) {
	for _, c := range slices.Concat(stealingCases(), safetyCases()) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if o, long := c.run(Seams{}); len(o.complaints()) > 0 || long.released == 0 {
				t.Errorf("the proof is released at %v; violations: %q", long.released, o.complaints())
			}
			if o, _ := c.run(c.bug()); !says(c.words)(&o) {
				t.Errorf("the planted bug is not noticed; violations: %q", o.complaints())
			}
		})
	}
}

func stealingCases() []splitCase {
	// occupy gives so many workers a whole job of that length, from just before the long proof.
	occupy := func(w *world, workers int, takes time.Duration) {
		for range workers {
			w.at(19*time.Second, func() { w.submitBuiltIn("other", 3, takes, 7<<30) })
		}
	}
	return []splitCase{
		{"workers become idle", func(w *world, _ *spec) { occupy(w, 3, 25*time.Second) }, rewritten(withoutGrowth), "devices stay idle"},
		{"other jobs take the helpers", func(w *world, _ *spec) {
			for range 3 {
				w.at(30*time.Second, func() { w.submitBuiltIn("other", 2, 20*time.Second, 7<<30) })
			}
		}, rewritten(withoutGrowth), "devices stay idle"},
		{"a job with a limit loses a helper", func(w *world, long *spec) {
			long.workersMax = 2
			w.at(time.Minute, func() { w.reclaim(w.runningMembers(true)[0].worker, 3*time.Second) })
		}, wrapped(func(s *scheduler.Scheduler) leaderstate.Scheduler { return lenient{s} }), "have seen the witness"},
		{"a job arrives while a group forms", func(w *world, long *spec) {
			long.setSplitProfile(16, 24<<30)
			occupy(w, 1, 29*time.Second)
			w.at(25*time.Second, func() { w.request(greedyName(0), w.nextSpec(3, 5*time.Minute, 1<<30).forCircuit(long.circuit)) })
		}, misread(func(j *scheduler.Job) { j.Class = scheduler.Consensus }), "keeps the held device"},
	}
}

func safetyCases() []splitCase {
	hangs := func(kind hangKind) func(*world, *spec) {
		return func(w *world, _ *spec) {
			w.swarm.healAt = 25 * time.Minute
			w.at(time.Minute, func() { w.runningMembers(false)[0].hangs(kind) })
		}
	}
	unwatched := rewritten(func(e scheduler.Event, _ bool) scheduler.Event {
		return rewriteStates(e, func(d *scheduler.DeviceState) { d.Pulses, d.Steps = uint64(d.RunningFor), uint64(d.RunningFor) })
	})
	return []splitCase{
		{"the coordinator's process is stopped", hangs(stopped), unwatched, "the hung coordinator"},
		{"the coordinator makes no step", hangs(stepless), unwatched, "the hung coordinator"},
		{"the workers cannot connect", func(w *world, long *spec) {
			long.setSplitProfile(16, 24<<30)
			workers := w.nodes()[len(w.voters):]
			w.at(4*time.Minute, w.net.sever(workers, workers, true))
		}, rewritten(withoutUnreached), "the network fails job"},
		{"all voters stop", func(w *world, _ *spec) {
			for _, v := range w.voters {
				w.at(time.Minute, func() { v.pause(time.Minute) })
			}
		}, rewritten(withoutParticipants), "of progress"},
		{"a helper lies", func(w *world, long *spec) {
			long.demand.Cells = 2 * scheduler.AuditCellsMax
			d := w.workers[3].slots[0]
			d.liar, d.faults.flip = true, 1
		}, func() Seams { return Seams{Apply: lightened} }, "attached or heavy"},
	}
}

// withoutUnreached turns the end of a group whose workers could not connect into a crash.
func withoutUnreached(e scheduler.Event, _ bool) scheduler.Event {
	if r, ok := e.(scheduler.Report); ok && r.Outcome == scheduler.Declined {
		r.Outcome, r.Unreached = scheduler.Crashed, nil
		return r
	}
	return rewriteStates(e, func(d *scheduler.DeviceState) { d.Unreached = nil })
}

// withoutParticipants hides the participants of the parts that a worker brings back.
func withoutParticipants(e scheduler.Event, _ bool) scheduler.Event {
	j, ok := e.(scheduler.WorkerJoined)
	if !ok {
		return e
	}
	j.Resident = slices.Clone(j.Resident)
	for i := range j.Resident {
		j.Resident[i].Participants = nil
	}
	return j
}

// withoutGrowth tells the scheduler that no job may have helpers.
func withoutGrowth(e scheduler.Event, _ bool) scheduler.Event {
	if j, ok := e.(scheduler.JobAccepted); ok {
		j.Job.DevicesMax = 1
		return j
	}
	return e
}

// rewriteStates changes what a heartbeat says about each device. It returns any other event as it is.
func rewriteStates(e scheduler.Event, change func(*scheduler.DeviceState)) scheduler.Event {
	h, _ := e.(scheduler.Heartbeat)
	for i := range h.Devices {
		change(&h.Devices[i])
	}
	return e
}

// lenient raises a job's limit on workers whenever one of its helpers leaves.
type lenient struct{ *scheduler.Scheduler }

func (s lenient) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	actions := s.Scheduler.Step(now, e)
	for _, a := range actions {
		if r, ok := a.(scheduler.Regroup); ok && len(present(r.Participants)) < len(r.Participants) {
			for _, d := range s.View().Devices {
				if job, _ := s.Job(d.Running); d.ID == r.Participants[0].Device && job.DevicesMax > 0 && job.DevicesMax <= len(r.Participants) {
					change := scheduler.JobChanged{ID: d.Running, Tenant: job.Tenant, Priority: job.Priority, DevicesMax: job.DevicesMax + 1}
					return append(actions, s.Scheduler.Step(now, change)...)
				}
			}
		}
	}
	return actions
}
