package scheduler

import (
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// frugalPlans has a plan in normal mode, a plan in frugal mode, and the plan of a frugal coordinator.
func frugalPlans(normal, frugal, coordinator uint64) costmodel.Plans {
	return costmodel.Plans{
		{HostBytes: []uint64{normal}},
		{HostBytes: []uint64{frugal}, Slowdown: 1.3},
		{HostBytes: []uint64{coordinator}, Use: costmodel.AsFrugalCoordinator},
	}
}

// frugalJob takes 1,000 s in normal mode. A device with 2 GiB holds four of its 16 blocks.
func frugalJob(id byte) JobAccepted {
	e := heavy(id, "t")
	e.Job.Cells = 1e10
	e.Job.MemoryBytes = 1 << 30
	e.Job.Plans = frugalPlans(8<<30, 1<<30, e.Job.SplitProfile.BaseBytes+1<<30)
	return e
}

func TestFrugalProofIsJoinedAndNeedsNoHelper(t *testing.T) {
	for _, elects := range []bool{false, true} {
		l := newLive(t, 1)
		g := l.step(frugalJob(1))[0]
		if !g.Open || !g.Division.Accelerated || g.Predicted != 1300*time.Second {
			t.Fatalf("%+v", g)
		}
		l.pass(5 * time.Second)
		l.join("b", 2<<30)
		l.wantMembers(1, 2)
		if participants := l.workers["b"].parts[0].Participants; participants[0].Shards != 24 || participants[1].Shards != 8 {
			t.Errorf("the helper should own as many shards as it holds: %+v", participants)
		}
		if elects {
			l.Scheduler = New(DefaultConfig(), 3, l.at)
			l.step(frugalJob(1))
			l.rejoin("a")
			l.rejoin("b")
		}
		l.pass(5 * time.Second)
		l.wantMembers(1, 2)
		l.step(whole(2, State, time.Hour))
		l.pass(time.Minute)
		l.wantMembers(2, 1)
		l.wantMembers(1, 1)
	}
}

func TestFrugalProofSaysWhyNobodyJoins(t *testing.T) {
	for want, change := range map[string]func(*Job){
		"a/0 lacks the memory for all its blocks": func(j *Job) { j.Plans = j.Plans[:2] },
		"a/0 would need 2304 MiB":                 func(j *Job) { j.Plans[2].HostBytes[0] += 1 << 30 },
	} {
		l := newLive(t, 0)
		e := frugalJob(1)
		change(&e.Job)
		l.step(helloOf("a", 2<<30))
		l.step(e)
		l.join("b", 2<<30)
		l.pass(time.Minute)
		if v := l.wantMembers(1, 1); len(l.grants) != 1 || l.grants[0].Open || !strings.Contains(v.Decision, want) {
			t.Errorf("want %q: %s, after %+v", want, v.Decision, l.grants)
		}
	}
}

func TestFrugalProofLeavesTheRateUnchanged(t *testing.T) {
	l := newLive(t, 1)
	g := l.step(frugalJob(1))[0]
	l.pass(g.Predicted)
	report := reportOf(g, Proved)
	report.Wall = g.Predicted
	l.step(report)
	if next := l.step(frugalJob(2))[0]; next.Predicted.Round(time.Second) != g.Predicted {
		t.Errorf("the prediction went from %v to %v", g.Predicted, next.Predicted)
	}
}

func TestConsensusJobPausesAFrugalProof(t *testing.T) {
	l := newLive(t, 1)
	first := l.leases[l.step(frugalJob(1))[0].Fence]
	l.pass(time.Minute)
	l.step(whole(2, Consensus, time.Second))
	l.pass(2 * time.Second)
	if last := l.grants[len(l.grants)-1]; first.isCancelled() || !last.Preempts {
		t.Errorf("the frugal proof was not paused: %+v", l.grants)
	}
}
