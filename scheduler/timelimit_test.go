package scheduler

import (
	"slices"
	"testing"
	"time"
)

// Every attempt at the job reaches its time limit.
func TestJobThatNeverFinishes(t *testing.T) {
	const circuit, short, long = "registered/f/h", 1, 1 << 40
	const afterElection = "a long circuit while other workers may still join"
	for name, c := range map[string]struct {
		key     string
		cells   uint64
		workers []WorkerID
		limits  []time.Duration // of the attempts
		code    string          // empty for a quarantine
	}{
		"a long circuit on one worker":     {circuit, long, []WorkerID{"w"}, []time.Duration{time.Hour}, CodeTimeLimit},
		afterElection:                      {circuit, long, []WorkerID{"w"}, []time.Duration{time.Hour, time.Hour}, CodeTimeLimit},
		"a long circuit on three workers":  {circuit, long, []WorkerID{"w", "x", "y"}, []time.Duration{time.Hour, time.Hour}, CodeTimeLimit},
		"a short circuit on one worker":    {circuit, short, []WorkerID{"w"}, []time.Duration{2 * time.Minute, time.Hour}, CodeTimeLimit},
		"a short circuit on three workers": {circuit, short, []WorkerID{"w", "x", "y"}, []time.Duration{2 * time.Minute, time.Hour}, CodeTimeLimit},
		"a short job of a built-in family": {"k", short, []WorkerID{"w", "x", "y"}, []time.Duration{2 * time.Minute, 10 * time.Minute, 10 * time.Minute}, ""},
		"a built-in family":                {"k", long, []WorkerID{"w", "x", "y"}, slices.Repeat([]time.Duration{10 * time.Minute}, 3), ""},
	} {
		t.Run(name, func(t *testing.T) {
			config := DefaultConfig()
			config.HoldOff, config.SplitMax, config.TimeLimitMax, config.CircuitTimeLimit = 0, 1, 10*time.Minute, time.Hour
			s, now := New(config, 1, start), start.Add(config.JoinGrace)
			if name == afterElection {
				now = start
			}
			for _, w := range c.workers {
				s.Step(now, joinOf(w, 1))
			}
			j := jobNumber(0)
			j.RateKey, j.Cells = c.key, c.cells
			var limits []time.Duration
			var workers []WorkerID
			code, quarantined := "", false
			for events := []Event{JobAccepted{Job: j}}; len(events) > 0; events = events[1:] {
				for _, a := range s.Step(now, events[0]) {
					switch a := a.(type) {
					case Grant:
						limits, workers = append(limits, a.TimeLimit), append(workers, a.Worker)
						events = append(events, Report{Worker: a.Worker, Device: a.Device, Job: a.Job, Fence: a.Fence, Outcome: TimeLimit})
					case Fail:
						code = a.Code
					case QuarantineSpec:
						quarantined = true
					case QuarantineDevice:
						t.Errorf("%+v", a)
					}
				}
			}
			if !slices.Equal(limits, c.limits) || code != c.code || quarantined != (c.code == "") {
				t.Errorf("the attempts had the limits %v, and ended with the code %q; quarantined: %t", limits, code, quarantined)
			}
			if len(slices.Compact(workers)) != min(len(limits), len(c.workers)) {
				t.Errorf("a worker had the job twice although there was another: %v", workers)
			}
		})
	}
}

// A device that hangs does not fail a tenant's job while a second attempt is still running.
func TestTimeLimitSparesAHedge(t *testing.T) {
	config := DefaultConfig()
	config.HoldOff, config.SplitMax = 0, 1
	s := New(config, 1, start)
	s.Step(start, joinOf("w", 1))
	spec := jobNumber(0)
	spec.RateKey, spec.Cells = "registered/f/h", 1<<40
	s.Step(start, JobAccepted{Job: spec})
	s.Step(start, joinOf("x", 1))
	j := s.jobs[spec.ID]
	first, second := j.leases[0], s.grant(j, s.devices[1], "hedge", "")
	s.Step(start, Report{Worker: "w", Device: first.device.id, Job: j.ID, Fence: first.fence, Outcome: TimeLimit})
	s.Step(start, Report{Worker: "x", Device: second.device.id, Job: j.ID, Fence: second.fence, Outcome: Proved})
	if j.state != JobAssembled {
		t.Errorf("the job is %s: %s", j.state, j.decision)
	}
}

func TestTimeLimitOfACircuitCoversItsWorkAtAnyRate(t *testing.T) {
	config := DefaultConfig()
	config.HoldOff, config.SplitMax = 0, 1
	s := New(config, 1, start)
	join := joinOf("w", 1)
	join.Devices[0].Rates[registeredFamily] = 1000 * config.RateDefault
	s.Step(start, join)
	j := jobNumber(0)
	j.RateKey, j.Cells = "registered/f/h", uint64(60*config.RateDefault)
	s.Step(start, JobAccepted{Job: j})
	if got := s.jobs[j.ID].leases[0].timeLimit; got != 20*time.Minute {
		t.Errorf("a minute of work has the time limit %s", got)
	}
}

// A new leader sees only the last second of a long proof. A rate from that second would give later jobs too little time.
func TestAdoptedProofDoesNotRaiseTheRate(t *testing.T) {
	s := New(DefaultConfig(), 2, start)
	spec := jobNumber(0)
	spec.RateKey, spec.Cells = "k", 600_000
	s.Step(start, JobAccepted{Job: spec})
	join := joinOf("w", 1)
	join.Resident = []Resident{{Job: spec.ID, Fence: Fence{1, 1}, Device: "w/0", Started: true}}
	s.Step(start, join)
	j, d := s.jobs[spec.ID], s.devices[0]
	s.Step(start.Add(time.Second), Report{Worker: "w", Device: d.id, Job: j.ID, Fence: j.leases[0].fence, Outcome: Proved, Wall: 10 * time.Minute})
	if j.state != JobAssembled || d.predictRunTime(j) != 10*time.Minute {
		t.Errorf("the job is %s, and is now predicted to take %s", j.state, d.predictRunTime(j))
	}
}

func TestTimeLimitCountsTimeWithoutProgress(t *testing.T) {
	for name, c := range map[string]struct {
		operatorLimit       time.Duration
		donePerMinute, upTo float64
		endsInMinute        int
	}{
		"no progress":          {0, 0, 1, 2},
		"a hang halfway":       {0, 0.0625, 0.5, 10},
		"the operator's limit": {5 * time.Minute, 0.0625, 1, 5},
		"too little progress":  {0, 0.001, 1, 2},
		"more than all work":   {0, 0.25, 1000, 6},
	} {
		config := DefaultConfig()
		config.HoldOff, config.SplitMax = 0, 1
		config.CircuitTimeLimit, config.LongCircuits = c.operatorLimit, c.operatorLimit == 0
		s := New(config, 1, start)
		s.Step(start, joinOf("w", 1))
		spec := jobNumber(0)
		spec.RateKey = "registered/f/h"
		s.Step(start, JobAccepted{Job: spec})
		l := s.jobs[spec.ID].leases[0]
		var ran time.Duration
		for !l.isCancelled() && ran < time.Hour {
			ran += time.Second
			done := min(c.donePerMinute*ran.Minutes(), c.upTo)
			state := DeviceState{Device: l.device.id, Running: l.fence, RunningFor: ran, Work: Work{Stage: "commit", Done: done, Begun: done}}
			s.Step(start.Add(ran), Heartbeat{Worker: "w", Devices: []DeviceState{state}})
		}
		if got := int(ran.Round(time.Minute).Minutes()); got != c.endsInMinute {
			t.Errorf("%s: the attempt has ended after %s, want about %d minutes", name, ran, c.endsInMinute)
		}
	}
}
