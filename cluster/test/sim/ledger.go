package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// ledger is what the devices have really done in a mixed run, until the faults ended.
type ledger struct {
	busy, discarded time.Duration
	byTenant        map[string]time.Duration
	specs           []*spec
}

// waits lists how long the chosen jobs have waited from their submission until some event, in ascending order.
// It leaves out the jobs for which the event has not happened.
func (l *ledger) waits(chosen func(*spec) bool, until func(*spec) time.Duration) (list []time.Duration) {
	for _, s := range l.specs {
		if s.tenant != "" && chosen(s) && until(s) != 0 {
			list = append(list, until(s)-s.asked)
		}
	}
	slices.Sort(list)
	return list
}

// work accounts a device's time until now. From now on, it works on p, or on nothing if that is nil.
func (w *worker) work(s *slot, p *workerstate.Part) {
	world := w.w
	if old := s.working; old != nil {
		w.ran[old] += world.now - s.since
		if spent := min(world.now, world.swarm.healAt) - s.since; spent > 0 && world.mixed != nil {
			world.ledger.busy += spent
			world.ledger.byTenant[world.spec(old.Job).tenant] += spent
		}
	}
	if s.working != nil {
		world.lastWork = world.now
	}
	s.working, s.since = p, world.now
}

// closeAccount forgets a part that has ended. Its time was useful if it has made the job's first proof, or has helped.
func (w *worker) closeAccount(p *workerstate.Part, succeeded bool) {
	sp := w.w.spec(p.Job)
	if succeeded && !p.IsHelper() {
		sp.proofs++
		succeeded = sp.proofs == 1
	}
	if !succeeded && w.w.now < w.w.swarm.healAt {
		w.w.ledger.discarded += w.ran[p]
	}
	delete(w.ran, p)
}

// endAccounts discards the parts of a process that ends.
func (w *worker) endAccounts() {
	for _, s := range w.slots {
		w.work(s, nil)
	}
	for p := range w.ran { // a sum: any order
		w.w.spec(p.Job).mishaps++
		w.closeAccount(p, false)
	}
	w.ran = map[*workerstate.Part]time.Duration{}
}
