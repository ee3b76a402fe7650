package worker

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// This file runs parts on devices. A part is one device's work on one job; a helper is a part of a split proof that
// another device coordinates.

// announceNextTasks announces a device's next task while the current task runs, so that the device is not idle in
// between. A task is a part in the form that the device gets. It runs until the worker stops.
//
// It also hurries a task that was cancelled but is still running. markDisplaced tells a helper not to finish its
// current step, and markNeeded shortens the time for which the device waits for the task to stop. See Task.Displaced
// and Task.Needed.
func (w *Worker) announceNextTasks(d *workerstate.Device) {
	dev := w.cfg.Devices[d.Index]
	var announced *inputs
	for w.ctx.Err() == nil {
		var next *inputs
		w.mu.Lock()
		p, running := w.parts[d.Next()], w.parts[d.Running()]
		starting := running != nil && !running.deviceStarted
		if p != nil && p.inputs.err == nil && !p.Alone { // A part that must be alone on its device is not announced.
			next = p.inputs
		}
		if running != nil && d.OtherJobIsReady() {
			running.markDisplaced()
		}
		if running != nil && d.BlocksOtherPart() {
			running.markNeeded()
		}
		if running != nil && running.inputs == announced {
			announced = nil // The announced task has become the running task.
		}
		changed := w.changed
		w.mu.Unlock()
		switch {
		case next == announced || starting: // Nothing has changed, or the device must first get the current task.
		case next != nil:
			next.withTask(dev.Next)
			announced = next
		default: // The announced task is no longer next.
			dev.Next(nil)
			announced = nil
		}
		select {
		case <-changed:
		case <-w.ctx.Done():
		}
	}
}

// limitStoppedHelper bounds how long a helper may continue its current step after its part has been cancelled. The
// helper continues because a new coordinator that takes the proof over could use its results. The function waits for
// the cancellation, and then checks Part.MayFinishStep after every TakeoverWait. It stops the helper, by closing
// Task.Displaced, once that check fails.
func (w *Worker) limitStoppedHelper(p *part) {
	defer p.markDisplaced()
	select {
	case <-p.ctx.Done():
	case <-p.displaced:
	}
	for keepWaiting := true; keepWaiting; {
		pulses := p.Pulses.Load()
		select {
		case <-time.After(workerstate.TakeoverWait):
		case <-p.displaced:
			return
		case <-w.ctx.Done():
			return
		}
		w.mu.Lock()
		keepWaiting = p.MayFinishStep(pulses)
		w.mu.Unlock()
	}
}

// runPart runs a part on its device, and passes the result to the state machine. If preemptor is set, the device pauses
// its running part meanwhile. A part whose inputs could not be fetched fails without reaching the device.
func (w *Worker) runPart(p *part, preemptor bool) {
	dev := w.cfg.Devices[p.Device.Index]
	var result *Result
	err := p.inputs.err
	if err == nil && preemptor {
		task := *p.inputs.task
		task.Preempts = true
		result, err = dev.Run(p.ctx, &task, func(string) {})
	} else if err == nil {
		if p.IsHelper() {
			defer p.markDisplaced() // This also ends limitStoppedHelper.
			w.goroutines.Go(func() { w.limitStoppedHelper(p) })
		}
		result, err = dev.Run(p.ctx, p.inputs.task, func(stage string) {
			if !p.deviceStarted { // Only this goroutine writes the field, so it may read it without the lock.
				w.update(func() { p.deviceStarted = true })
			}
			p.Device.Stage.Store(&stage)
			p.Device.ResidentBytes.Store(dev.ResidentBytes())
		})
	}
	p.Device.ResidentBytes.Store(dev.ResidentBytes())
	w.update(func() {
		w.reportUnansweredDials(p)
		w.removePart(p, err == nil)
		p.LinkRate = p.meter.rate()
		w.state.RunDone(p.Part, result, err)
	})
}
