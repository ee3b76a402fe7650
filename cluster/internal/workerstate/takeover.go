package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// A helper that is stopped first ends its step, because to kill its process would lose the traces and the results with
// which it may take over. A step can take many minutes.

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

// hasWitness reports whether an attached part has been fed, or will get the witness from the helper that it succeeds.
func (p *Part) hasWitness() bool {
	return p.feed == fed || p.takesOverStoppedHelper() && p.Device.running.feed == fed
}

// markWitnessInherited is for a part that is about to leave its device. It marks the parts that count on its witness.
func (p *Part) markWitnessInherited() {
	if p != p.Device.running || p.feed != fed {
		return
	}
	for _, next := range p.Device.queue {
		next.inheritsWitness = next.inheritsWitness || next.takesOverStoppedHelper()
	}
}

// ErrWitnessLost ends a coordinator whose inherited witness is gone.
var ErrWitnessLost = fault.New(fault.CodeFeedStalled, "the device lost the traces before it could take over")

// NeedsKeptWitness reports whether the part must fail with ErrWitnessLost unless its device has kept the witness. The leader
// counts such a coordinator as fed, so no caller would ever feed it.
func (p *Part) NeedsKeptWitness() bool { return p.inheritsWitness && p.feed == unfed && !p.IsHelper() }

// OtherJobIsReady reports whether the device's running part has been stopped, and another job is ready for the device.
func (d *Device) OtherJobIsReady() bool {
	next := d.Next()
	stopped := d.running != nil && d.running.abandoned
	return stopped && next != nil && next.Job != d.running.Job
}

// BlocksOtherPart reports whether the device's running part has been stopped, and holds up another part. That part may still
// wait for its inputs, because a feed needs the memory of the stopped part. It may also belong to another slot of the GPU.
func (d *Device) BlocksOtherPart() bool {
	if d.running == nil || !d.running.abandoned {
		return false
	}
	excluded := func(p *Part) bool { return p.Exclusive() || d.running.Exclusive() }
	return len(d.queue) > 0 || slices.ContainsFunc(d.Siblings, func(slot *Device) bool { return slices.ContainsFunc(slot.queue, excluded) })
}

// MayFinishStep reports whether a stopped helper gets more time for its step. It is asked after each TakeoverWait, with the
// part's pulses from the beginning of that time. A takeover must be waiting, and the process must be paused, or run for an open group.
func (p *Part) MayFinishStep(pulses uint64) bool {
	d := p.Device
	isAlive := p.Group.GetOpen() && p.Pulses.Load() != pulses
	return slices.ContainsFunc(d.queue, (*Part).takesOverStoppedHelper) && (isAlive || d.preemptor != nil)
}
