package scheduler

import (
	"cmp"
	"time"
)

// This file estimates the progress that users see. No scheduling decision depends on it. A part is one device's work
// for a job, and an attempt is a part that makes a whole proof or coordinates a split proof.
//
// A step of a large proof takes minutes, so workers can report only two bounds: the work that is done, and the work
// that has begun. The estimate moves between these bounds at the speed that the proof has shown so far. That speed is
// relative to the prediction for the present group of devices, so the estimate follows at once when a helper joins or
// leaves.
//
// For example, a proof is predicted to take 100 s, has run as predicted, and is shown as 20 % done. A report comes 10 s
// later. The estimate becomes 30 %, or only 25 % if no more than that has begun, or 35 % if that much is done.

const (
	// StageLoad is the stage of an attempt whose prover has not begun.
	StageLoad = "load"
	// shownMax is the largest fraction that an unfinished proof shows.
	shownMax = 0.99
	// initialSpeedWeight is the fraction of a proof after which the measured speed counts as much as the first guess.
	initialSpeedWeight = 0.05
	// Once its prover has begun, an attempt is shown as late if its estimate has stood still for longer than
	// overrunMin, and for longer than 1/overrunDivisor of its predicted time.
	overrunMin     = 10 * time.Second
	overrunDivisor = 10
)

// Work is a worker's report on a running proof.
type Work struct {
	Stage string // empty until the prover begins
	// Done and Begun are the fractions of the proof that are done, and that are done or under way.
	Done, Begun float64
	DoneAgo     time.Duration // since Done last changed
	Rough       bool          // the fractions are only typical of the stage, and DoneAgo is unknown
}

// Progress is what users see of a running proof.
type Progress struct {
	Stage string
	Done  float64 // from 0 to shownMax
	// StageDone is the fraction that is done of receiving the witness (StageReceive) or of making the proving key
	// (StageKey). Done does not include these stages.
	StageDone float64
	Left      time.Duration // at least a second
	Late      bool          // the present step takes much longer than expected
	Paused    bool          // the device has paused the proof for a more urgent part
	Queued    bool          // the device first proves other jobs, whose time Left includes
}

// progressEstimator estimates the progress of one attempt. The zero value has seen no report.
type progressEstimator struct {
	stage string
	// done is the estimated fraction of the proof. It never decreases.
	done float64
	// ran is the part's running time at the latest report.
	ran time.Duration
	// actualGain is how far the estimate has moved, and predictedGain is how far the predictions would have moved it.
	actualGain, predictedGain float64
	initialSpeed              float64       // 0 stands for 1
	overrun                   time.Duration // how long the estimate has stood still
}

// speed returns the proof's speed relative to its prediction: 1 is as predicted, and 2 is twice as fast. The initial
// guess is mixed in, so that the first reports do not make the result jump.
func (e *progressEstimator) speed() float64 {
	return (e.actualGain + initialSpeedWeight*cmp.Or(e.initialSpeed, 1)) / (e.predictedGain + initialSpeedWeight)
}

// advance applies a report from a part that has run for the time ran. whole is the predicted time of the whole proof.
func (e *progressEstimator) advance(w Work, ran, whole time.Duration) {
	elapsed := max(ran-e.ran, 0)
	predicted := float64(elapsed) / float64(whole)
	extrapolated := min(e.done+predicted*e.speed(), w.Begun)
	done := min(max(extrapolated, w.Done, e.done), shownMax)
	stage := cmp.Or(w.Stage, StageLoad)
	e.overrun += elapsed
	if done > e.done || stage != e.stage {
		e.overrun = 0
	}
	if stage != StageLoad { // Loading says nothing about the speed of the prover.
		e.actualGain += done - e.done
		e.predictedGain += predicted
	}
	e.stage = stage
	e.done = done
	e.ran += elapsed
}

// updateEstimator applies the heartbeat of a running attempt. The first heartbeat initialises the estimator.
func (l *lease) updateEstimator(state DeviceState) {
	if l.isHelper() {
		return
	}
	ran := min(max(state.RunningFor, 0), durationMax)
	switch {
	case l.estimator.stage != "": // It is already initialised.
	case l.adopted:
		l.estimator = l.adoptedEstimator(state.Work, ran)
	default:
		l.estimator = l.initialEstimator()
	}
	l.estimator.advance(state.Work, ran, l.proofTime())
	if l.loading.stage != "" { // Receiving the witness and making the key have their own estimate.
		l.estimator.overrun = 0
	}
	if l.isCoordinator() { // Keep a copy for a coordinator that may take over (initialEstimator).
		l.job.groupEstimator = l.estimator
	}
}

// initialEstimator returns the estimator of a new lease. A coordinator that takes over continues the estimate of the
// lost coordinator, because the group keeps most of its results. The estimate stands still until the new coordinator
// has caught up.
func (l *lease) initialEstimator() (e progressEstimator) {
	if l.group != nil && l.group.resumed {
		e = l.job.groupEstimator
	}
	e.stage = StageLoad
	e.ran = 0
	e.overrun = 0
	return e
}

// adoptedEstimator returns the estimator of a part that was already running when it got this lease, for example after
// an election. Unless the report is rough, it reconstructs the state when the part last completed some work.
func (l *lease) adoptedEstimator(w Work, ran time.Duration) progressEstimator {
	if w.Rough {
		return progressEstimator{}
	}
	e := progressEstimator{done: min(w.Done, shownMax), ran: ran - min(max(w.DoneAgo, 0), ran)}
	// This is the formula of speed: the fraction that is done, over the fraction that was predicted for that time.
	e.initialSpeed = (e.done + initialSpeedWeight) / (float64(e.ran)/float64(l.proofTime()) + initialSpeedWeight)
	if l.isCoordinator() { // It may have inherited the work from a lost coordinator, and so only seem fast.
		e.initialSpeed = min(e.initialSpeed, 1)
	}
	return e
}

// proofTime predicts the time of the whole proof on the attempt's present devices. If the group's time is unknown, or
// the group lacks the memory to continue (stuckTimeFraction), it returns the lease's own prediction.
func (l *lease) proofTime() time.Duration {
	if r := l.group; r != nil && r.timeFraction > 0 && r.timeFraction < stuckTimeFraction {
		return clampDuration(float64(l.device.predictRunTime(l.job)) * (r.timeFraction + r.keyFraction))
	}
	return l.predictRunTime()
}

// shownProgress describes an attempt. A step that has overrun is expected to need half of its overrun again.
func (l *lease) shownProgress() Progress {
	e := l.estimator
	if e.stage == "" {
		e = l.initialEstimator()
	}
	whole := l.proofTime()
	return l.loading.addTo(Progress{
		Stage:  e.stage,
		Done:   e.done,
		Left:   max(clampDuration((1-e.done)*float64(whole)/e.speed()), e.overrun/2, time.Second),
		Late:   e.stage != StageLoad && e.overrun > max(overrunMin, whole/overrunDivisor),
		Paused: l.isRunning() && l.device.preemptor() != nil && l.device.preemptor() != l,
	})
}

// shownProgress describes the job's attempt that should end first.
func (j *job) shownProgress(now time.Time) (best Progress) {
	for _, l := range j.leases {
		if l.adopted && l.estimator.stage == "" { // Its progress is unknown until its first heartbeat.
			continue
		}
		p := l.shownProgress()
		if wait := l.shownWait(now); wait > 0 {
			p.Queued = true
			p.Left += wait
		}
		if best.Stage == "" || p.Left < best.Left {
			best = p
		}
	}
	return best
}

// shownWait is the time that the device needs for the parts before this part. It is 0 once this part has begun.
func (l *lease) shownWait(now time.Time) (wait time.Duration) {
	if l.hasBegun() {
		return 0
	}
	for _, earlier := range l.device.queue {
		switch {
		case earlier == l:
			return wait
		case earlier.isCancelled():
		case earlier.hasBegun():
			wait += max(earlier.shownLeft(now), time.Second)
		default:
			wait += earlier.predictRunTime()
		}
	}
	return wait
}

// shownLeft returns the remaining time of a part that has begun. Once the prover runs, it agrees with the progress that
// is shown for the part's attempt.
func (l *lease) shownLeft(now time.Time) time.Duration {
	attempt := l
	if l.isHelper() {
		attempt = l.job.coordinator(l.group)
	}
	if attempt == nil || attempt.estimator.done == 0 && attempt.loading.stage == "" {
		return l.remainingSinceStart(now)
	}
	return attempt.shownProgress().Left
}
