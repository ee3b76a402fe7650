package scheduler

import (
	"testing"
	"time"
)

// speedOf returns the rate of a device for a key, as a share of the best rate.
func speedOf(s *Scheduler, id DeviceID, key string) float64 {
	var own, best float64
	for _, d := range s.View().Devices {
		best = max(best, d.Rates[key])
		if d.ID == id {
			own = d.Rates[key]
		}
	}
	return own / best
}

// slowedOnce returns a world in which a/0 has needed 30 times longer than b/0 for its only job.
func slowedOnce(t *testing.T) (*world, *modelDevice) {
	c := DefaultConfig()
	c.TrustClaims = true
	w, a := newWorld(c), &modelDevice{rate: 1000.0 / 30, offers: 1000}
	w.add("a", a)
	w.submit(jobNumber(0))
	w.run(time.Hour, w.allDone)
	w.add("b", &modelDevice{rate: 900})
	w.run(time.Second, nil)
	w.submit(jobNumber(1))
	w.run(time.Hour, w.allDone)
	if speed := speedOf(w.s, a.id, "k"); speed > 0.2 {
		t.Fatalf("the slowed device has %.2f of the best speed", speed)
	}
	return w, a
}

func TestSlowdownExpiresWithoutANewProof(t *testing.T) {
	w, a := slowedOnce(t)
	w.run(slowdownMin+slowdownCheckPause, nil)
	if speed := speedOf(w.s, a.id, "k"); speed < 0.99 {
		t.Errorf("the device still has %.2f of the best speed", speed)
	}
}

func TestProofAtTheNormalSpeedEndsASlowdown(t *testing.T) {
	w, a := slowedOnce(t)
	a.rate = 1000
	for i := range 30 {
		w.submit(jobNumber(2 + i))
	}
	w.run(time.Hour, func() bool { return w.s.deviceByID[a.id].provedCount == 2 })
	if speed := speedOf(w.s, a.id, "k"); speed < 0.9 {
		t.Errorf("the device still has %.2f of the best speed", speed)
	}
}

func TestSlowdownThatIsConfirmedLastsLongerEachTime(t *testing.T) {
	w, a := slowedOnce(t)
	d, j := w.s.deviceByID[a.id], &job{Job: jobNumber(0), rateIndex: w.s.rates.index("k")}
	for _, lasts := range []time.Duration{2, 4, 8, 16, 32, 64, 64} {
		w.s.updateRate(d, j, 30*time.Second)
		w.run(lasts*time.Minute-time.Second, nil)
		before := speedOf(w.s, a.id, "k")
		w.run(2*slowdownCheckPause, nil)
		if after := speedOf(w.s, a.id, "k"); before > 0.2 || after < 0.99 {
			t.Errorf("around %d minutes, the speed has changed from %.2f to %.2f", lasts, before, after)
		}
	}
}

func TestRatesStayIfAllDevicesAreSlowerThanCalibrated(t *testing.T) {
	w := newWorld(DefaultConfig())
	w.add("a", &modelDevice{rate: 200, offers: 1000}, &modelDevice{rate: 200, offers: 1000})
	for i := range 30 {
		w.submit(jobNumber(i))
	}
	w.run(2*time.Hour, nil)
	for _, d := range w.s.View().Devices {
		if rate := d.Rates["k"]; rate < 190 || rate > 220 {
			t.Errorf("%s has the rate %.0f, want 200", d.ID, rate)
		}
	}
}

func TestHelperThatKeepsPaceEndsItsSlowdown(t *testing.T) {
	f := newFleet(t, 2, withoutHeartbeats)
	prove := func(id byte) *job {
		e := heavy(id, "t")
		e.Job.MemoryBytes = 1 << 30
		e.Job.SplitProfile.BlockBytes = 1 << 20
		group := f.step(e)
		wantGrants(t, group, 2, "")
		j := f.leases[group[0].Fence].job
		f.finish(group)
		return j
	}
	j := prove(1)
	slowed := f.deviceByID["b/0"]
	normal := slowed.predictRunTime(j)
	f.updateRate(slowed, j, 100*normal)
	prove(2)
	if now := slowed.predictRunTime(j); now > normal*11/10 {
		t.Errorf("%v is predicted after an equal share of a proof, and %v was before the slowdown", now, normal)
	}
}
