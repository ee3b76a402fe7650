package leaderstate

import (
	"rpp-node/cluster/fsm"
	"rpp-node/scheduler"
)

// View is what the leader knows beyond the replicated state.
type View struct {
	scheduler.View
	Workers map[string]Worker // connected, by name
}

// Worker is a worker that is connected.
type Worker struct {
	Version string
	Build   string
	Silent  bool // its heartbeats have stopped
}

// View tells how things stand.
func (t *Term) View() View {
	v := View{t.scheduler.View(), make(map[string]Worker, len(t.sessions))}
	// The scheduler's clock advances only with events, and no event may arrive while a job waits for a worker.
	if v.Queued+v.Leased > v.CallerAbsent+v.Unfed {
		v.OldestUnproven += max(t.cfg.Now().Sub(v.Now), 0)
	}
	for w, s := range t.sessions {
		v.Workers[string(w)] = Worker{Version: s.version, Build: s.hello.Build, Silent: t.cfg.Now().Sub(s.lastHeartbeatAt) > t.cfg.Scheduler.SilentAfter}
	}
	for _, d := range v.Devices {
		if s := t.sessions[d.Worker]; s != nil {
			s.slowRates.applyTo(d)
		}
	}
	return v
}

// Job tells what the scheduler knows of a job; false if it has none of that name.
func (t *Term) Job(id fsm.JobID) (scheduler.JobView, bool) {
	return t.scheduler.Job(scheduler.JobID(id))
}

// AttemptedJobs returns the views of the live jobs that have had a lease in this term. All other live jobs wait.
func (t *Term) AttemptedJobs() map[fsm.JobID]scheduler.JobView {
	views := make(map[fsm.JobID]scheduler.JobView, len(t.timelines))
	for id := range t.timelines {
		if v, ok := t.Job(id); ok {
			views[id] = v
		}
	}
	return views
}

// OtherJob converts the scheduler's field Other to the field other_job of a message.
func OtherJob(id scheduler.JobID) []byte {
	if id == (scheduler.JobID{}) {
		return nil
	}
	return id[:]
}
