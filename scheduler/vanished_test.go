package scheduler

import (
	"fmt"
	"testing"
	"time"
)

// Each of seven workers starts the job, and then vanishes in one way. Only deaths without notice fail the job.
func TestJobThatKillsWorkers(t *testing.T) {
	var processes uint64
	restart := func() Event {
		e := joinOf("w", 1)
		processes++
		e.Process = processes
		return e
	}
	silence := func() Event { return Tick{} }
	for _, c := range []struct {
		name      string
		announced bool
		after     time.Duration
		then      func() Event
		failsAt   int
	}{
		{"killed", false, time.Minute, silence, 5},
		{"restarted within the lease", false, time.Second, restart, 5},
		{"reclaimed", true, time.Minute, silence, 0},
		{"restarted by its operator", true, time.Second, restart, 0},
		{"cut off", false, time.Minute, func() Event {
			e := joinOf("w", 1)
			e.Process = processes
			return e
		}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, now, failedAt := New(DefaultConfig(), 1, start), start.Add(time.Minute), 0
			s.Step(now, JobAccepted{Job: jobNumber(0)})
			j := s.jobs[jobNumber(0).ID]
			for round := 1; round <= 7 && failedAt == 0; round++ {
				if len(j.leases) == 0 {
					s.Step(now, restart())
				}
				l := j.leases[0]
				s.Step(now, Heartbeat{Worker: "w", Draining: c.announced, Devices: []DeviceState{{Device: l.device.id, Running: l.fence}}})
				s.Step(now, WorkerLost{Worker: "w"})
				now = now.Add(c.after)
				for _, a := range s.Step(now, c.then()) {
					if f, ok := a.(Fail); ok && f.Code == CodeAttempts {
						failedAt = round
					}
				}
				checkAll(s)
			}
			if failedAt != c.failsAt {
				t.Errorf("the job failed in round %d, want %d: %s", failedAt, c.failsAt, j.decision)
			}
		})
	}
}

// Each worker dies when the proof has reached some fraction.
func TestOnlyNewProgressClearsLostWorkers(t *testing.T) {
	for name, c := range map[string]struct {
		diesAt  []float64
		failsAt int
	}{
		"advancing":          {[]float64{0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8}, 0},
		"at the same step":   {[]float64{0.4, 0.4, 0.4, 0.4, 0.4, 0.4, 0.4, 0.4}, 5},
		"around one step":    {[]float64{0.4, 0.2, 0.3, 0.4, 0.3, 0.4, 0.3, 0.4}, 5},
		"later in one step":  {[]float64{0.38, 0.38, 0.38, 0.38, 0.39, 0.39, 0.39, 0.39}, 6},
		"stuck after a gain": {[]float64{0.1, 0.1, 0.1, 0.4, 0.4, 0.4, 0.4, 0.4}, 7},
	} {
		s, now, failedAt := New(DefaultConfig(), 1, start), start.Add(time.Minute), 0
		s.Step(now, JobAccepted{Job: jobNumber(0)})
		j := s.jobs[jobNumber(0).ID]
		for i, last := range c.diesAt {
			w := WorkerID(fmt.Sprint("w", i))
			s.Step(now, joinOf(w, 1))
			l := j.leases[0]
			for _, done := range []float64{last / 2, last} {
				s.Step(now, Heartbeat{Worker: w, Devices: []DeviceState{{Device: l.device.id, Running: l.fence, Work: Work{Done: done}}}})
			}
			s.Step(now, WorkerLost{Worker: w})
			now = now.Add(time.Minute)
			s.Step(now, Tick{})
			if j.state == JobEnded {
				failedAt = i + 1
				break
			}
		}
		if failedAt != c.failsAt {
			t.Errorf("%s: the job failed at loss %d, want %d", name, failedAt, c.failsAt)
		}
	}
}

func TestInnocentJobSurvivesBesideAJobThatKillsWorkers(t *testing.T) {
	s, now := New(DefaultConfig(), 1, start), start.Add(time.Minute)
	s.Step(now, JobAccepted{Job: jobNumber(0)})
	s.Step(now, JobAccepted{Job: jobNumber(1)})
	killer, innocent := s.jobs[jobNumber(0).ID], s.jobs[jobNumber(1).ID]
	for round := range 6 {
		w := WorkerID(fmt.Sprint("w", round))
		if s.Step(now, joinOf(w, 2)); len(killer.leases) > 0 {
			s.Step(now, WorkerLost{Worker: w})
			now = now.Add(time.Minute)
		}
		checkAll(s)
	}
	if killer.state != JobEnded || innocent.state != JobLeased {
		t.Errorf("the killer is %s, and the innocent job is %s: %s", killer.state, innocent.state, innocent.decision)
	}
}

func TestPreemptorIsBlamedInsteadOfThePausedJob(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		for _, listed := range []bool{false, true} {
			s, now := New(DefaultConfig(), 1, start), start.Add(time.Minute)
			join, long, urgent := joinOf("w", 1), jobNumber(0), jobNumber(1)
			join.Devices[0].Pauses, long.Cells, urgent.Class = true, 100_000, Consensus
			s.Step(now, join)
			s.Step(now, JobAccepted{Job: long})
			host := s.jobs[long.ID]
			state := DeviceState{Device: join.Devices[0].ID, Running: host.leases[0].fence}
			s.Step(now, Heartbeat{Worker: "w", Devices: []DeviceState{state}})
			now = now.Add(time.Second)
			s.Step(now, JobAccepted{Job: urgent})
			preemptor := s.jobs[urgent.ID]
			if s.counters.Pauses != 1 {
				t.Fatal("the long job is not paused")
			}
			if listed {
				state.Waiting = []Fence{preemptor.leases[0].fence}
				s.Step(now, Heartbeat{Worker: "w", Devices: []DeviceState{state}})
			}
			s.Step(now, WorkerLost{Worker: "w"})
			if join.Process++; restarts {
				s.Step(now.Add(time.Second), join)
			} else {
				s.Step(now.Add(time.Minute), Tick{})
			}
			checkAll(s)
			if len(host.blame.lostWorkers) != 0 || len(preemptor.blame.lostWorkers) != 1 {
				t.Errorf("restarts %v, listed %v: the paused job is blamed %d times, and the preemptor %d times", restarts, listed, len(host.blame.lostWorkers), len(preemptor.blame.lostWorkers))
			}
		}
	}
}
