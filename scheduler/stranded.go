package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// With Config.DeviceWait, jobs are accepted before any worker has come, so that their number can
// start a fleet. The workers that come may be too small or too old for a job, or none may come.
// Such a job is stranded: its decision says why, and it fails after DeviceWait.

// surveyEvery is the longest time between two surveys.
const surveyEvery = 5 * time.Second

// findStranded surveys the queue. That walks over all jobs, so it does not run in every step.
func (s *Scheduler) findStranded() {
	if s.config.DeviceWait == 0 || s.now.Before(s.surveyAt) {
		return
	}
	s.surveyAt = s.now.Add(min(s.config.DeviceWait, surveyEvery))
	type demand struct {
		memory uint64
		level  uint32
	}
	lacks := map[demand]string{} // "" if a device holds it
	var overdue []*job
	for _, j := range s.jobs { // any order: overdue is sorted
		if j.state != JobQueued {
			continue
		}
		need := demand{j.MemoryBytes, j.Level}
		lack, known := lacks[need]
		if !known {
			if fits, _ := s.roomiest(need.memory, need.level); !fits {
				lack = "waiting for a worker: " + s.lack(need.memory)
			}
			lacks[need] = lack
		}
		switch {
		case lack == "" && !j.stranded.IsZero():
			j.stranded, j.decision = time.Time{}, "waiting in the queue"
		case lack == "":
		case j.stranded.IsZero():
			j.stranded, j.decision = s.now, lack
		case s.now.Sub(j.stranded) >= s.config.DeviceWait:
			overdue = append(overdue, j)
		default:
			j.decision = lack
		}
	}
	slices.SortFunc(overdue, func(a, b *job) int {
		if a.before(b) {
			return -1
		}
		return 1
	})
	for _, j := range overdue[:min(len(overdue), overdueMax)] {
		s.fail(j, CodeNoDevice, fmt.Sprintf("the job has waited %s for a worker: %s", s.config.DeviceWait, s.lack(j.MemoryBytes)))
	}
}
