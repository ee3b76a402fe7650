package workerstate

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// This file takes a part (one device's work on one job) from its fetched inputs through its run to its report. The
// owner of the State does the fetching and the running, and passes the results to FetchDone and RunDone. A fence is
// the ID of a part's lease.

// Result is the outcome of a successful run.
type Result struct {
	ProofFile []byte
	Usage     device.Usage
	Paused    time.Duration // how long more urgent parts paused the run; not included in Usage.Wall
}

// FetchDone records that a part's inputs have arrived, or that fetching them has failed. In both cases the part becomes
// ready to run; the owner reports a failure through RunDone.
func (s *State) FetchDone(p *Part) {
	p.fetched, p.fetchedAt = true, s.cfg.Now()
	p.recordWaitSteps()
}

// startNext starts the next ready part on an idle device. On a busy device, it can only start a preemptor: an urgent
// part for which the running part is paused.
func (s *State) startNext(d *Device) {
	if d.preemptor != nil {
		return
	}
	if d.running != nil {
		s.admitPreemptor(d)
		return
	}
	p := d.Next()
	if p == nil {
		return
	}
	d.queue = slices.DeleteFunc(d.queue, func(q *Part) bool { return q == p })
	d.running = p
	p.phase, p.startedAt = running, s.cfg.Now()
	p.recordWaitSteps()
	d.Stage.Store(nil)
	s.emit(Run{Part: p})
}

// RunDone records the result of a Run effect and frees the device. Unless the part has been abandoned, it sends a
// report to the leader, and keeps the report until the leader acknowledges it or trimReports drops it. A *device.Error
// determines the reported outcome; any other error is reported as unavailable.
func (s *State) RunDone(p *Part, result *Result, err error) {
	// If p is a stopped helper, a queued part that takes its split proof over as the coordinator inherits its witness.
	// This must precede freeDevice, because it applies only while p is its device's running part.
	p.markWitnessInherited()
	s.freeDevice(p)
	r := newReport(result, err)
	r.Job, r.Fence, r.Epoch, r.Device = p.Job[:], p.fence.Message(), p.epoch, p.Device.Name
	r.WallMs = millis(p.elapsed(s.cfg.Now()))
	r.Unreached = p.unreached
	if p.IsHelper() && err == nil { // In a split proof, only the coordinator has the proof file.
		r.Outcome, r.ProofFile, r.ProofDigest = internalv1.Outcome_OUTCOME_HELPED, nil, nil
	}
	r.LinkBytesPerSecond = p.LinkRate
	if r.StagesMs == nil {
		r.StagesMs = map[string]float64{}
	}
	r.StagesMs[timeline.Fetch] = millis(max(p.fetchedAt.Sub(p.grantedAt), 0))
	r.StagesMs[timeline.Wait] = millis(max(p.startedAt.Sub(p.fetchedAt), 0))
	s.logResult(p, r)
	if p.Attached != nil && !p.IsHelper() {
		makeLeakFinal(r)
	}
	if p.abandoned {
		return
	}
	// Only a whole proof whose grant did not allow it to pause another part updates the estimate of the device's speed.
	if result != nil && p.provesWhole() && !p.preempts {
		p.Device.updateRate(p.Spec.Family, result.Usage.Cells, result.Usage.Wall)
	}
	p.phase, p.report = finished, r
	s.reports = append(s.reports, p)
	s.trimReports()
	s.send(reportMessage(r))
}

// newReport builds the fields of a report that follow from the result or the error. RunDone adds the fields that
// describe the part.
func newReport(result *Result, err error) *internalv1.PartReport {
	if err == nil {
		digest := blake3.Sum256(result.ProofFile)
		r := &internalv1.PartReport{Outcome: internalv1.Outcome_OUTCOME_PROVED, ProofFile: result.ProofFile, ProofDigest: digest[:]}
		addUsage(r, &result.Usage)
		return r
	}
	var e *device.Error
	if errors.As(err, &e) {
		r := &internalv1.PartReport{Outcome: internalv1.Outcome(e.Outcome), Code: string(e.Code), Reason: sanitizeReason(e.Reason), Violation: e.Violation}
		addUsage(r, &e.Usage)
		return r
	}
	f := fault.Of(err)
	return &internalv1.PartReport{Outcome: internalv1.Outcome_OUTCOME_UNAVAILABLE, Code: string(f.Code), Reason: sanitizeReason(err.Error())}
}

// makeLeakFinal reports the refusal of a leak as a bad feed. After an invalid witness, a leader of 0.9.0 would ask another
// worker, which may make the leaking proof, and would then blame this device. A bad feed is the only report for which
// that leader fails a job at once and blames nobody, and it does so only for an attached job.
func makeLeakFinal(r *internalv1.PartReport) {
	if r.Outcome == internalv1.Outcome_OUTCOME_INVALID_WITNESS && r.Code == string(fault.CodeWeakness) {
		r.Outcome, r.Code = internalv1.Outcome_OUTCOME_UNAVAILABLE, string(fault.CodeBadFeed)
		r.Reason = sanitizeReason(scheduler.ReasonLeak + r.Reason)
	}
}

func addUsage(r *internalv1.PartReport, u *device.Usage) {
	r.CpuMs, r.PeakBytes, r.Cells, r.Journal = millis(u.CPU), u.PeakBytes, u.Cells, u.Journal
	for _, s := range u.Stages {
		if r.StagesMs == nil {
			r.StagesMs = map[string]float64{}
		}
		r.StagesMs[s.Name] += millis(s.Wall)
	}
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }

// trimReports drops the oldest reports until MaxReports and MaxReportBytes hold. The newest report always stays.
func (s *State) trimReports() {
	size := 0
	for _, p := range s.reports {
		size += len(p.report.ProofFile)
	}
	for len(s.reports) > MaxReports || (size > MaxReportBytes && len(s.reports) > 1) {
		p := s.reports[0]
		size -= len(p.report.ProofFile)
		s.cfg.Log.Warn("report dropped: too many reports are waiting for a leader", "fence", p.fence)
		s.abandon(p) // This also removes p from s.reports.
	}
}

func (s *State) logResult(p *Part, r *internalv1.PartReport) {
	args := []any{
		"target", "plonky3", "device", p.Device.Name, "job", p.Spec.ID(), "family", p.Spec.Family, "variant", p.Spec.Variant, "epoch", p.epoch,
		"fingerprint", fmt.Sprintf("%x", p.Spec.Fingerprint), "ms", r.WallMs, "bytes", len(r.ProofFile),
	}
	if r.Outcome == internalv1.Outcome_OUTCOME_PROVED {
		s.cfg.Log.Info("proved", args...)
		return
	}
	if r.Outcome == internalv1.Outcome_OUTCOME_HELPED {
		s.cfg.Log.Info("helped", args...)
		return
	}
	if p.abandoned && r.Outcome == internalv1.Outcome_OUTCOME_UNAVAILABLE {
		s.cfg.Log.Info("proving stopped", args...)
		return
	}
	s.cfg.Log.Warn("proving failed", append(args, "outcome", r.Outcome, "code", r.Code, "reason", r.Reason)...)
}
