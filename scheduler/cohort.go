package scheduler

import (
	"iter"
	"slices"
	"time"
)

// A long queue consists almost entirely of jobs that have never had a lease, and most of them are alike. Such jobs form
// cohorts. View and the check for stranded jobs examine one job of each cohort, so their cost does not grow with the
// queue.
//
// Every other job is examined by itself: a job that has had a lease or has ended, an attached job, and a job with
// suspects. Their number follows the work of the devices and the callers. Such a job never joins a cohort again.

// cohortKey is what the jobs of a cohort have in common.
type cohortKey struct {
	requirements
	class       Class
	rate        int
	parked      bool
	strandedFor string
}

// cohort is a set of jobs in the state JobQueued that have the same cohortKey. It is removed when it becomes empty.
type cohort struct {
	cohortKey
	jobs  heap[*job] // with the job that was accepted earliest first
	cells uint64     // the total size of the jobs
	// strandedSince is at most the strandedSince of each job. It is zero if the jobs are not stranded.
	strandedSince time.Time
}

// cohorts divides all jobs of the scheduler. Each job is either in one cohort or in singles.
type cohorts struct {
	byKey   map[cohortKey]*cohort
	singles map[*job]bool
	blank   *jobActivity // that of every job in a cohort
}

func newCohorts() cohorts {
	return cohorts{byKey: map[cohortKey]*cohort{}, singles: map[*job]bool{}, blank: newJobActivity()}
}

func cohortKeyOf(j *job) cohortKey {
	return cohortKey{requirements: requirementsOf(j), class: j.Class, rate: j.rateIndex, parked: j.parked, strandedFor: j.strandedFor}
}

func (j *job) wasAcceptedBefore(k *job) bool { return j.Accepted.Before(k.Accepted) }

// add enters a new job, and sets its effectivePlans and its jobActivity.
func (p *cohorts) add(j *job) {
	if j.isAttached() || j.Suspects != nil {
		j.normalize()
		j.jobActivity = newJobActivity()
		p.singles[j] = true
	} else {
		j.jobActivity = p.blank
		p.join(j)
	}
}

// join puts the job in the cohort of its key. The jobs of a cohort share their effectivePlans, which can take more memory
// than the rest of a job.
func (p *cohorts) join(j *job) {
	key := cohortKeyOf(j)
	c := p.byKey[key]
	if c == nil {
		j.normalize()
		c = &cohort{
			cohortKey:     key,
			jobs:          heap[*job]{less: (*job).wasAcceptedBefore, indexOf: func(j *job) *int { return &j.cohortIndex }},
			strandedSince: j.strandedSince,
		}
		p.byKey[key] = c
	} else {
		j.effectivePlans = c.jobs.first().effectivePlans
	}
	if j.strandedSince.Before(c.strandedSince) {
		c.strandedSince = j.strandedSince
	}
	j.cohort = c
	c.jobs.push(j)
	c.cells += j.Cells
}

// remove undoes add.
func (p *cohorts) remove(j *job) {
	c := j.cohort
	if c == nil {
		delete(p.singles, j)
		return
	}
	j.cohort = nil
	c.jobs.remove(j)
	c.cells -= j.Cells
	if c.jobs.len() == 0 {
		delete(p.byKey, c.cohortKey)
	}
}

// update must follow every change of a field that is in the jobs' cohortKey. It is fastest if the jobs are in the order of
// their acceptance, because they then leave the ends of heaps and join the ends of others.
func (p *cohorts) update(jobs ...*job) {
	var moving []*job
	for _, j := range slices.Backward(jobs) {
		if j.cohort != nil && j.cohort.cohortKey != cohortKeyOf(j) {
			p.remove(j)
			moving = append(moving, j)
		}
	}
	for _, j := range slices.Backward(moving) {
		p.join(j)
	}
}

// separate takes a job out of its cohort for good.
func (p *cohorts) separate(j *job) {
	if j.cohort != nil {
		p.remove(j)
		j.jobActivity = newJobActivity()
		p.singles[j] = true
	}
}

// jobTotals are the number and the total size of the jobs for which one job stands.
type jobTotals struct {
	count int
	cells uint64
}

// representatives yields the earliest job of each cohort, and each single job, in any order.
func (p *cohorts) representatives() iter.Seq2[*job, jobTotals] {
	return func(yield func(*job, jobTotals) bool) {
		for _, c := range p.byKey {
			if !yield(c.jobs.first(), jobTotals{c.jobs.len(), c.cells}) {
				return
			}
		}
		for j := range p.singles {
			if !yield(j, jobTotals{1, j.Cells}) {
				return
			}
		}
	}
}
