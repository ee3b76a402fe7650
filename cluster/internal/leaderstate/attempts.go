package leaderstate

import "rpp-node/cluster/fsm"

// attemptsMax bounds how many jobs that have ended are remembered.
const attemptsMax = 10_000

// attempts remembers how often the latest jobs were tried that have ended: the scheduler
// forgets them, and the log does not hold what only people want to know.
type attempts struct {
	of    map[fsm.JobID]int
	order []fsm.JobID // a ring
	next  int
}

func (a *attempts) add(id fsm.JobID, n int) {
	if a.of == nil {
		a.of = map[fsm.JobID]int{}
	}
	if _, known := a.of[id]; !known {
		if len(a.order) < attemptsMax {
			a.order = append(a.order, id)
		} else {
			delete(a.of, a.order[a.next])
			a.order[a.next] = id
			a.next = (a.next + 1) % attemptsMax
		}
	}
	a.of[id] = n
}

// Attempts tells how often a job was given to a device, whether it has ended or not; 0 if
// another leader saw its end.
func (t *Term) Attempts(id fsm.JobID) int {
	if v, ok := t.Job(id); ok {
		return v.Attempts
	}
	return t.attempts.of[id]
}
