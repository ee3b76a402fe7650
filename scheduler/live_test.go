package scheduler

import (
	"maps"
	"slices"
	"testing"
	"time"
)

// live is a scheduler with workers that keep their parts and give up what is revoked. During pass, they send a heartbeat every second.
type live struct {
	*Scheduler
	t       *testing.T
	at      time.Time
	workers map[WorkerID]*liveWorker
	grants  []Grant
}

type liveWorker struct {
	unaided   bool // as DeviceState.StepUnaided
	hello     WorkerJoined
	parts     []*livePart // the running part first
	mute      bool        // it sends no heartbeats
	closed    bool        // the leader has ended its session
	stopped   bool        // its device's process does not run
	stuck     bool        // its device runs, but makes no step
	ending    bool        // its device is still in the last step of a former part
	clings    bool        // it does not give up what is revoked
	unreached []int
	awaited   int
	work, key Work
	received  float64 // if it is not 0, its first part waits for the rest of its witness
}

type livePart struct {
	Grant
	rank          int
	began         time.Time
	pulses, steps uint64
}

func emptyLive(t *testing.T, c Config) *live {
	return &live{Scheduler: New(c, 2, start), t: t, at: start, workers: map[WorkerID]*liveWorker{}}
}

// newFleet has idle, untrusted workers a, b, … of one device each, which does ten million cells a second and cannot pause.
// change, which may be nil, is called for each worker after the first.
func newFleet(t *testing.T, workers int, change func(*Config, *WorkerJoined)) *live {
	c := DefaultConfig()
	c.HoldOff = 0
	hellos := make([]WorkerJoined, workers)
	for i := range hellos {
		hellos[i] = helloOf(WorkerID(rune('a'+i)), 2<<30)
		if change != nil && i > 0 {
			change(&c, &hellos[i])
		}
	}
	l := emptyLive(t, c)
	for _, e := range hellos {
		l.step(e)
	}
	return l
}

func helloOf(id WorkerID, memory uint64) WorkerJoined {
	return WorkerJoined{Worker: id, Devices: []Device{{ID: DeviceID(id + "/0"), Threads: 1, MemoryBytes: memory}}}
}

// newLive is like newFleet, but its devices are trusted and can pause.
func newLive(t *testing.T, workers int) *live {
	c := DefaultConfig()
	c.HoldOff, c.JoinGrace, c.TrustClaims = 0, 0, true
	l := emptyLive(t, c)
	for i := range workers {
		l.join(WorkerID(rune('a'+i)), 2<<30)
	}
	return l
}

func (l *live) join(id WorkerID, memory uint64) {
	e := helloOf(id, memory)
	e.Devices[0].Pauses = true
	delete(l.workers, id)
	l.step(e)
}

// rejoin opens a new session in which the worker announces its parts.
func (l *live) rejoin(id WorkerID) {
	w := l.workers[id]
	e := w.hello
	for _, p := range w.parts {
		e.Resident = append(e.Resident, Resident{
			Job: p.Job, Fence: p.Fence, Device: p.Device, Started: true, IsHelper: p.rank > 0, IsCoordinator: p.rank == 0 && len(p.Participants) > 1,
			Division: p.Division, Participants: p.Participants, Rank: p.rank, Open: p.Open, Frugal: p.Frugal, Plan: p.Plan, Fed: true,
		})
	}
	w.mute, w.closed = false, false
	l.step(e)
}

func (w *liveWorker) part(f Fence) *livePart {
	if at := slices.IndexFunc(w.parts, func(p *livePart) bool { return p.Fence == f }); at >= 0 {
		return w.parts[at]
	}
	return &livePart{}
}

func (w *liveWorker) drop(f Fence) {
	w.parts = slices.DeleteFunc(w.parts, func(p *livePart) bool { return p.Fence == f })
}

// step lets something happen, and returns the grants that follow.
func (l *live) step(e Event) (grants []Grant) {
	if hello, ok := e.(WorkerJoined); ok && l.workers[hello.Worker] == nil {
		l.workers[hello.Worker] = &liveWorker{hello: hello}
	}
	actions := l.Step(l.at, e)
	checkAll(l.Scheduler)
	checkGroups(l.Scheduler, actions)
	var answers []Event
	for _, a := range actions {
		switch a := a.(type) {
		case Grant:
			rank := max(slices.IndexFunc(a.Participants, func(s Participant) bool { return s.Fence == a.Fence }), 0)
			w := l.workers[a.Worker]
			w.parts = append(w.parts, &livePart{Grant: a, rank: rank, began: l.at})
			l.grants = append(l.grants, a)
			grants = append(grants, a)
		case Regroup:
			l.workers[a.Worker].part(a.Fence).Participants = a.Participants
		case Directive:
			if w := l.workers[a.Worker]; a.Order == KeepComputing {
				w.part(a.Fence).Fence = a.Renewed
			} else {
				w.drop(a.Fence)
			}
		case Revoke:
			if w := l.workers[a.Worker]; a.Recoverable {
				w.closed, answers = true, append(answers, WorkerLost{Worker: a.Worker})
			} else if !w.closed && !w.clings {
				w.drop(a.Fence)
				answers = append(answers, Dropped{Worker: a.Worker, Fence: a.Fence, Started: !a.IfUnstarted})
			}
		}
	}
	for _, e := range answers {
		grants = append(grants, l.step(e)...)
	}
	return grants
}

// pass lets whole seconds pass.
func (l *live) pass(d time.Duration) {
	for end := l.at.Add(d); l.at.Before(end); {
		l.at = l.at.Add(time.Second)
		for _, id := range slices.Sorted(maps.Keys(l.workers)) {
			if w := l.workers[id]; !w.mute && !w.closed {
				l.step(Heartbeat{Worker: id, Devices: []DeviceState{w.state(l.at)}})
			}
		}
	}
}

func (w *liveWorker) state(now time.Time) DeviceState {
	state := DeviceState{Device: w.hello.Devices[0].ID, Unreached: w.unreached, Work: w.work, Key: w.key, StepUnaided: w.unaided, Awaited: w.awaited}
	for i, p := range w.parts {
		if w.received > 0 {
			state.Waiting, state.Receiving = append(state.Waiting, p.Fence), append(state.Receiving, Receiving{p.Fence, w.received})
			continue
		}
		if state.Fed = append(state.Fed, p.Fence); i > 0 || w.ending {
			state.Waiting = append(state.Waiting, p.Fence)
			continue
		}
		if !w.stopped || p.pulses == 0 {
			p.pulses++
		}
		if !w.stopped && !w.stuck {
			p.steps++
		}
		state.Running, state.RunningFor, state.Pulses, state.Steps = p.Fence, now.Sub(p.began), p.pulses, p.steps
	}
	return state
}

// report ends a worker's part of a job.
func (l *live) report(id WorkerID, job byte, o Outcome) {
	l.t.Helper()
	w := l.workers[id]
	at := slices.IndexFunc(w.parts, func(p *livePart) bool { return p.Job == JobID{job} })
	if at < 0 {
		l.t.Fatalf("%s has no part of job %d", id, job)
	}
	g := w.parts[at].Grant
	w.drop(g.Fence)
	w.unreached = nil
	l.step(reportOf(g, o))
}

// prove ends the short job that was granted last.
func (l *live) prove(job byte) {
	l.t.Helper()
	v, _ := l.Job(JobID{job})
	if len(v.Devices) != 1 {
		l.t.Fatalf("job %d does not run: %+v", job, v)
	}
	l.report(v.Devices[0].worker(), job, Proved)
	l.step(JobFinished{ID: JobID{job}, Released: true})
}

func (l *live) wantMembers(job byte, want int) JobView {
	l.t.Helper()
	v, _ := l.Job(JobID{job})
	if got := len(v.Devices) + len(v.Helpers); got != want {
		l.t.Fatalf("after %v, job %d has %d devices, want %d: %+v", l.at.Sub(start), job, got, want, v)
	}
	return v
}

// lengthy takes 20 minutes on one device, which can hold all its blocks.
func lengthy(id byte, tenant string) JobAccepted {
	e := heavy(id, tenant)
	e.Job.Cells, e.Job.MemoryBytes, e.Job.SplitProfile.BlockBytes = 12e9, 1<<30, 40<<20
	return e
}
