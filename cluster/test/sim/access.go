package sim

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules of who may read a witness. A worker may if and only if this term has granted it
// the job and the lease still runs. A worker cannot get a lease by claiming a job that it never had,
// except from a leader that was just elected, and such a lease opens no witness.

// tenure is a lease that the oracle has seen begin.
type tenure struct {
	place
	fence   scheduler.Fence
	holder  *worker
	granted bool // by this term, perhaps under an earlier fence; otherwise it was adopted
}

// leased notes a grant.
func (s *watch) leased(g scheduler.Grant) {
	s.checkDrained(g)
	sp := s.t.w.spec(fsm.JobID(g.Job))
	sp.longest = max(sp.longest, g.Predicted)
	s.begin(tenure{place{g.Job, g.Device}, g.Fence, s.t.joined[g.Worker], true})
}

// begin notes a new lease.
func (s *watch) begin(l tenure) {
	s.tenures, s.had[holding{l.place, l.holder}] = append(s.tenures, l), true
	s.checkHolder(l)
}

// renewed notes a part that is kept across sessions, and checks that its worker can have had it.
func (s *watch) renewed(d scheduler.Directive, r scheduler.Resident) {
	now := tenure{place: place{r.Job, r.Device}, fence: d.Renewed, holder: s.t.joined[d.Worker]}
	for _, l := range s.tenures {
		if l.fence == d.Fence && l.place == now.place && l.holder == now.holder {
			now.granted = l.granted && d.Reason == "the lease is still valid"
		}
	}
	if !s.had[holding{now.place, now.holder}] && (r.Fence.Term >= s.t.number || !s.veterans[now.holder.nodeID]) {
		s.t.w.violate("%s: %s picks job %x, which it never had", s.t.v.name, r.Device, r.Job[:4])
	}
	s.begin(now)
}

// holding is a job on a device of one worker.
type holding struct {
	place
	holder *worker
}

// runs says whether the scheduler has the lease.
func (s *watch) runs(l tenure) bool {
	v, ok := s.Job(l.job)
	return ok && s.latest[l.place] == l.fence && (slices.Contains(v.Devices, l.device) || slices.Contains(v.Helpers, l.device))
}

// checkAccess asks the term for witnesses, as the holder of each lease and as others. A lease that has
// ended is asked about once more.
func (s *watch) checkAccess() {
	t, w := s.t, s.t.w
	reads := func(worker string, job scheduler.JobID, f scheduler.Fence) bool {
		return w.seams.mayRead(t, worker, fsm.JobID(job), f) == nil
	}
	s.tenures = slices.DeleteFunc(s.tenures, func(l tenure) bool {
		runs, name := s.runs(l), l.holder.name
		if may := runs && l.granted; reads(name, l.job, l.fence) != may {
			w.violate("%s: %s may read the witness of job %x under %v: %v, want %v", t.v.name, name, l.job[:4], l.fence, !may, may)
		}
		if !runs {
			return true
		}
		w.hit(seenRead)
		s.checkHolder(l)
		s.turn++
		if other := scheduler.JobID(w.specs[s.turn%len(w.specs)].id); other != l.job && reads(name, other, l.fence) {
			w.violate("%s: %s may read the witness of another job, %x, under %v", t.v.name, name, other[:4], l.fence)
		}
		if other := w.workers[s.turn%len(w.workers)].name; other != name && reads(other, l.job, l.fence) {
			w.violate("%s: %s may read a witness under the lease of %s", t.v.name, other, name)
		}
		return false
	})
}

// pry is a worker's hello with a claim to some job that it does not have, under a fence that it makes up.
func (w *worker) pry(hello *internalv1.WorkerMessage, t *term) *internalv1.WorkerMessage {
	world := w.w
	world.hit(faultClaim)
	hello = proto.CloneOf(hello)
	h, job := hello.GetHello(), pick(world, world.specs).id
	if live := t.v.state.LiveJobs(); len(live) > 0 {
		job = pick(world, live).ID
	}
	h.Resident = append(h.Resident, &internalv1.Resident{
		Job: job[:], Device: pick(world, w.slots).name, Started: true, Finished: world.chance(0.5),
		Fence: &internalv1.Fence{Term: t.number - world.rng.Uint64N(2), Sequence: 1 << 40},
	})
	return hello
}
