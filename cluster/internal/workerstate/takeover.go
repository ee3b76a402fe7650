package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// A split proof has one coordinator and several helpers, and each one's work on its device is a part. If the
// coordinator is lost, the leader revokes the helpers' parts, and grants new parts that resume the proof from the
// helpers' results. That is a takeover.
//
// Killing a revoked helper's process would lose the traces and results that the new part needs. The helper is therefore
// only stopped: its part is cancelled and marked as abandoned, but remains the device's running part. Within the limits
// of MayFinishStep, it may finish its current step, which can take many minutes, while the new part waits in the queue.
//
// If the submitting program sends ("feeds") the witness, which is the job's traces, the new part inherits that too:
//
//  1. While the new part is queued, it is unfed, but hasWitness is true, so the worker reports it to the leader as fed.
//  2. When the helper leaves the device, markWitnessInherited records that the new part relies on its witness.
//  3. The new part adopts the copy that the device has kept, and becomes fed. If it cannot, see NeedsKeptWitness.

// TakeoverWait is how long a helper keeps its traces and results for a takeover that has not been granted.
const TakeoverWait = 15 * time.Second

// takesOverStoppedHelper reports whether the part continues the work of the stopped helper that its device still runs.
func (p *Part) takesOverStoppedHelper() bool {
	old := p.Device.running
	if old == nil || !old.abandoned || !old.IsHelper() {
		return false
	}
	return p.Group.GetResumes() && p.Job == old.Job
}

// hasWitness reports whether the part's witness is on this worker. The part has either been fed (feed.go), or takes
// over from a helper that was.
func (p *Part) hasWitness() bool {
	if p.feed == fed {
		return true
	}
	return p.takesOverStoppedHelper() && p.Device.running.feed == fed
}

// markWitnessInherited marks the queued parts that rely on the witness of p. It must be called before p leaves its
// device, because takesOverStoppedHelper is false afterwards.
func (p *Part) markWitnessInherited() {
	if p != p.Device.running || p.feed != fed {
		return
	}
	for _, next := range p.Device.queue {
		if next.takesOverStoppedHelper() {
			next.inheritsWitness = true
		}
	}
}

// ErrWitnessLost ends a coordinator whose inherited witness is gone.
var ErrWitnessLost = fault.New(fault.CodeFeedStalled, "the device lost the traces before it could take over")

// NeedsKeptWitness reports whether the part is a coordinator that has yet to adopt its inherited witness. The part was
// reported as fed, so the witness will not be sent again. If the device's copy is gone, the caller must fail the part
// with ErrWitnessLost.
func (p *Part) NeedsKeptWitness() bool { return p.inheritsWitness && p.feed == unfed && !p.IsHelper() }

// OtherJobIsReady reports whether the device's running part has been stopped, and another job is ready for the device.
// A stopped helper may then not finish its step.
func (d *Device) OtherJobIsReady() bool {
	next := d.Next()
	stopped := d.running != nil && d.running.abandoned
	return stopped && next != nil && next.Job != d.running.Job
}

// BlocksOtherPart reports whether the device's running part has been stopped, and holds up another part. If so,
// the device waits only briefly for the stopped task to end.
//
// A queued part counts even before it has its inputs, because receiving its witness may need the memory of the
// stopped part. A part on another slot (a device on the same GPU) counts if either of the two needs the whole GPU.
func (d *Device) BlocksOtherPart() bool {
	if d.running == nil || !d.running.abandoned {
		return false
	}
	if len(d.queue) > 0 {
		return true
	}
	for _, slot := range d.Siblings {
		for _, waiting := range slot.queue {
			if waiting.Exclusive() || d.running.Exclusive() {
				return true
			}
		}
	}
	return false
}

// MayFinishStep reports whether a stopped helper gets more time for its step. It does if a takeover is queued, and the
// helper is alive or paused. The worker asks after each TakeoverWait. pulsesBefore is the value that Part.Pulses, a
// count of signs of life, had at the start of that wait.
func (p *Part) MayFinishStep(pulsesBefore uint64) bool {
	d := p.Device
	// Signs of life count only in an open group, which is one that helpers can join. In a closed group, a helper
	// gets no time beyond the first TakeoverWait unless it is paused.
	isAlive := p.Group.GetOpen() && p.Pulses.Load() != pulsesBefore
	// A helper that is paused for an urgent part, the preemptor, cannot show signs of life.
	isPaused := d.preemptor != nil
	takeoverQueued := slices.ContainsFunc(d.queue, (*Part).takesOverStoppedHelper)
	return takeoverQueued && (isAlive || isPaused)
}
