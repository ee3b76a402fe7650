package scheduler

import (
	"math"
	"testing"
	"time"
)

func TestKillIsPaidByTheTenantThatPreempts(t *testing.T) {
	w := settledWorld(1)
	w.queue(1, "victim", 30*time.Minute)
	w.run(5*time.Minute, nil)
	w.queue(1, "killer", time.Second, builtIn(Consensus))
	victim, killer := w.s.fairness.tenants["victim"], w.s.fairness.tenants["killer"]
	if paid := victim.virtualTime - victim.virtualCost(victim.prepaid); math.Abs(paid) > 5 || math.Abs(killer.virtualTime-300) > 5 {
		t.Errorf("the victim has paid %.0f s and the killer %.0f s, want 0 and 300", paid, killer.virtualTime)
	}
}

func TestCheapKillsDoNotMakeAJobImmune(t *testing.T) {
	w := settledWorld(1)
	w.queue(1, "victim", 30*time.Minute)
	for i := range 10 {
		w.run(time.Second, nil)
		id := w.queue(1, "killer", time.Second, builtIn(Consensus))[0]
		if w.run(2*time.Second, nil); !w.jobs[id].released {
			t.Fatalf("consensus job %d waits", i)
		}
	}
}

func TestKillsStarveNoJob(t *testing.T) {
	const takes = 2 * time.Minute
	for _, predicted := range []time.Duration{takes, takes / 4} {
		for _, every := range []time.Duration{1100 * time.Millisecond, 15 * time.Second, 100 * time.Second} {
			w := settledWorld(1)
			j := w.jobs[w.queue(1, "victim", predicted)[0]]
			j.spec.Cells = uint64(takes.Milliseconds())
			for !j.done && w.now.Sub(j.accepted) < 3*takes {
				w.run(every, nil)
				w.queue(1, "killer", 100*time.Millisecond, builtIn(Consensus))
			}
			if !j.released {
				t.Errorf("a job that is predicted at %v starves with a consensus job every %v", predicted, every)
			}
		}
	}
}

func TestAttachedJobIsKilledAtMostTwice(t *testing.T) {
	l := &lease{job: &job{Job: Job{AttachedBytes: 1}, jobActivity: newJobActivity()}, device: &device{}, leaseClock: leaseClock{start: start, predicted: time.Minute + 1}, attemptLimit: attemptLimit{timeLimit: time.Hour}}
	for kills := range 3 {
		if got := l.isKillable(start); got != (kills < 2) {
			t.Errorf("after %d kills, killable is %v", kills, got)
		}
		l.job.progressLost += l.progressLostByKill(start)
	}
}
