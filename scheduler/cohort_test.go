package scheduler

import (
	"fmt"
	"testing"
	"time"
)

// longQueue has that many jobs of ten tenants. Each tenant's jobs are alike.
func longQueue(jobs int, workers ...WorkerJoined) *Scheduler {
	c := DefaultConfig()
	c.HoldOff, c.JoinGrace = 0, 0
	s := New(c, 1, start)
	for _, w := range workers {
		s.Step(start, w)
	}
	for i := range jobs {
		j := jobNumber(i)
		j.Tenant = fmt.Sprint("tenant-", i%10)
		j.MemoryBytes = 90
		j.Accepted = start.Add(-time.Duration(i) * time.Millisecond)
		s.Step(start, JobAccepted{Job: j})
	}
	s.Step(start.Add(strandedCheckInterval), Tick{})
	return s
}

func tooSmallWorker() WorkerJoined {
	w := joinOf("small", 1)
	w.Devices[0].MemoryBytes = 80
	return w
}

func TestLongQueueIsExaminedByItsCohorts(t *testing.T) {
	const jobs = 3000
	for name, c := range map[string]struct {
		workers []WorkerJoined
		parked  int
	}{
		"no worker":         {},
		"unsuitable worker": {workers: []WorkerJoined{tooSmallWorker()}, parked: jobs},
	} {
		s := longQueue(jobs, c.workers...)
		examined := 0
		for range s.cohorts.representatives() {
			examined++
		}
		if rechecked := len(s.strandedJobs(needCache{}, c.workers != nil)); examined != 10 || rechecked != 0 {
			t.Errorf("%s: a view examines %d jobs, and a check %d", name, examined, rechecked)
		}
		v := s.View()
		wantAge := strandedCheckInterval + (jobs-1)*time.Millisecond
		if v.Queued != jobs || v.Classes[Transaction].Queued != jobs || v.Stranded != c.parked || v.Tenants[3].Queued != jobs/10 || v.OldestUnproven != wantAge {
			t.Errorf("%s: %+v", name, v)
		}
		s.Step(s.now, joinOf("large", 1))
		if v := s.View(); v.Leased == 0 || v.Stranded != 0 || v.Queued+v.Leased != jobs {
			t.Errorf("%s: after a worker has joined: %+v", name, v)
		}
	}
}

func TestJobsOfACohortTimeOutOneByOne(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff, c.DeviceWait = 0, time.Minute
	s := New(c, 1, start)
	failedAt := map[JobID]time.Duration{}
	for elapsed := time.Duration(0); elapsed <= 2*time.Minute; elapsed += 10 * time.Second {
		var e Event = Tick{}
		if elapsed <= 20*time.Second {
			e = JobAccepted{Job: jobNumber(int(elapsed / (10 * time.Second)))}
		}
		for _, a := range s.Step(start.Add(elapsed), e) {
			if f, ok := a.(Fail); ok {
				failedAt[f.Job] = elapsed
			}
		}
	}
	for i := range 3 {
		if got, want := failedAt[jobNumber(i).ID], time.Minute+time.Duration(i)*10*time.Second; got != want {
			t.Errorf("job %d has failed after %s, want %s", i, got, want)
		}
	}
}

func TestSuspensionOfTheLeaderFailsNoWaitingJob(t *testing.T) {
	c := DefaultConfig()
	c.HoldOff, c.DeviceWait = 0, time.Minute
	s := New(c, 1, start)
	s.Step(start, JobAccepted{Job: jobNumber(0)})
	var e Event = Resumed{}
	for elapsed := time.Duration(0); elapsed <= c.DeviceWait; elapsed += 10 * time.Second {
		failed := false
		for _, a := range s.Step(start.Add(time.Hour+elapsed), e) {
			_, isFail := a.(Fail)
			failed = failed || isFail
		}
		if failed != (elapsed == c.DeviceWait) {
			t.Errorf("%s after the suspension, the job has failed: %t", elapsed, failed)
		}
		e = Tick{}
	}
}

func TestIdleDeviceFindsItsJobDeepInALongFlow(t *testing.T) {
	const jobs = 4 * searchedJobsMax
	c := DefaultConfig()
	c.HoldOff = 0
	s := New(c, 1, start)
	s.Step(start, joinOf("large", 1))
	s.Step(start, tooSmallWorker())
	var small Job
	for i := range jobs + 1 {
		j := jobNumber(i)
		j.MemoryBytes = 90
		j.Accepted = start.Add(time.Duration(i) * time.Millisecond)
		if i == jobs {
			j.MemoryBytes = 70
			small = j
		}
		s.Step(start, JobAccepted{Job: j})
	}
	for range jobs / searchedJobsMax {
		s.Step(start, Tick{})
	}
	if v, _ := s.Job(small.ID); len(v.Devices) != 1 || v.Devices[0] != "small/0" {
		t.Errorf("the only job that fits the idle device: %+v", v)
	}
}

// BenchmarkLongQueue measures a view, a check for stranded jobs, and the arrival and end of a job.
func BenchmarkLongQueue(b *testing.B) {
	for _, jobs := range []int{1_000, 100_000} {
		for _, workers := range [][]WorkerJoined{nil, {joinOf("large", 1), tooSmallWorker()}} {
			s := longQueue(jobs, workers...)
			run := func(name string, step func()) {
				b.Run(fmt.Sprintf("%s/jobs=%d/workers=%d", name, jobs, len(workers)), func(b *testing.B) {
					for b.Loop() {
						step()
					}
				})
			}
			run("view", func() { s.View() })
			run("check", func() {
				s.strandedCheckAt = s.now
				s.Step(s.now, Tick{})
			})
			j := jobNumber(jobs)
			j.Tenant, j.MemoryBytes, j.Accepted = "tenant-0", 90, s.now
			run("job", func() {
				s.Step(s.now, JobAccepted{Job: j})
				s.Step(s.now, JobCancelled{ID: j.ID})
			})
		}
	}
}
