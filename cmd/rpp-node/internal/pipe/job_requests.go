package pipe

import (
	"encoding/binary"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/plaintext"
)

// askCluster serves a request for the cluster that has neither a circuit nor traces.
func (c *call) askCluster(q *request) (frameType, []byte, error) {
	ctx := c.watchClient()
	switch q.action {
	case actionCollect:
		proof, err := c.Cluster.Collect(ctx, q.jobID(), q.hasFallback, c.stageReporter(), func() { c.report(stageFetch) })
		return frameProof, proof, err
	case actionFind:
		id, err := c.Cluster.Find(ctx, q.idempotencyKey)
		return frameJob, id[:], err
	case actionProgress:
		job, err := c.Cluster.Get(ctx, q.jobID())
		return frameProgress, encodeProgress(job), err
	case actionCancel:
		return frameProof, nil, c.Cluster.Cancel(ctx, q.jobID(), q.idempotencyKey)
	case actionAbandon:
		c.Cluster.Abandon(ctx, q.jobID())
		return frameProof, nil, nil
	}
	return frameProof, nil, c.Cluster.CheckIdentity(ctx)
}

// stageReporter returns a function that tells the client the stages of a job.
func (c *call) stageReporter() func(*rppv1.Job) error {
	var last stark.Stage
	var reported time.Time
	return func(j *rppv1.Job) error {
		stage := stark.Stage(output.EnumName(j.State.Descriptor(), j.State.Number()))
		if j.Feed != nil {
			stage = stageFeed
		}
		switch {
		case stage != last && !api.Final(j.State):
			c.report(stage)
		case j.Progress != nil && time.Since(reported) >= terminal.LogPause:
			c.report(stage + ": " + stark.Stage(plaintext.Screen(output.Progress(j.Progress), output.MaxMessageBytes)))
		default:
			return nil
		}
		last, reported = stage, time.Now()
		return nil
	}
}

// progressStates numbers the states in a progress frame.
var progressStates = map[rppv1.JobState]uint32{
	rppv1.JobState_JOB_STATE_ACCEPTED:    0,
	rppv1.JobState_JOB_STATE_RUNNING:     1,
	rppv1.JobState_JOB_STATE_ASSEMBLED:   1,
	rppv1.JobState_JOB_STATE_RELEASED:    2,
	rppv1.JobState_JOB_STATE_FAILED:      3,
	rppv1.JobState_JOB_STATE_QUARANTINED: 3,
	rppv1.JobState_JOB_STATE_CANCELLED:   4,
}

// encodeProgress returns the contents of a progress frame.
func encodeProgress(job *rppv1.Job) []byte {
	p := job.GetProgress()
	percent := p.GetPercent()
	if job.GetState() == rppv1.JobState_JOB_STATE_ASSEMBLED { // Only the verification is left.
		percent = 99
	}
	b := binary.LittleEndian.AppendUint32(nil, progressStates[job.GetState()])
	b = binary.LittleEndian.AppendUint32(b, percent)
	b = binary.LittleEndian.AppendUint64(b, uint64(p.GetLeftMs()))
	return appendString(b, p.GetStage())
}
