package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// suspectsVersion is the first log version in which a job has suspects.
const suspectsVersion = 10

// Suspects are the workers that may have caused a failed check while several workers computed a job's hiding
// (zero-knowledge) proof together. They must not prove that job again, unless an audit clears them. The list stays with
// the job if the job ends and a new submission revives it.
type Suspects struct {
	Revision uint32   // grows with each new list; 0 if no check has failed
	Workers  []string // the workers' names
}

func (s *Suspects) serialize(w *wire.Coder) {
	w.U32(&s.Revision, "revision of the suspects")
	wire.List(w, &s.Workers, maxSuspectWorkers, "suspects", func(name *string) { w.Text(name, maxNameBytes, "suspect") })
}

func (s Suspects) clone() Suspects { return Suspects{s.Revision, slices.Clone(s.Workers)} }

// SuspectWorkers replaces the suspects of a job, unless the job already has that revision or a later revision. The job
// may have ended, because a submission can revive it.
type SuspectWorkers struct {
	Header
	Job JobID
	Suspects
}

func (*SuspectWorkers) kind() kind { return kindSuspectWorkers }

func (c *SuspectWorkers) serialize(w *wire.Coder) {
	w.Fixed(c.Job[:], "job")
	c.Suspects.serialize(w)
}

func (c *SuspectWorkers) apply(t *transition) *fault.Error {
	j := t.jobs[c.Job]
	if j == nil {
		return fault.New(fault.CodeNoJob, "job %s does not exist", c.Job)
	}
	if c.Revision <= j.Suspects.Revision {
		return nil
	}
	next := *j
	next.Suspects = c.Suspects.clone()
	t.replaceJob(j, &next)
	t.emit(Event{Kind: JobChanged, Job: j.ID, State: j.State})
	return nil
}
