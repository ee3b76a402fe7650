package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// A split proof has one coordinator and several helpers, and each one's work on its device is a part. If the coordinator
// is lost, the proof need not start again, because the helpers still have the traces and their results. The leader
// revokes their parts, and grants new parts that resume the proof. That is a takeover.
//
// The worker must therefore not kill a revoked helper's process at once. It only stops the helper: the old part is marked
// as abandoned, but remains the device's running part, and may finish its current step of the proof. That can take many
// minutes, during which the new part waits in the device's queue. The worker uses three predicates to limit the wait:
//
//	MayFinishStep    asked after each TakeoverWait; if it is false, the helper gets no more time
//	OtherJobIsReady  if it is true, the helper must give up its step
//	BlocksOtherPart  if it is true, the device waits only briefly for a task that it has told to end
//
// The new part also inherits the witness (the traces) if the submitting program has sent ("fed") that to the old part:
//
//  1. The new part is queued. Its own state is unfed, but hasWitness is true, so the leader is told that it is fed.
//  2. The old part leaves the device. markWitnessInherited records that the new part relies on its witness.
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

// MayFinishStep reports whether a stopped helper gets another TakeoverWait for its step. The wait is worthwhile only if a
// part is queued to take over the results, and the helper does not hang.
//
// Part.Pulses counts the helper's signs of life, and pulsesBefore is its value at the start of the wait that has just
// ended. For example, in an open group with a queued takeover, the counts 40, 55 and 55 at 0 s, 15 s and 30 s give true
// at 15 s, and false at 30 s unless the helper is paused.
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
