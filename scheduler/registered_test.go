package scheduler

import "testing"

func TestRegisteredWorkOverloadsOnlyItsTenant(t *testing.T) {
	s := New(DefaultConfig(), 1, start)
	s.Step(start, joinOf("w", 1))
	j := jobNumber(0)
	j.Tenant, j.RateKey, j.Class, j.Cells = "t", "registered/f/h", classCount-1, 1<<36
	s.Step(start, JobAccepted{Job: j})
	for _, key := range []string{"k", j.RateKey} {
		for _, tenant := range []string{"t", "u"} {
			v := s.Admit(start, Ask{Tenant: tenant, RateKey: key, Class: j.Class, Cells: 1})
			if v.OK != (tenant == "u") || !v.OK && v.Code != CodeOverload {
				t.Errorf("tenant %s, %s: %+v", tenant, key, v)
			}
			s.Release(v.Reservation)
		}
	}
	s.Step(start, JobFinished{ID: j.ID})
	if len(s.registered.byTenant) != 0 {
		t.Errorf("left: %v", s.registered.byTenant)
	}
}

func TestInvalidWitnessThatIsTooLargeForAVoter(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("w", 1))
	j := jobNumber(0)
	s.Step(start, JobAccepted{Job: j})
	for _, d := range s.devices {
		s.invalid(s.jobs[j.ID], d, Report{})
	}
	code := ""
	for _, a := range s.Step(start, ReferenceResult{Job: j.ID, Err: "too large", TooLarge: true}) {
		if f, ok := a.(Fail); ok {
			code = f.Code
		}
	}
	if code != CodeInvalidWitness {
		t.Errorf("the job failed with %q, want %q", code, CodeInvalidWitness)
	}
	for _, d := range s.devices {
		if d.quarantined || len(s.quarantine.specs) > 0 {
			t.Error("the device or the spec is quarantined")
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
