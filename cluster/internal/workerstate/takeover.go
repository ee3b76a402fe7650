package workerstate

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// When the coordinator of a split proof is lost, the leader revokes the helpers' parts (their devices' work on the
// job), and grants new parts that resume the proof from the helpers' results. That is a takeover.
//
// A stopped (abandoned) helper therefore finishes its current step first, which can take many minutes. Killing its
// process would lose the traces and results that the new part needs. A part is attached if the submitting
// program sends its witness to the worker, and is fed once that witness has arrived (see feed.go).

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

// hasWitness reports whether an attached part has been fed, or will inherit the witness of the stopped helper whose
// work it takes over.
func (p *Part) hasWitness() bool {
	return p.feed == fed || p.takesOverStoppedHelper() && p.Device.running.feed == fed
}

// markWitnessInherited marks the queued parts that rely on the witness of p. It must be called before p leaves its
// device, because takesOverStoppedHelper is false afterwards.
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

// NeedsKeptWitness reports whether the part must fail with ErrWitnessLost unless its device has kept the witness. The
// leader counts such a coordinator as fed, so the submitting program would never send the witness again.
func (p *Part) NeedsKeptWitness() bool { return p.inheritsWitness && p.feed == unfed && !p.IsHelper() }

// OtherJobIsReady reports whether the device's running part has been stopped, and another job is ready for the device.
func (d *Device) OtherJobIsReady() bool {
	next := d.Next()
	stopped := d.running != nil && d.running.abandoned
	return stopped && next != nil && next.Job != d.running.Job
}

// BlocksOtherPart reports whether the device's running part has been stopped, and holds up another part. A queued part
// counts even before it has its inputs, because receiving its witness may need the memory of the stopped part. A part
// on another slot (a device on the same GPU) counts if either of the two parts needs the whole GPU.
func (d *Device) BlocksOtherPart() bool {
	if d.running == nil || !d.running.abandoned {
		return false
	}
	excluded := func(p *Part) bool { return p.Exclusive() || d.running.Exclusive() }
	return len(d.queue) > 0 || slices.ContainsFunc(d.Siblings, func(slot *Device) bool { return slices.ContainsFunc(slot.queue, excluded) })
}

// MayFinishStep reports whether a stopped helper gets more time for its step. The worker calls it after each
// TakeoverWait, with the value that Part.Pulses (a count of signs of life) had at the start of that wait.
//
// A takeover must be queued, and one of the following must hold:
//   - The helper belongs to an open group (one that helpers can join), and has shown a sign of life during the wait.
//   - The helper is paused for an urgent part (the preemptor), and so cannot show signs of life.
func (p *Part) MayFinishStep(pulses uint64) bool {
	d := p.Device
	isAlive := p.Group.GetOpen() && p.Pulses.Load() != pulses
	return slices.ContainsFunc(d.queue, (*Part).takesOverStoppedHelper) && (isAlive || d.preemptor != nil)
}
