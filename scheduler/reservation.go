package scheduler

import "time"

// reservations tracks the jobs that have been admitted, but that Raft has not committed yet. They count toward the
// limits and the backlog like accepted jobs, so that concurrent submissions cannot exceed a limit together.
//
// A reservation ends when its job is accepted, when it is released, or after Config.ReservationTTL.
type reservations struct {
	next uint64 // the latest ID; the first ID is 1
	live map[uint64]*reservation
	// order holds the reservations with the oldest first. An ended reservation stays until removeExpired reaches it.
	order []*reservation
}

type reservation struct {
	id         uint64
	tenant     string
	class      Class
	rate       int    // the index of the job's RateKey, which selects the measured speeds that predict its time
	cells      uint64 // the job's size, in trace elements
	moreComing bool   // see AdmissionRequest.MoreComing
	expires    time.Time
}

func newReservations() reservations {
	return reservations{live: map[uint64]*reservation{}}
}

func (r *reservations) count() int { return len(r.live) }

// add reserves capacity for an admitted job, and returns the reservation's ID.
func (r *reservations) add(s *Scheduler, a AdmissionRequest) uint64 {
	r.next++
	x := &reservation{
		id: r.next, tenant: a.Tenant, class: a.Class, rate: s.rates.index(a.RateKey), cells: a.Cells, moreComing: a.MoreComing,
		expires: s.now.Add(s.config.ReservationTTL),
	}
	r.live[x.id] = x
	r.order = append(r.order, x)
	t := s.fairness.ensureTenant(a.Tenant)
	t.reservationCount++
	t.reservedCells[workKey{x.class, x.rate}] += x.cells
	s.accountWork(x.class, x.rate, x.cells, true)
	return x.id
}

// release ends a reservation. It does nothing if the ID is unknown or the reservation has already ended.
func (r *reservations) release(s *Scheduler, id uint64) {
	x := r.live[id]
	if x == nil {
		return
	}
	delete(r.live, id)
	s.accountWork(x.class, x.rate, x.cells, false)
	t := s.fairness.tenants[x.tenant]
	t.reservationCount--
	t.reservedCells[workKey{x.class, x.rate}] -= x.cells
	s.fairness.removeTenantIfUnused(t)
}

// removeExpired releases the reservations whose jobs have not arrived in time.
func (r *reservations) removeExpired(s *Scheduler) {
	gone := 0
	for _, x := range r.order {
		if r.live[x.id] != nil {
			if x.expires.After(s.now) {
				break
			}
			r.release(s, x.id)
		}
		gone++
	}
	if gone > 0 {
		r.order = append(r.order[:0], r.order[gone:]...)
	}
}
