package sim

import (
	"fmt"
	"math"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/scheduler"
)

// TestMixedSeeds runs long and short jobs of greedy tenants on workers of different sizes.
func TestMixedSeeds(t *testing.T) {
	runMode(t, modeSeeds(t, 20), Seams{Mixed: true}, "-sim.mixed", seenPause, seenLargeGroup)
}

// A tenant cancels jobs that it has paid for in advance, and keeps a queue of short jobs. A tenant without a backlog
// must then wait only for the jobs that the devices already hold.
func TestModestTenantWaitsBriefly(t *testing.T) {
	for seed := range uint64(5) {
		var modest *request
		m := &mix{workers: 2, tenants: []fsm.TenantLimits{{Weight: 1}}, length: 10 * time.Minute, urgent: 1000 * time.Hour, heartbeat: 2 * time.Second, audit: 5 * time.Second}
		m.setUp = func(w *world) {
			w.config.TimeLimitMax, w.config.WaitMax, w.config.SplitMax = 4*time.Hour, 24*time.Hour, 1
			at := func(d time.Duration, do func()) { w.client.after(d, do) }
			at(20*time.Second, func() {
				for range m.workers {
					long := w.request("cancels", w.nextSpec(3, 50*time.Minute, 1<<30))
					at(20*time.Second, func() { w.cancel(long, 3) })
				}
			})
			for i := range time.Duration(60) {
				at(25*time.Second+i*100*time.Millisecond, func() { w.submitBuiltIn("cancels", 3, 5*time.Second, 1<<30) })
			}
			at(45*time.Second, func() { modest = w.request("modest", w.nextSpec(3, time.Second, 1<<30)) })
			at(75*time.Second, func() {
				if modest.spec.proofs == 0 {
					w.violate("the modest tenant has waited for 30 s")
				}
			})
		}
		if o := Run(seed, Seams{mixed: m}, nil); len(o.complaints()) > 0 {
			t.Errorf("seed %d: %q", seed, o.complaints())
		}
	}
}

// day has 200 workers and 20 tenants with a standing queue. 5 % of the workers are reclaimed each hour, and the leader
// changes ten times. A small day is shorter, and has fewer of everything.
func day(small bool) (m *mix, elections int) {
	m = &mix{workers: 200, backlog: 60, length: 24 * time.Hour, longest: time.Hour, urgent: 10 * time.Second, heartbeat: 10 * time.Second, audit: time.Minute}
	tenants, elections := uint32(20), 10
	if small {
		m.workers, m.backlog, m.length, m.longest, tenants, elections = 21, 30, 2*time.Hour, 10*time.Minute, 4, 2
	}
	for i := range tenants {
		m.tenants = append(m.tenants, fsm.TenantLimits{Weight: 1 + i%4})
	}
	m.setUp = func(w *world) {
		w.reclaimHourly(m)
		for i := range time.Duration(elections) {
			w.client.after(m.length/time.Duration(elections+1)*(i+1), func() {
				if v := w.leading(); i%2 == 0 {
					v.transfer()
				} else {
					v.pause(10 * time.Second)
				}
			})
		}
	}
	return m, elections
}

// reclaimHourly reclaims 5 % of the workers each hour, with a notice of two minutes.
func (w *world) reclaimHourly(m *mix) {
	reclaims := int(math.Ceil(m.length.Hours() * float64(m.workers) * 5 / 100))
	for i := range reclaims {
		w.client.after(m.length/time.Duration(reclaims)*time.Duration(i)+time.Minute, func() {
			o := pick(w, w.workers)
			for !o.up || o.reclaimed {
				o = pick(w, w.workers)
			}
			w.reclaim(o, 2*time.Minute)
		})
	}
}

func TestMixedDayGate(t *testing.T) {
	testenv.Gate(t, "gate-tenants")
	m, elections := day(testenv.Scale(t) > 1)
	o := Run(*seedFlag, Seams{mixed: m}, nil)
	for _, v := range o.complaints() {
		t.Error(v)
	}
	l, weights, shareError := o.ledger, 0.0, 0.0
	for _, tenant := range m.tenants {
		weights += float64(tenant.Weight)
	}
	for i, tenant := range m.tenants {
		share := l.busy.Seconds() * float64(tenant.Weight) / weights
		shareError = max(shareError, math.Abs(l.byTenant[greedyName(i)].Seconds()/share-1))
	}
	urgentWaits := l.waits(func(s *spec) bool { return s.demand.Class == uint8(scheduler.Consensus) }, startOf)
	busy, discarded := l.busy.Seconds()/m.length.Seconds()/float64(m.workers), l.discarded.Seconds()/l.busy.Seconds()
	urgent := urgentWaits[len(urgentWaits)*99/100]
	t.Logf("busy %.4f, discarded %.4f, share error %.4f; %d consensus jobs; %d events; %s", busy, discarded, shareError, len(urgentWaits), o.Events, met(o.Hits))
	fmt.Printf("mixed-day busy=%.2f discarded=%.2f share_error=%.2f urgent_p99_s=%.2f\n", math.Floor(100*busy)/100, discarded, shareError, urgent.Seconds())
	if busy < 0.95 || discarded > 0.03 || shareError > 0.1 || urgent > time.Second {
		t.Error("the limits are busy=0.95 discarded=0.03 share_error=0.10 urgent_p99_s=1")
	}
	if n := o.Hits[seenElection]; n <= elections {
		t.Errorf("there were only %d elections", n)
	}
}
