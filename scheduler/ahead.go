package scheduler

// LevelAggregates is a flag in a level. A job that has the flag goes only to workers that have it too,
// which are the workers with the leader's set of aggregation programs.
const LevelAggregates uint32 = 1 << 31

// reaches reports whether a worker of the first level can prove a job of the second level.
func reaches(worker, job uint32) bool {
	return job&LevelAggregates <= worker&LevelAggregates && job&^LevelAggregates <= worker&^LevelAggregates
}

// workAhead replaces what is known of the work that is still to come under an ID.
func (s *Scheduler) workAhead(e WorkAhead) {
	if old, ok := s.ahead[e.ID]; ok {
		s.accountAhead(old, false)
		delete(s.ahead, e.ID)
	}
	if e.Cells > 0 {
		e.Class, e.Cells = min(e.Class, classCount-1), min(e.Cells, cellsLimit)
		s.accountAhead(e, true)
		s.ahead[e.ID] = e
	}
}

func (s *Scheduler) accountAhead(e WorkAhead, add bool) {
	s.account(e.Class, s.rates.index(e.RateKey), e.Cells, add)
}
