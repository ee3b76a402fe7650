package scheduler

// LevelAggregates is a flag in a level. A job that has the flag goes only to workers that have it too,
// which are the workers with the leader's set of aggregation programs.
const LevelAggregates uint32 = 1 << 31

// levelSupports reports whether a worker of the first level can prove a job of the second level.
func levelSupports(worker, job uint32) bool {
	return job&LevelAggregates <= worker&LevelAggregates && job&^LevelAggregates <= worker&^LevelAggregates
}

// handleWorkAhead replaces what is known of the work that is still to come under an ID.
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

func (s *Scheduler) accountAhead(e WorkAhead, add bool) {
	s.accountWork(e.Class, s.rates.index(e.RateKey), e.Cells, add)
}
