package usage

import (
	"slices"
	"time"

	"rpp-node/cluster/load"
	"rpp-node/scheduler"
)

// lease is one of this term's grants. What a worker has begun under another leader is not timed.
type lease struct {
	job     *job
	device  *device
	granted time.Time
	first   bool // its device was idle, and it did not wait for a feed
}

func (r *Recorder) decided(now time.Time, a scheduler.Action) {
	switch a := a.(type) {
	case scheduler.Grant:
		if j, d := r.jobs[a.Job], r.devices[a.Device]; j != nil && d != nil {
			l := &lease{job: j, device: d, granted: now, first: len(d.queue) == 0 && j.Split.AttachedBytes == 0}
			r.leases[a.Fence], d.queue, j.fences = l, append(d.queue, l), append(j.fences, a.Fence)
		}
	case scheduler.Directive:
		if l := r.leases[a.Fence]; l != nil && a.Order == scheduler.KeepComputing {
			delete(r.leases, a.Fence)
			r.leases[a.Renewed], l.first = l, false
			l.job.fences[slices.Index(l.job.fences, a.Fence)] = a.Renewed
		}
	case scheduler.Revoke:
		if !a.IfUnstarted {
			r.cut(now, a.Fence, load.Revoked)
		}
	case scheduler.Lost:
		r.cut(now, a.Fence, load.Failed)
	case scheduler.Assembled:
		if j := r.jobs[a.Job]; j != nil {
			j.assembled = now
		}
	}
}

// reported comes before the scheduler hears of it, while that still knows the lease.
func (r *Recorder) reported(now time.Time, e scheduler.Report) {
	l := r.leases[e.Fence]
	if l == nil || l.device.worker != e.Worker {
		return
	}
	held := now.Sub(l.granted)
	a := load.Attempt{Outcome: load.Failed, Wall: load.Millis(min(e.Wall, held))}
	var s sums
	switch e.Outcome {
	case scheduler.Proved:
		if a.Outcome, s.proofs = load.Proved, 1; !e.Moved && len(e.Unreached) == 0 {
			a.Share = r.Share(e.Fence)
		}
		if a.Share > 0 {
			s.cells, s.wall, s.cpu = float64(l.job.Cells)*a.Share, a.Wall.Duration().Seconds(), max(e.CPU, 0).Seconds()
			s.abreast = s.wall * l.device.abreast(now, a.Wall.Duration())
		}
		if a.Share < load.ShareMin || a.Share > 1 { // a group that only pools its memory can be slower than a whole proof
			a.Share = 0
		}
		if l.first {
			a.Transit = load.Millis(held - a.Wall.Duration())
		}
	case scheduler.Helped, scheduler.Orphaned:
		a.Outcome = load.Helped
	case scheduler.InvalidWitness:
		a.Outcome = load.Invalid
	}
	r.attempted(now, l, a, s)
	r.forget(e.Fence)
}

// cut ends a lease without a report. It has cost time if it was its device's first.
func (r *Recorder) cut(now time.Time, f scheduler.Fence, outcome string) {
	l := r.leases[f]
	if l == nil {
		return
	}
	if ran := l.device.running(now); l.device.queue[0] == l && ran > 0 {
		r.attempted(now, l, load.Attempt{Outcome: outcome, Wall: load.Millis(ran)}, sums{})
	}
	r.forget(f)
}

func (r *Recorder) attempted(now time.Time, l *lease, a load.Attempt, s sums) {
	a.Device, s.busy, l.device.freed = l.device.Name, a.Wall.Duration().Seconds(), now
	l.device.took = a.Wall.Duration()
	r.recent.add(now, account{a.Device, l.job.Key}, s)
	l.job.Attempts = append(l.job.Attempts, a)
	if len(l.job.Attempts) > load.MaxAttempts {
		l.job.Attempts = l.job.Attempts[1:]
	}
}

func (r *Recorder) forget(f scheduler.Fence) {
	l := r.leases[f]
	delete(r.leases, f)
	l.device.queue = slices.DeleteFunc(l.device.queue, func(x *lease) bool { return x == l })
	l.job.fences = slices.DeleteFunc(l.job.fences, func(x scheduler.Fence) bool { return x == f })
}
