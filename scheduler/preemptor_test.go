package scheduler

import (
	"testing"
	"time"
)

// withLongPreemptor has job 2 as a preemptor of 50 s on b, which helps a. Only b holds the consensus job that is returned.
func withLongPreemptor(t *testing.T) (*live, JobAccepted) {
	l := newLive(t, 1)
	l.join("b", 8<<30)
	l.step(lengthy(1, "t"))
	l.pass(2 * time.Minute)
	if g := l.step(whole(2, State, 50*time.Second)); len(g) != 1 || !g[0].Preempts {
		t.Fatalf("granted %+v, want a preemptor", g)
	}
	urgent := whole(3, Consensus, time.Second)
	urgent.Job.MemoryBytes = 3 << 30
	return l, urgent
}

func TestConsensusJobKillsALongPreemptor(t *testing.T) {
	l, urgent := withLongPreemptor(t)
	l.pass(5 * time.Second)
	l.step(urgent)
	l.wantMembers(1, 2)
	l.prove(3)
	l.pass(time.Second)
	if g := l.grants[len(l.grants)-1]; g.Job != (JobID{2}) || g.Preempts {
		t.Errorf("granted %+v, want a device of its own for the killed job", g)
	}
}

func TestConsensusJobWaitsForAPreemptorThatEndsSoon(t *testing.T) {
	l, urgent := withLongPreemptor(t)
	l.pass(45 * time.Second)
	l.step(urgent)
	l.prove(2)
	l.prove(3)
}

// A worker does not pause a preemptor, even if the part that it has paused is gone.
func TestPreemptorThatOutlastsItsHostIsKilled(t *testing.T) {
	l, urgent := withLongPreemptor(t)
	l.step(JobCancelled{ID: JobID{1}})
	l.pass(5 * time.Second)
	l.step(urgent)
	if parts := l.workers["b"].parts; parts[0].Job != (JobID{3}) {
		t.Errorf("b runs %+v", parts[0].Grant)
	}
}

func TestPreemptorThatOutlastsItsHostIsNotPausedAfterAReconnection(t *testing.T) {
	l, urgent := withLongPreemptor(t)
	l.step(JobCancelled{ID: JobID{1}})
	b := l.workers["b"]
	hello, preemptor := b.hello, b.parts[0]
	hello.Resident = []Resident{{Job: preemptor.Job, Fence: preemptor.Fence, Device: preemptor.Device, Started: true, Preempts: true}}
	l.step(hello)
	l.pass(5 * time.Second)
	l.step(urgent)
	if first := b.parts[0].Grant; first.Job != (JobID{3}) || first.Preempts {
		t.Errorf("b runs %+v, want the consensus job instead of the preemptor", first)
	}
}
