package device

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
)

// stepLog collects what a running task does, so that users can watch the job's timeline grow. The task's reporter adds
// to the log, and calls takeReport shortly after a change. The worker passes the reports on in its heartbeats.
//
// A step is one interval of the timeline. It has one of two sources:
//
//   - A stage of the prover. It lasts from one call of beginStage to the next.
//   - A request, by which the coordinator of a split proof has a participant compute some shards. The prover's journal
//     records the result of each shard separately, and groupByRequest turns those entries back into requests.
//
// A step that has ended is reported once. A step that is under way is repeated in every report. reporter.mu guards all
// fields.
type stepLog struct {
	now   func() time.Time
	began time.Time // when the task began

	stage  *internalv1.PartStep   // the stage that is under way, or nil
	stages []*internalv1.PartStep // the stages that have ended since the last report

	// reporter.observe sets these two lists. journal has the finished shards so far, and only grows. underWay has the
	// shards that are being computed.
	journal, underWay []split.Entry
	reportedCount     int // the number of journal entries in earlier reports
}

func (l *stepLog) microsSinceStart(t time.Time) uint64 {
	return uint64(max(t.Sub(l.began).Microseconds(), 0))
}

func (l *stepLog) beginStage(stage stark.Stage) {
	at := l.microsSinceStart(l.now())
	if l.stage != nil {
		l.stage.TookUs = at - min(l.stage.StartUs, at)
		l.stages = append(l.stages, l.stage)
	}
	l.stage = &internalv1.PartStep{Name: string(stage), StartUs: at}
}

// takeReport returns the steps that have ended since the last report, and all steps that are under way. The result is
// valid until the next call of beginStage, which modifies the current stage's step.
func (l *stepLog) takeReport() *internalv1.PartSteps {
	unreported := l.journal[min(l.reportedCount, len(l.journal)):]
	m := &internalv1.PartSteps{AgeUs: l.microsSinceStart(l.now()), Ended: append(l.stages, l.groupByRequest(unreported)...), UnderWay: l.groupByRequest(l.underWay)}
	if l.stage != nil {
		m.UnderWay = append(m.UnderWay, l.stage)
	}
	l.stages, l.reportedCount = nil, len(l.journal)
	return m
}

// groupByRequest makes one step of each run of adjacent entries that belong to the same request. Such entries agree in
// the participant's rank (By, which the wire format calls Seat), in the start time (From), and in the reason why the
// shard has changed its owner, if any (Moved). For example:
//
//	Shard  By  From  Moved
//	4      1   2 s            first step, with shards 4 and 5
//	5      1   2 s
//	6      1   2 s   stolen   second step, because Moved differs
//	0      0   2 s            third step, because By differs
//
// Only a coordinator records these fields, so the entries that this device has computed as a helper are skipped.
func (l *stepLog) groupByRequest(entries []split.Entry) (steps []*internalv1.PartStep) {
	var last split.Entry
	for _, e := range entries {
		if !e.Conducted { // This device was not the coordinator.
			continue
		}
		sameRequest := e.By == last.By && e.From.Equal(last.From) && e.Moved == last.Moved
		if len(steps) == 0 || !sameRequest {
			steps = append(steps, &internalv1.PartStep{
				Name: e.Name, StartUs: l.microsSinceStart(e.From), TookUs: uint64(max(e.To.Sub(e.From).Microseconds(), 0)), Seat: uint32(e.By), Moved: string(e.Moved),
			})
		}
		s := steps[len(steps)-1]
		s.Shards = append(s.Shards, uint32(e.Shard))
		s.SentBytes += uint64(e.Sent)
		s.ReceivedBytes += uint64(e.Received)
		last = e
	}
	return steps
}
