package sim

import (
	"slices"
	"strings"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rule for Seams.Hiding: once a leader can know that a split has failed a check, the worker that has corrupted it
// gets no part of that job. A leader knows of the reports that it has heard, and of the suspects in the replicated state.

// hides reports whether the job is a hiding job, of which the simulated circuits have no definition.
func (w *world) hides(sp *spec) bool { return w.seams.Hiding && sp.circuit != nil }

// recordCorruptingWorker remembers which worker has corrupted the proof of a coordinator's device.
func (s *spec) recordCorruptingWorker(coordinator, liar string) {
	if s.corruptingWorkers == nil {
		s.corruptingWorkers = map[scheduler.DeviceID]scheduler.WorkerID{}
	}
	worker, _, _ := strings.Cut(liar, "/")
	s.corruptingWorkers[scheduler.DeviceID(coordinator)] = scheduler.WorkerID(worker)
}

// learnSuspects follows what an event tells the leader about a hiding job.
func (s *watch) learnSuspects(e scheduler.Event, lives bool) {
	w := s.t.w
	switch e := e.(type) {
	case scheduler.JobAccepted:
		j, _ := s.t.v.state.Job(fsm.JobID(e.Job.ID))
		s.barred[e.Job.ID] = nil
		for _, name := range j.Suspects.Workers {
			if slices.Contains(w.spec(j.ID).exposed, scheduler.WorkerID(name)) {
				w.hit(seenSuspectsInherited)
				s.barred[e.Job.ID] = append(s.barred[e.Job.ID], scheduler.WorkerID(name))
			}
		}
	case scheduler.Report:
		if sp := w.spec(fsm.JobID(e.Job)); e.InvalidProof && lives && w.hides(sp) {
			w.hit(seenFailedCheck)
			sp.exposed = append(sp.exposed, sp.corruptingWorkers[e.Device])
			s.barred[e.Job] = append(s.barred[e.Job], sp.corruptingWorkers[e.Device])
		}
	}
}

// checkSuspects looks for a part on a worker that has corrupted its job, and for a record that is missing or omits such a worker.
func (s *watch) checkSuspects(e scheduler.Event, lives bool, actions []scheduler.Action) {
	w := s.t.w
	isRecord := func(a scheduler.Action) bool {
		_, is := a.(scheduler.RecordSuspects)
		return is
	}
	if r, ok := e.(scheduler.Report); ok && r.InvalidProof && lives && len(s.barred[r.Job]) > 0 && !slices.ContainsFunc(actions, isRecord) {
		w.violate("%s: a worker has corrupted a split of the hiding job %x, but no suspects are recorded", s.t.v.name, r.Job[:4])
	}
	checkPart := func(job scheduler.JobID, worker scheduler.WorkerID) {
		if slices.Contains(s.barred[job], worker) {
			w.violate("%s: %s has corrupted a split of the hiding job %x, and gets that job again", s.t.v.name, worker, job[:4])
		}
	}
	for _, a := range actions {
		switch a := a.(type) {
		case scheduler.Grant:
			checkPart(a.Job, a.Worker)
		case scheduler.Directive:
			if a.Order == scheduler.KeepComputing {
				checkPart(residentOf(e, a.Fence).Job, a.Worker)
			}
		case scheduler.RecordSuspects:
			for _, worker := range s.barred[a.Job] {
				if !slices.Contains(a.Suspects.Workers, worker) {
					w.violate("%s: %s has corrupted a split of the hiding job %x, but is no suspect", s.t.v.name, worker, a.Job[:4])
				}
			}
		}
	}
}
