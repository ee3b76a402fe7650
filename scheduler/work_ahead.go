package scheduler

// LevelAggregates is the top bit of a level. A level says what a worker's software can prove, or what a job requires
// (Job.Level). Its lower 31 bits are a version of the Raft log, which here stands for the age of the software: a
// worker's version must be at least the job's. A job with the top bit goes only to workers with that bit, which are
// those that have the leader's set of aggregation programs.
const LevelAggregates uint32 = 1 << 31

// levelSupports reports whether a worker's level meets a job's. The flag and the version are compared separately.
func levelSupports(workerLevel, jobLevel uint32) bool {
	hasFlag := jobLevel&LevelAggregates <= workerLevel&LevelAggregates
	return hasFlag && jobLevel&^LevelAggregates <= workerLevel&^LevelAggregates
}

// handleWorkAhead records how much work of an aggregation (a tree of recursive proofs) has not become jobs yet, so that
// admission control counts it as backlog. It replaces the earlier amount with the same ID. The work is measured in trace
// cells, and an amount of zero removes the entry.
func (s *Scheduler) handleWorkAhead(e WorkAhead) {
	if old, ok := s.announcedWork[e.ID]; ok {
		s.accountAhead(old, false)
		delete(s.announcedWork, e.ID)
	}
	if e.Cells > 0 {
		e.Class, e.Cells = min(e.Class, classCount-1), min(e.Cells, cellsMax)
		s.accountAhead(e, true)
		s.announcedWork[e.ID] = e
	}
}

// accountAhead adds the announced work to the total of unproved work, or subtracts it if add is false.
func (s *Scheduler) accountAhead(e WorkAhead, add bool) {
	s.accountWork(e.Class, s.rates.index(e.RateKey), e.Cells, add)
}
