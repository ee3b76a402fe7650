package leader

import (
	"sync"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// A caller that watches a waiting job sleeps until the job changes. A grant or another decision about the job wakes it at
// once. The reason for waiting can also change without a decision, so the loop compares a bounded number of watched jobs
// with their last views in each reviewPause.

// watches holds the watched jobs. Its zero value is ready, and it is safe for concurrent use.
type watches struct {
	mu    sync.Mutex // guards byJob, and all that it refers to
	byJob map[fsm.JobID]*watchedJob
}

type watchedJob struct {
	watchers map[chan struct{}]bool
	seen     *standing // the latest that anyone has read; nil before the first read
}

// standing is the part of a job's view whose change is worth a message.
type standing struct {
	state    scheduler.JobState // zero if the scheduler does not have the job
	attempts int
	decision string
}

// Watch returns a channel that receives a value when the result of Job may have changed, apart from the progress of a
// running job. The caller must call stop.
func (l *Leader) Watch(id fsm.JobID) (changed <-chan struct{}, stop func()) {
	w, c := &l.watches, make(chan struct{}, 1)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.byJob == nil {
		w.byJob = map[fsm.JobID]*watchedJob{}
	}
	if w.byJob[id] == nil {
		w.byJob[id] = &watchedJob{watchers: map[chan struct{}]bool{}}
	}
	job := w.byJob[id]
	job.watchers[c] = true
	return c, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(job.watchers, c)
		if len(job.watchers) == 0 {
			delete(w.byJob, id)
		}
	}
}

func (j *watchedJob) wake() {
	for c := range j.watchers {
		select {
		case c <- struct{}{}:
		default:
		}
	}
}

// wake wakes the watchers of a job.
func (w *watches) wake(id fsm.JobID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if job := w.byJob[id]; job != nil {
		job.seen = nil // Each watcher is about to read the job.
		job.wake()
	}
}

// observe wakes the watchers of a job if its view differs from the view that was read last.
func (w *watches) observe(id fsm.JobID, v scheduler.JobView) {
	w.mu.Lock()
	defer w.mu.Unlock()
	job := w.byJob[id]
	if job == nil {
		return
	}
	now := standing{v.State, v.Attempts, v.Decision}
	if job.seen != nil && *job.seen != now {
		job.wake()
	}
	job.seen = &now
}

// sample returns up to reviewedJobsMax watched jobs. The random order of a map gives each job its turn.
func (w *watches) sample() (ids []fsm.JobID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for id := range w.byJob {
		if len(ids) == reviewedJobsMax {
			break
		}
		ids = append(ids, id)
	}
	return ids
}

// reviewWatches looks for changes that no decision has announced, if that is due.
func (t *term) reviewWatches(w *watches) {
	if time.Since(t.reviewedAt) < reviewPause {
		return
	}
	t.reviewedAt = time.Now()
	for _, id := range w.sample() {
		v, _ := t.Job(id)
		w.observe(id, v)
	}
}
