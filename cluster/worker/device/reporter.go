package device

import (
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
)

// reportDelay is how long a report is delayed, so that it also covers later changes. Each report wakes the worker,
// which slows a small proof noticeably. No stage is lost, because the task's answer lists all stages.
const reportDelay = 250 * time.Millisecond

// reporter sends the progress of one task to the worker. It sends the first stage at once. After any change, it sends
// the latest state within reportDelay. It ignores write errors, because a broken pipe is detected when the answer is
// written.
type reporter struct {
	taskID uint64
	write  func(Message) error

	mu            sync.Mutex  // guards the rest
	stage         stark.Stage // the current stage; empty before the first
	latestAdvance *Advance    // nil if the prover does not measure its work
	steps         stepLog
	pending       *time.Timer // the timer of the next report; nil if none is scheduled
}

func (r *reporter) beginStage(stage stark.Stage) {
	if stage == stark.StageDone {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stage == "" {
		r.writeStage(stage)
	}
	r.stage = stage
	r.steps.beginStage(stage)
	r.schedule()
}

// observe records the finished and the running steps of a split proof, for the job's live timeline. It implements
// split.Listener.OnJournal.
func (r *reporter) observe(journal, underWay []split.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps.journal, r.steps.underWay = journal, underWay
	r.schedule()
}

// recordProgress records the fractions of the task's work that are done, and that are done or under way.
func (r *reporter) recordProgress(done, begun float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	work := Advance{r.taskID, uint32(done * 1e6), uint32(begun * 1e6)} // in millionths
	if r.latestAdvance == nil || *r.latestAdvance != work {
		r.latestAdvance = &work
		r.schedule()
	}
}

// schedule starts the timer for a report, unless it is already running. The caller must hold r.mu.
func (r *reporter) schedule() {
	if r.pending == nil {
		r.pending = time.AfterFunc(reportDelay, r.send)
	}
}

func (r *reporter) send() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending == nil { // stop was called after the timer had fired.
		return
	}
	r.pending = nil
	r.writeStage(r.stage)
	b, _ := proto.Marshal(r.steps.takeReport()) // No value of these fields can make it fail.
	_ = r.write(&Steps{r.taskID, b})
}

// writeStage sends the latest Advance, if any, and then the stage. From a stage alone, the leader could only guess how
// much work is done. The caller must hold r.mu.
func (r *reporter) writeStage(stage stark.Stage) {
	if r.latestAdvance != nil {
		_ = r.write(r.latestAdvance)
	}
	_ = r.write(&Stage{r.taskID, string(stage)})
}

// stop drops the pending report, so that no report follows the answer.
func (r *reporter) stop() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending != nil {
		r.pending.Stop()
		r.pending = nil
	}
}
