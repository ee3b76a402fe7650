package device

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/split"
	"rpp-node/prover/stark"
)

// stepLog collects the steps of a running task between two reports, for the job's live timeline. A step is either a
// stage of the proof, or a request by which the coordinator of a split proof has a participant compute some shards.
// reporter.mu guards all fields.
type stepLog struct {
	now   func() time.Time
	began time.Time // when the task began

	stage  *internalv1.PartStep   // the stage that is under way, or nil
	stages []*internalv1.PartStep // the stages that have ended since the last report

	// journal has an entry for each shard's result so far, and only grows. underWay has the shards being computed.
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
	fresh := l.journal[min(l.reportedCount, len(l.journal)):]
	m := &internalv1.PartSteps{AgeUs: l.microsSinceStart(l.now()), Ended: append(l.stages, l.groupByRequest(fresh)...), UnderWay: l.groupByRequest(l.underWay)}
	if l.stage != nil {
		m.UnderWay = append(m.UnderWay, l.stage)
	}
	l.stages, l.reportedCount = nil, len(l.journal)
	return m
}

// groupByRequest merges the entries of each request, one for each shard, into one step. Adjacent entries are merged if
// they agree in By (the participant's rank, which becomes the step's Seat), From (the start time) and Moved (why the
// shard was reassigned, or empty). Entries that this device has computed as a helper (Conducted is false) are skipped.
func (l *stepLog) groupByRequest(entries []split.Entry) (steps []*internalv1.PartStep) {
	var last split.Entry
	for _, e := range entries {
		if !e.Conducted {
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
