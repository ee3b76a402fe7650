package scheduler

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"
)

// queue submits n jobs that take so long on a device of 1,000 cells a second.
func (w *world) queue(n int, tenant string, each time.Duration, change ...func(*Job)) (ids []JobID) {
	for range n {
		j := jobNumber(len(w.names))
		j.Tenant, j.Cells, j.RateKey = tenant, uint64(each.Milliseconds()), "registered/f/h"
		for _, c := range change {
			c(&j)
		}
		w.submit(j)
		ids = append(ids, j.ID)
	}
	return ids
}

func builtIn(c Class) func(*Job) { return func(j *Job) { j.RateKey, j.Class = "k", c } }

func worldOf(rates ...float64) *world {
	w := newWorld(DefaultConfig())
	for i, rate := range rates {
		w.add(WorkerID(fmt.Sprint("w", i)), &modelDevice{rate: rate})
	}
	w.run(20*time.Second, nil)
	return w
}

func (w *world) admit(tenant, rateKey string) Verdict {
	return w.s.CheckAdmission(w.now, AdmissionRequest{Tenant: tenant, RateKey: rateKey, Class: Transaction, Cells: 1000, MemoryBytes: 1})
}

func TestAdmissionLooksForAFreeDevice(t *testing.T) {
	w := worldOf(1000, 1000)
	w.queue(1, "t", 30*time.Minute)
	if v := w.admit("t", "k"); !v.OK {
		t.Errorf("beside an idle device: %+v", v)
	}
	w.queue(20, "t", time.Second, builtIn(Transaction))
	if v := w.admit("t", "k"); !v.OK {
		t.Errorf("20 s before a device is free: %+v", v)
	}
	w.queue(20, "t", time.Second, builtIn(Transaction))
	if v := w.admit("t", "k"); v.Code != CodeOverload || v.RetryAfter != 10*time.Second {
		t.Errorf("40 s before a device is free: %+v", v)
	}
	if v := w.admit("u", "k"); !v.OK {
		t.Errorf("another tenant: %+v", v)
	}
}

func TestThousandLongJobsAreAccepted(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	s.Step(start, joinOf("w", 1))
	for i := range 1000 {
		j := jobNumber(i)
		j.RateKey, j.Cells = "registered/f/h", 1e6
		v := s.Admit(start.Add(time.Second), AdmissionRequest{Tenant: j.Tenant, RateKey: j.RateKey, Class: j.Class, Cells: j.Cells})
		if !v.OK {
			t.Fatalf("job %d: %+v", i, v)
		}
		s.Step(start, JobAccepted{Job: j, Reservation: v.Reservation})
	}
	if got := s.View().Tenants; !slices.Equal(got, []TenantView{{Name: "t", Queued: 999, Running: 1, Devices: 1}}) {
		t.Errorf("%+v", got)
	}
}

func TestOneTenantCannotFillTheQueue(t *testing.T) {
	for _, class := range []Class{Consensus, Transaction} {
		c := DefaultConfig()
		c.JobsMax = 100
		s := New(c, 1, start)
		for i := 0; s.Full(start, "t", class).OK; i++ {
			j := jobNumber(i)
			j.Class = class
			s.Step(start, JobAccepted{Job: j})
		}
		for i := range 7 {
			if v := s.Admit(start, AdmissionRequest{Tenant: "u", Class: Transaction}); !v.OK {
				t.Errorf("job %d beside a flood of class %s: %+v", i, class, v)
			}
		}
	}
}

// The tenants differ in weight, class and size of job, and the devices in speed.
func TestWeightedShares(t *testing.T) {
	long(t)
	w := worldOf(500, 1000, 1200)
	weights := map[string]TenantLimits{"a": {Weight: 1}, "b": {Weight: 2}, "c": {Weight: 3}}
	w.step(TenantsChanged{Own: weights})
	w.queue(40, "a", time.Minute)
	w.queue(150, "b", 20*time.Second, builtIn(State))
	w.queue(120, "c", 40*time.Second)
	w.run(40*time.Minute, nil)
	for _, used := range w.s.TakeDeviceTime() {
		if want := 20 * float64(weights[used.Tenant].Weight); math.Abs(used.Time.Minutes()/want-1) > 0.1 {
			t.Errorf("tenant %s got %v, want %v minutes", used.Tenant, used.Time, want)
		}
	}
}

func TestTenantPaysForMoreThanWasPredicted(t *testing.T) {
	w := newWorld(DefaultConfig())
	w.add("w", &modelDevice{rate: 1000})
	w.queue(100, "honest", 10*time.Second)
	for _, id := range w.queue(100, "cheat", 2*time.Second) {
		w.jobs[id].spec.Cells *= 5
	}
	w.run(15*time.Minute, nil)
	if used := w.s.TakeDeviceTime(); math.Abs(used[0].Time.Seconds()/used[1].Time.Seconds()-1) > 0.15 {
		t.Errorf("%+v", used)
	}
}

func TestLimitOnDevices(t *testing.T) {
	w := worldOf(1000, 1000, 3000)
	w.step(TenantsChanged{Default: TenantLimits{Devices: 2}})
	w.queue(30, "t", time.Second)
	if waiting := w.s.View().WaitingWork; waiting != 0 {
		t.Errorf("an autoscaler would add workers for %v of work", waiting)
	}
	most := 0
	w.run(time.Minute, func() bool {
		if t := w.s.fairness.tenants["t"]; t != nil {
			most = max(most, len(t.devices))
		}
		return w.allDone()
	})
	if most != 2 || !w.allDone() {
		t.Errorf("the tenant had up to %d devices; done: %v", most, w.allDone())
	}
}

func TestPriorityGoesFirstButStarvesNothing(t *testing.T) {
	w := worldOf(1000)
	w.queue(1, "t", time.Minute)
	low := w.queue(1, "t", time.Minute, func(j *Job) { j.Priority = -1 })[0]
	raised := w.queue(2, "t", time.Minute)[1]
	high := w.queue(30, "t", time.Minute, func(j *Job) { j.Priority = 5 })
	w.step(JobChanged{ID: raised, Tenant: "t", Priority: 6})
	w.run(time.Hour, w.allDone)
	for id, want := range map[JobID]int{raised: 0, low: int(overtakenTimeMin/time.Minute) + 1} {
		later := slices.DeleteFunc(slices.Clone(high), func(h JobID) bool { return w.jobs[h].end.Before(w.jobs[id].end) })
		if before := len(high) - len(later); before != want {
			t.Errorf("%d jobs of priority 5 ended before %s, want %d", before, short(id), want)
		}
	}
}

func TestOldQueueDoesNotHoldBackUrgentClasses(t *testing.T) {
	for _, tenant := range []string{"t", "u"} {
		w := worldOf(1000)
		w.queue(200, "t", 5*time.Second)
		w.run(5*time.Minute, nil)
		id := w.queue(1, tenant, time.Second, builtIn(State))[0]
		if w.run(10*time.Second, nil); !w.jobs[id].done {
			t.Errorf("the job of tenant %s still waits", tenant)
		}
	}
}

// Many flows, and the first job of one flow, need more memory than the idle device has.
func TestIdleDeviceFindsTheJobThatFits(t *testing.T) {
	s := quiet()
	large := joinOf("large", 1)
	large.Devices[0].MemoryBytes = 200
	s.Step(start, large)
	s.Step(start, joinOf("small", 1))
	for i := range 2 * flowsTriedMax {
		j := jobNumber(i)
		j.Tenant, j.MemoryBytes, j.Cells = fmt.Sprintf("t%03d", i), 120, 1e6
		s.Step(start, JobAccepted{Job: j})
	}
	j := jobNumber(999)
	j.Tenant, j.MemoryBytes, j.Accepted = fmt.Sprintf("t%03d", 2*flowsTriedMax-1), 90, start
	s.Step(start, JobAccepted{Job: j})
	if v, _ := s.Job(j.ID); v.State != JobLeased {
		t.Errorf("%+v", v)
	}
}

func TestJobAvoidsADeviceThatWouldReachTheTimeLimit(t *testing.T) {
	w := worldOf(1000, 400)
	w.queue(4, "t", time.Second)
	w.run(time.Minute, w.allDone)
	ids := w.queue(4, "t", 30*time.Minute)
	for _, id := range ids[1:] {
		if v, _ := w.s.Job(id); v.State != JobQueued {
			t.Errorf("%+v", v)
		}
	}
}

func TestConsensusFloodGetsOnlyItsShare(t *testing.T) {
	long(t)
	w := worldOf(1000, 1000)
	w.queue(400, "other", 5*time.Second)
	for range 600 {
		w.queue(1, "flood", 2*time.Second, builtIn(Consensus))
		w.run(time.Second, nil)
	}
	if used := w.s.TakeDeviceTime(); used[0].Time > used[1].Time*3/2 {
		t.Errorf("%+v", used)
	}
}

func TestShortJobPassesAJobThatWaitsForAFasterDevice(t *testing.T) {
	w := worldOf(10_000, 1000)
	w.queue(20, "t", time.Second)
	w.run(time.Minute, w.allDone)
	w.queue(2, "t", 10*time.Minute)
	w.run(time.Second, nil)
	id := w.queue(1, "t", time.Second)[0]
	if w.run(5*time.Second, nil); !w.jobs[id].done {
		t.Error("the short job waits beside an idle device")
	}
}

func TestNewDeviceKeepsACircuitThatIsSlowerThanPredicted(t *testing.T) {
	w := worldOf(1000)
	w.queue(1, "t", time.Second)
	w.run(time.Minute, w.allDone)
	w.queue(1, "t", 30*time.Minute)
	w.add("new", &modelDevice{rate: 1000})
	id := w.queue(1, "t", time.Minute)[0]
	w.jobs[id].spec.Cells *= 5
	if w.run(6*time.Minute, nil); !w.jobs[id].released {
		t.Error("the proof was discarded")
	}
}
