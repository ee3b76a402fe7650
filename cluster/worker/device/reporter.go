package device

import (
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// reportDelay is how long a change waits for later changes. Each report wakes the worker, which costs a small
// proof more than it is worth. The task's answer lists all stages.
const reportDelay = 250 * time.Millisecond

// reporter tells the worker how far one task has come. It sends the first stage at once, and the latest state after
// every other change. Errors are ignored, because a broken pipe shows when the answer is written.
type reporter struct {
	taskID uint64
	write  func(Message) error

	mu            sync.Mutex // guards the rest
	stage         stark.Stage
	latestAdvance *Advance // nil if the prover does not measure its work
	steps         *stepLog // nil unless the worker has asked for steps
	pending       *time.Timer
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
	if r.steps != nil {
		r.steps.beginStage(stage)
	}
	r.schedule()
}

// observe is split.Listener.Observe.
func (r *reporter) observe(journal, underWay []split.Entry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.steps.journal, r.steps.underWay = journal, underWay
	r.schedule()
}

func (r *reporter) recordProgress(done, begun float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	work := Advance{r.taskID, uint32(done * 1e6), uint32(begun * 1e6)}
	if r.latestAdvance == nil || *r.latestAdvance != work {
		r.latestAdvance = &work
		r.schedule()
	}
}

// schedule arranges a report. The caller holds mu.
func (r *reporter) schedule() {
	if r.pending == nil {
		r.pending = time.AfterFunc(reportDelay, r.send)
	}
}

func (r *reporter) send() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.pending == nil {
		return
	}
	r.pending = nil
	r.writeStage(r.stage)
	if r.steps != nil {
		b, _ := proto.Marshal(r.steps.takeReport()) // Every field can be written.
		_ = r.write(&Steps{r.taskID, b})
	}
}

// writeStage sends a stage after the work so far. From a stage alone, the leader could only guess the work. The caller holds mu.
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
