package share

import (
	"maps"
	"time"
)

// A Rate lets each party act Burst times at once, and then once in every Interval.
type Rate struct {
	Burst    int
	Interval time.Duration

	// paid is when each party will have its whole burst again. Parties that have it are dropped.
	paid  map[string]time.Time
	swept time.Time
}

// Wait is how long a party must wait before it may act; zero if it may act now.
func (r *Rate) Wait(party string, now time.Time) time.Duration {
	return max(0, r.debt(party, now)-time.Duration(r.Burst-1)*r.Interval)
}

// debt cannot exceed the burst unless the clock was set back. It is then forgiven.
func (r *Rate) debt(party string, now time.Time) time.Duration {
	if debt := r.paid[party].Sub(now); debt > 0 && debt <= time.Duration(r.Burst+1)*r.Interval {
		return debt
	}
	return 0
}

// Charge counts one act of a party.
func (r *Rate) Charge(party string, now time.Time) {
	if r.paid == nil {
		r.paid = map[string]time.Time{}
	}
	if now.Sub(r.swept).Abs() > time.Minute {
		maps.DeleteFunc(r.paid, func(_ string, paid time.Time) bool { return !paid.After(now) })
		r.swept = now
	}
	r.paid[party] = now.Add(r.debt(party, now) + r.Interval)
}

// Refund takes back a Charge for an act that did not happen.
func (r *Rate) Refund(party string) {
	if paid, ok := r.paid[party]; ok {
		r.paid[party] = paid.Add(-r.Interval)
	}
}
