package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// Among unlike devices, to give each job to whoever finishes it first wastes the fast ones on what others do as
// well, and leaves long jobs for last. So what has not begun is allotted as a whole: how many jobs of each lot
// each device is to have. The order of the queue still says which.

const (
	// unlike is how many times slower a device must be at some lot.
	unlike = 3
	// Beyond these there is no allotment: it is made anew in every step.
	allotDevices, allotLots, allotJobs = 16, 8, 256
	// allotGain is what taking parts back must save.
	allotGain = 0.01
	// movesMax is how often a job is asked back: the next step's deal may be another.
	movesMax = 2
	// urgentLoss is how much longer than on the fastest device a consensus job may run.
	urgentLoss = 2 * time.Second
	// passedFor is how long jobs that keep coming may have one wait for its allotted device.
	passedFor = 5 * time.Second
)

// lot is jobs that are alike.
type lot struct {
	rate          int
	cells, memory uint64
	level         uint32
	needs         uint64
}

func lotOf(j *job) lot { return lot{j.rateIndex, j.Cells, j.MemoryBytes, j.Level, j.Needs} }

// allotment is that of one step.
type allotment struct {
	devices []*device
	lots    []lot
	shares  []share // by device
}

// jobAllotment bounds how much allotments can delay a job.
type jobAllotment struct {
	passed time.Time // when an allotment first made it wait
	moves  int       // how often an allotment has asked for it back
}

// ordinary tells whether the job goes where an allotment says.
func (s *Scheduler) ordinary(j *job) bool {
	if j.needsSpecialPlacement() || len(j.blame.avoided) > 0 || j.Priority != 0 || j.tenant.limits.Devices > 0 {
		return false
	}
	return j.allotment.passed.IsZero() || s.lastArrivalAt.Sub(j.allotment.passed) < passedFor
}

// left is how many more such jobs the device is to have; nil if the allotment does not say.
func (s *Scheduler) left(d *device, j *job) *int {
	if a := s.allotment; a != nil && s.ordinary(j) {
		if i, k := slices.Index(a.devices, d), slices.Index(a.lots, lotOf(j)); i >= 0 && k >= 0 {
			return &a.shares[i].count[k]
		}
	}
	return nil
}

// allot makes the step's allotment, and asks for the parts back that are better elsewhere.
func (s *Scheduler) allot() {
	s.allotment = nil
	if s.now.Before(s.holdOffUntil) || len(s.devices) > allotDevices || s.waiting() > allotJobs {
		return
	}
	a := new(allotment)
	var free []*job
	var ahead []*lease
	for _, d := range s.devices {
		if !s.isUsable(d) || s.groups.heldFor(d) != nil || s.isGPUTakenByOtherSlot(d) {
			continue
		}
		if !s.isTrusted(d) || s.isRunningLate(d) || d.reservedFor != nil || !d.worker.reclaimAt.IsZero() {
			return // nobody waits for such a one
		}
		a.devices = append(a.devices, d)
		for _, l := range d.queue {
			if l.isMovable() && l.thief == nil && len(l.job.leases) == 1 && s.ordinary(l.job) && (l.isBeingRevoked() || l.job.allotment.moves < movesMax) {
				ahead = append(ahead, l)
			}
		}
	}
	for _, c := range s.classes {
		free = append(free, c.jobs.items...)
	}
	free = slices.DeleteFunc(free, func(j *job) bool { return !s.ordinary(j) })
	if len(free)+len(ahead) < 2 || !s.survey(a, free, ahead) {
		return
	}
	s.allotment = a
	var counts [allotLots]int
	for _, j := range free {
		counts[slices.Index(a.lots, lotOf(j))]++
	}
	loosen := func(shares []share, revoking bool) {
		for _, l := range ahead {
			if k := slices.Index(a.lots, lotOf(l.job)); l.isBeingRevoked() == revoking {
				shares[slices.Index(a.devices, l.device)].end -= float64(l.device.predictRunTime(l.job))
				counts[k]++
			}
		}
	}
	loosen(a.shares, true)
	anew := slices.Clone(a.shares)
	end := balance(a.shares, counts[:len(a.lots)])
	loosen(anew, false)
	if len(ahead) > 0 && balance(anew, counts[:len(a.lots)]) < (1-allotGain)*end {
		a.shares = anew
		s.reallot(ahead)
	}
}

// survey fills in lots and times, and tells whether there is anything to gain.
func (s *Scheduler) survey(a *allotment, jobs []*job, ahead []*lease) (differ bool) {
	for _, l := range ahead {
		jobs = append(jobs, l.job)
	}
	for _, d := range a.devices {
		a.shares = append(a.shares, share{end: float64(s.freeAt(d).Sub(s.now))})
	}
	for _, j := range jobs {
		if slices.Contains(a.lots, lotOf(j)) {
			continue
		} else if len(a.lots) == allotLots {
			return false
		}
		least, most := durationMax, time.Duration(0)
		for _, d := range a.devices {
			if s.allows(forLater, j, d) {
				least, most = min(least, d.predictRunTime(j)), max(most, d.predictRunTime(j))
			}
		}
		for i, d := range a.devices {
			each := d.predictRunTime(j)
			if !s.allows(forLater, j, d) || j.Class == Consensus && each > least+urgentLoss {
				each = durationMax
			}
			a.shares[i].each[len(a.lots)] = float64(each)
		}
		if most == 0 {
			return false
		}
		a.lots, differ = append(a.lots, lotOf(j)), differ || most >= unlike*least
	}
	return differ
}

// reallot counts the parts that devices hold against their shares, and asks for the others back.
func (s *Scheduler) reallot(ahead []*lease) {
	for _, l := range ahead {
		switch left := s.left(l.device, l.job); {
		case l.isBeingRevoked():
		case *left > 0:
			*left--
		default:
			const reason = "the waiting jobs finish earlier if another device runs this job"
			s.recordDecision(Decision{Kind: "steal-asked", Job: l.job.ID, From: l.device.id, Fence: l.fence, Reason: reason})
			s.revokeIfUnstarted(l, nil, "steal: "+reason)
			l.job.allotment.moves++
			l.job.allotment.passed = cmp.Or(l.job.allotment.passed, s.now)
		}
	}
}
