package worker

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// This file runs parts on devices, and keeps the gap between two parts short. A part is one device's work on one job,
// and a task is a part in the form that the device gets.
//
// A cancelled part does not leave its device at once. A helper (a part of a split proof that another device
// coordinates) even goes on with its current step, because a new coordinator may take the proof over and use the
// result. The worker cuts this short by closing two channels of the task:
//
//   - Task.Displaced (markDisplaced) asks a helper to abandon its step. It closes when another job is ready for the
//     device, when the wait for a takeover is over, or when the job has ended.
//   - Task.Needed (markNeeded) is stronger: the device's process is replaced unless the task stops soon. It closes when
//     the cancelled part holds up a queued part, even one that does not have its inputs yet.

// runPart runs a part on its device, and passes the result to the state machine. A preemptor is an urgent part, for
// which the device pauses its running part. A part whose inputs could not be fetched fails without reaching the device.
func (w *Worker) runPart(p *part, preemptor bool) {
	dev := w.cfg.Devices[p.Device.Index]
	var result *Result
	err := p.inputs.err
	switch {
	case err != nil: // There is nothing to run.
	case preemptor:
		task := *p.inputs.task
		task.Preempts = true
		result, err = dev.Run(p.ctx, &task, func(string) {})
	default:
		if p.IsHelper() {
			defer p.markDisplaced() // The part is over by then; the signal ends limitStoppedHelper.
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
		succeeded := err == nil
		w.removePart(p, succeeded)
		p.LinkRate = p.meter.rate()
		w.state.RunDone(p.Part, result, err)
	})
}

// announceNextTasks tells a device which task will follow its current task, so that the device is not idle in between.
// One such goroutine runs for each device until the worker stops. It wakes after every change of the worker's state, so
// it also calls hurryCancelledPart.
func (w *Worker) announceNextTasks(d *workerstate.Device) {
	dev := w.cfg.Devices[d.Index]
	var announced *inputs
	for w.ctx.Err() == nil {
		var next *inputs
		w.mu.Lock()
		queued, running := w.parts[d.Next()], w.parts[d.Running()]
		awaitsStart := running != nil && !running.deviceStarted
		// A part that must be alone on its device is not announced.
		if queued != nil && queued.inputs.err == nil && !queued.Alone {
			next = queued.inputs
		}
		if running != nil {
			hurryCancelledPart(d, running)
		}
		if running != nil && running.inputs == announced {
			announced = nil // The announced task has become the running task.
		}
		changed := w.changed
		w.mu.Unlock()
		switch {
		case next == announced: // The announcement is up to date.
		case awaitsStart: // The device must first get the current task.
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

// hurryCancelledPart hurries d's running part if other work is waiting. Both conditions are false unless the part has
// been cancelled. The caller must hold Worker.mu.
func hurryCancelledPart(d *workerstate.Device, running *part) {
	if d.OtherJobIsReady() {
		running.markDisplaced() // A helper must not finish its current step (Task.Displaced).
	}
	if d.BlocksOtherPart() {
		running.markNeeded() // The device waits only briefly for the task to stop (Task.Needed).
	}
}

// limitStoppedHelper bounds how long a helper may continue its current step after its part has been cancelled. The
// helper first gets one TakeoverWait. It gets another whenever Part.MayFinishStep finds that a takeover is queued, and
// that the helper is paused or has shown a sign of life (a pulse) during the last wait. Otherwise it is displaced.
func (w *Worker) limitStoppedHelper(p *part) {
	defer p.markDisplaced()
	select {
	case <-p.ctx.Done():
	case <-p.displaced: // The part has ended, or must stop at once.
	}
	for keepWaiting := true; keepWaiting; {
		pulsesBeforeWait := p.Pulses.Load()
		select {
		case <-time.After(workerstate.TakeoverWait):
		case <-p.displaced:
			return
		case <-w.ctx.Done():
			return
		}
		w.mu.Lock()
		keepWaiting = p.MayFinishStep(pulsesBeforeWait)
		w.mu.Unlock()
	}
}
