package scheduler

// An aggregation combines many proofs through a tree of recursive proofs. A node of the tree becomes a job only once its
// children are proved, so the queue shows only a part of the work that the cluster has accepted. Admission control would
// therefore underestimate the backlog. To prevent that, the leader announces the rest of the work in WorkAhead events.
//
// For example, if 7 nodes of a million trace cells each have yet to become jobs, the leader announces 7 million cells.
// After 4 of them have become jobs, which count by themselves, it announces 3 million.
//
// The end of the file decides which workers have the software for a job, such as a node of an aggregation.

// handleWorkAhead replaces an aggregation's announced work with the amount in e. An amount of zero removes the entry.
func (s *Scheduler) handleWorkAhead(e WorkAhead) {
	if old, ok := s.announcedWork[e.ID]; ok {
		s.accountAhead(old, false /* add */)
		delete(s.announcedWork, e.ID)
	}
	if e.Cells > 0 {
		e.Class, e.Cells = min(e.Class, classCount-1), min(e.Cells, cellsMax)
		s.accountAhead(e, true /* add */)
		s.announcedWork[e.ID] = e
	}
}

// accountAhead adds the announced work to the totals from which the backlog is predicted, or subtracts it if add is
// false.
func (s *Scheduler) accountAhead(e WorkAhead, add bool) {
	s.accountWork(e.Class, s.rates.index(e.RateKey), e.Cells, add)
}

// Workers may run different releases, so not every worker can prove every job. A level describes the software that a
// worker has, or that a job requires (Job.Level). Its top two bits are flags. Its lower bits are a version of the Raft
// log's format, which serves as a measure of how recent the software is.
const (
	// LevelAggregates stands for the leader's aggregation programs, which are the circuits of the recursive proofs.
	LevelAggregates uint32 = 1 << 31
	// LevelHiding stands for the rules that keep a hiding proof from leaking its witness.
	LevelHiding uint32 = 1 << 30

	// LevelFlags has all flags.
	LevelFlags = LevelAggregates | LevelHiding
)

// levelSupports reports whether a worker's software can prove a job. The worker needs at least the job's version, and
// every flag that the job has. For example:
//
//	worker      job         result
//	9           8           true
//	9           8 and flag  false, because the worker lacks the programs
//	8 and flag  9           false, because the worker is too old
func levelSupports(workerLevel, jobLevel uint32) bool {
	hasFlags := jobLevel&LevelFlags&^workerLevel == 0
	return hasFlags && jobLevel&^LevelFlags <= workerLevel&^LevelFlags
}
