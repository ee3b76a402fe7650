package scheduler

import "testing"

func TestRegisteredWorkOverloadsOnlyItsTenant(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	s.Step(start, joinOf("w", 1))
	j := jobNumber(0)
	j.Tenant, j.RateKey, j.Class, j.Cells = "t", "registered/f/h", classCount-1, 1<<36
	s.Step(start.Add(s.config.HoldOff), JobAccepted{Job: j})
	for _, key := range []string{"k", j.RateKey} {
		for _, tenant := range []string{"t", "u"} {
			v := s.Admit(start, AdmissionRequest{Tenant: tenant, RateKey: key, Class: j.Class, Cells: 1})
			if v.OK != (tenant == "u" || key == j.RateKey) || !v.OK && v.Code != CodeOverload {
				t.Errorf("tenant %s, %s: %+v", tenant, key, v)
			}
			s.Release(v.Reservation)
		}
	}
	s.Step(start, JobFinished{ID: j.ID})
	if len(s.fairness.tenants) != 0 {
		t.Errorf("left: %v", s.fairness.tenants)
	}
}

// If no voter can check one worker's report of an invalid witness, the job stays, and a worker that has joined gets it.
func TestInvalidWitnessThatIsTooLargeForAVoter(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("w", 1))
	j := jobNumber(0)
	s.Step(start, JobAccepted{Job: j})
	l := s.jobs[j.ID].leases[0]
	s.Step(start, Report{Worker: "w", Device: l.device.id, Job: j.ID, Fence: l.fence, Outcome: InvalidWitness})
	s.Step(start, joinOf("other", 1))
	s.Step(start, ReferenceResult{Job: j.ID, Err: "too large"})
	if leases := s.jobs[j.ID].leases; len(leases) != 1 || leases[0].device.worker.id != "other" {
		t.Errorf("the other worker does not have the job: %s", s.jobs[j.ID].decision)
	}
	for _, d := range s.devices {
		if d.quarantined || len(s.quarantine.specs) > 0 {
			t.Error("a device or the spec is quarantined")
		}
	}
}

func TestRateOfRegisteredCircuitsIsNotThatOfAFamily(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	join := joinOf("w", 1)
	join.Devices[0].Rates = map[string]float64{"pruning": 1e6, registeredFamily: 1e7}
	s.Step(start, join)
	for key, want := range map[string]float64{"registered/f/h": 100, "state/v/p/h": 1000} {
		if got := s.devices[0].cellTime(s.rates.index(key)); got != want {
			t.Errorf("%s: %v ns a cell, want %v", key, got, want)
		}
	}
}
