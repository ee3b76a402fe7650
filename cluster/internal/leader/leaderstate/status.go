package leaderstate

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// This file has the read-only queries with which the leader reports on its workers and jobs. A Term is the leader's
// state during one Raft term.

// View is a snapshot of the leader's state that is not replicated: the scheduler's state and the connected workers.
type View struct {
	scheduler.View
	Workers map[string]Worker // the connected workers, by name
}

// Worker describes a connected worker.
type Worker struct {
	Version string
	Build   string
	Silent  bool // its heartbeats have stopped
}

// View returns a snapshot of the scheduler and the connected workers.
func (t *Term) View() View {
	v := View{t.scheduler.View(), make(map[string]Worker, len(t.sessions))}
	// The scheduler's clock advances only with events, and there may be no event while a job waits for a worker. So
	// add the time since the last event to the age of the oldest job, unless every job is only waiting for its client
	// to connect (CallerAbsent) or to send the witness (Unfed).
	if v.Queued+v.Leased > v.CallerAbsent+v.Unfed {
		v.OldestUnproven += max(t.cfg.Now().Sub(v.Now), 0)
	}
	for w, s := range t.sessions {
		v.Workers[string(w)] = Worker{Version: s.version, Build: s.hello.Build, Silent: t.cfg.Now().Sub(s.lastHeartbeatAt) > t.cfg.Scheduler.SilentAfter}
	}
	// The scheduler gets each claimed proving rate clamped to at least claimedRateMin. Show the measured values instead.
	// d is a copy, but it shares the map Rates that applyTo edits.
	for _, d := range v.Devices {
		if s := t.sessions[d.Worker]; s != nil {
			s.slowRates.applyTo(d)
		}
	}
	return v
}

// Job returns the scheduler's view of a job, or false if the scheduler does not have the job.
func (t *Term) Job(id fsm.JobID) (scheduler.JobView, bool) {
	return t.scheduler.Job(scheduler.JobID(id))
}

// AttemptedJobs returns the views of the live jobs that have had a lease in this term. All other live jobs are waiting.
func (t *Term) AttemptedJobs() map[fsm.JobID]scheduler.JobView {
	views := make(map[fsm.JobID]scheduler.JobView, len(t.timelines))
	for id := range t.timelines {
		if v, ok := t.Job(id); ok {
			views[id] = v
		}
	}
	return views
}

// OtherJob encodes a job ID for the field other_job of a message, and returns nil for the zero ID. That field names the
// second job in the scheduler's explanation of a decision, such as the urgent job for which a proof was paused.
func OtherJob(id scheduler.JobID) []byte {
	if id == (scheduler.JobID{}) {
		return nil
	}
	return id[:]
}
