package scheduler

import (
	"math"
	"testing"
	"time"
)

// steppedProof is job 1 of a live scheduler. It has five equal steps, and its coordinator reports only their ends.
type steppedProof struct {
	*live
	worker WorkerID
	done   float64
	doneAt time.Time
}

func newSteppedProof(t *testing.T) *steppedProof {
	p := &steppedProof{live: newLive(t, 1), worker: "a", doneAt: start}
	p.step(lengthy(1, "t"))
	return p
}

// run lets time pass at a pace at which the whole proof would take the given time.
func (p *steppedProof) run(d, whole time.Duration) (shown Progress) {
	w := p.workers[p.worker]
	for range d / time.Second {
		p.done += 1 / whole.Seconds()
		finished := math.Floor(5*p.done) / 5
		if finished != w.work.Done {
			p.doneAt = p.at
		}
		w.work = Work{Stage: "trace", Done: finished, Begun: finished + 0.2, DoneAgo: p.at.Sub(p.doneAt)}
		p.pass(time.Second)
		v, _ := p.Job(JobID{1})
		if v.Progress.Done < max(shown.Done, finished) || v.Progress.Left < time.Second {
			p.t.Fatalf("at %.3f, %+v follows %+v", p.done, v.Progress, shown)
		}
		shown = v.Progress
	}
	return shown
}

func (p *steppedProof) wantAccurate(shown Progress, whole time.Duration) {
	p.t.Helper()
	left := (1 - p.done) * float64(whole)
	if math.Abs(shown.Done-p.done) > 0.05 || math.Abs(float64(shown.Left)/left-1) > 0.3 {
		p.t.Errorf("a proof of %v shows %+v at %.2f, with %v left", whole, shown, p.done, time.Duration(left))
	}
}

func TestProgressFollowsTheRealSpeedAlsoUnderANewLeader(t *testing.T) {
	for _, whole := range []time.Duration{8 * time.Minute, 20 * time.Minute, 50 * time.Minute} {
		p := newSteppedProof(t)
		p.wantAccurate(p.run(whole/2, whole), whole)
		p.elect(lengthy(1, "t"))
		p.rejoin("a")
		p.wantAccurate(p.run(time.Second, whole), whole)
		p.wantAccurate(p.run(whole/5, whole), whole)
	}
}

func TestOverrunStopsTheShareAndRaisesTheTimeLeft(t *testing.T) {
	const never = 1e4 * time.Hour
	for ran, bound := range map[time.Duration]float64{time.Minute: 0.2, 19 * time.Minute: 0.99} {
		p := newSteppedProof(t)
		p.run(ran, 20*time.Minute)
		first := p.run(6*time.Minute, never)
		second := p.run(2*time.Minute, never)
		if second.Done != bound || !second.Late || first.Left < time.Minute || second.Left <= first.Left {
			t.Errorf("after %v: %+v, then %+v", ran, first, second)
		}
	}
}

func TestProgressFollowsJoinsAndTakeovers(t *testing.T) {
	p := newSteppedProof(t)
	alone := p.run(5*time.Minute, 20*time.Minute)
	for _, id := range []WorkerID{"b", "c", "d"} {
		p.join(id, 2<<30)
	}
	joined := p.run(30*time.Second, 7*time.Minute)
	p.wantMembers(1, 4)
	if joined.Left > alone.Left/2 {
		t.Errorf("alone: %+v; with three helpers: %+v", alone, joined)
	}
	for _, d := range p.View().Devices {
		if d.Left != joined.Left {
			t.Errorf("%s has %v left, but its job has %v", d.ID, d.Left, joined.Left)
		}
	}
	p.workers["a"].mute = true
	p.pass(3 * p.config.Lease)
	p.worker = p.wantMembers(1, 3).Devices[0].worker()
	p.done = 0
	if resumed := p.run(5*time.Second, time.Minute); resumed.Done != joined.Done || resumed.Left <= joined.Left {
		t.Errorf("before the takeover: %+v; after it: %+v", joined, resumed)
	}
}

func TestProgressBeginsAgainAfterACrash(t *testing.T) {
	p := newSteppedProof(t)
	p.run(5*time.Minute, 20*time.Minute)
	p.report("a", 1, Crashed)
	p.workers["a"].work = Work{}
	p.pass(time.Minute)
	if shown := p.wantMembers(1, 1).Progress; shown.Done != 0 || shown.Stage != StageLoad {
		t.Errorf("%+v", shown)
	}
}

func TestAJobBehindALateProofShowsThatProofsTime(t *testing.T) {
	l := newLive(t, 1)
	first, second := lengthy(1, "t"), lengthy(2, "t")
	first.Job.Cells, second.Job.Cells = 1e6, 1e6
	l.step(first)
	l.step(second)
	l.pass(20 * time.Second)
	running, _ := l.Job(JobID{1})
	waiting, _ := l.Job(JobID{2})
	if running.Progress.Queued || !waiting.Progress.Queued || waiting.Progress.Left < 10*time.Second {
		t.Errorf("the running job shows %+v, and the waiting job %+v", running.Progress, waiting.Progress)
	}
	l.prove(1)
	if next, _ := l.Job(JobID{2}); next.Progress.Queued || next.Progress.Left >= waiting.Progress.Left {
		t.Errorf("after the first proof, the second job shows %+v", next.Progress)
	}
}
