package scheduler

import (
	"testing"
	"time"
)

// tenMinutesOfValues take ten minutes at the slowest rate.
const tenMinutesOfValues = 600 * feedRateMin

func TestDownloadOfValuesHasItsOwnTime(t *testing.T) {
	l := newLive(t, 1)
	l.config.LongCircuits = false
	l.config.CircuitTimeLimit = time.Minute
	e := whole(1, State, time.Second)
	e.Job.RateKey = "registered/f/h"
	e.Job.AttachedBytes = 1
	e.Job.ValuesBytes = tenMinutesOfValues
	l.step(e)
	l.step(CallerSeen{e.Job.ID})
	l.workers["a"].ending = true // Its part is fed, but waits.
	first := l.leases[l.grants[0].Fence]
	for !first.isCancelled() && l.at.Sub(start) < time.Hour {
		l.pass(time.Second)
		l.step(CallerSeen{e.Job.ID})
	}
	if held := l.at.Sub(start); held < 11*time.Minute || held > 12*time.Minute {
		t.Errorf("the lease has lasted %v", held)
	}
}

func TestCoordinatorMayWaitForAHelperThatLoadsValues(t *testing.T) {
	lasts := func(valuesBytes uint64) time.Duration {
		l := newLive(t, 4)
		e := heavy(1, "t")
		e.Job.ValuesBytes = valuesBytes
		first := l.leases[l.step(e)[0].Fence]
		l.workers["a"].stuck = true
		l.workers["d"].ending = true
		for !first.isCancelled() && l.at.Sub(start) < time.Hour {
			l.pass(time.Second)
		}
		return l.at.Sub(start)
	}
	if with, without := lasts(tenMinutesOfValues), lasts(0); (with - without).Round(time.Minute) != 10*time.Minute {
		t.Errorf("the coordinator may wait for %v with values, and for %v without them", with, without)
	}
}
