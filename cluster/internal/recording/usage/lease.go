package usage

import (
	"slices"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

// lease is one that this term has granted or adopted.
type lease struct {
	job     *job
	device  *device
	granted time.Time
	first   bool // its device was idle, and it did not wait for a feed
	// earlier is the longest time for which an adopted part can have run before its adoption without being recorded.
	earlier time.Duration
}

func (r *Recorder) add(f scheduler.Fence, l *lease) {
	r.leases[f] = l
	l.device.queue = append(l.device.queue, l)
	l.job.fences = append(l.job.fences, f)
}

// adopted records a lease for a part that a worker has brought into its session.
func (r *Recorder) adopted(now time.Time, a scheduler.Directive, resident []scheduler.Resident) {
	i := slices.IndexFunc(resident, func(p scheduler.Resident) bool { return p.Fence == a.Fence })
	if i < 0 {
		return
	}
	if j, d := r.jobOf(resident[i].Job), r.devices[resident[i].Device]; j != nil && d != nil {
		r.add(a.Renewed, &lease{job: j, device: d, granted: now, earlier: max(min(now.Sub(j.accepted), now.Sub(d.freed)), 0)})
	}
}

func (r *Recorder) decided(now time.Time, e scheduler.Event, a scheduler.Action) {
	switch a := a.(type) {
	case scheduler.Grant:
		if j, d := r.jobOf(a.Job), r.devices[a.Device]; j != nil && d != nil {
			r.add(a.Fence, &lease{job: j, device: d, granted: now, first: len(d.queue) == 0 && j.Split.AttachedBytes == 0})
		}
	case scheduler.Directive:
		if a.Order != scheduler.KeepComputing {
			return
		}
		if l := r.leases[a.Fence]; l != nil {
			delete(r.leases, a.Fence)
			r.leases[a.Renewed], l.first = l, false
			l.job.fences[slices.Index(l.job.fences, a.Fence)] = a.Renewed
		} else if joined, ok := e.(scheduler.WorkerJoined); ok {
			r.adopted(now, a, joined.Resident)
		}
	case scheduler.Revoke:
		if !a.IfUnstarted {
			r.cut(now, a.Fence, load.Revoked)
		}
	case scheduler.Lost:
		r.cut(now, a.Fence, load.Failed)
	case scheduler.Assembled:
		if j := r.jobOf(a.Job); j != nil {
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
	a := load.Attempt{Outcome: load.Failed, Wall: load.Millis(min(e.Wall, held+l.earlier))}
	var s sums
	switch e.Outcome {
	case scheduler.Proved:
		if a.Outcome, s.proofs = load.Proved, 1; !e.Moved && len(e.Unreached) == 0 {
			a.Share = r.TimeFraction(e.Fence)
		}
		if l.earlier > 0 && a.Share != 1 { // The group may have changed before the adoption.
			a.Share = 0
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
	a.Device, l.device.freed = l.device.Name, now
	s.busy = min(a.Wall.Duration(), now.Sub(l.granted)).Seconds() // The utilisation covers only this term.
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
