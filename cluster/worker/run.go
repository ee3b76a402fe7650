package worker

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
)

// announceNextTasks tells a device that runs a part of the one after it, so that the device need not wait
// in between.
func (w *Worker) announceNextTasks(d *workerstate.Device) {
	dev := w.cfg.Devices[d.Index]
	var announced *inputs
	for w.ctx.Err() == nil {
		var next *inputs
		w.mu.Lock()
		p, busy := w.parts[d.Next()], w.parts[d.Running()]
		starting := busy != nil && !busy.deviceStarted
		if p != nil && p.inputs.err == nil && !p.Alone {
			next = p.inputs
		}
		if busy != nil && d.OtherJobIsReady() {
			busy.markDisplaced()
		}
		if busy != nil && d.BlocksOtherPart() {
			busy.markNeeded()
		}
		if busy != nil && busy.inputs == announced {
			announced = nil // it was needed
		}
		changed := w.changed
		w.mu.Unlock()
		switch {
		case next == announced || starting:
		case next != nil:
			next.withTask(dev.Next)
			announced = next
		default: // it was taken back
			dev.Next(nil)
			announced = nil
		}
		select {
		case <-changed:
		case <-w.ctx.Done():
		}
	}
}

// limitStoppedHelper displaces a helper that has been stopped, as soon as its step is no longer worth waiting for.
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

// runPart runs a part, as a guest if the device's running part is to be paused.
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
			defer p.markDisplaced()
			w.goroutines.Go(func() { w.limitStoppedHelper(p) })
		}
		result, err = dev.Run(p.ctx, p.inputs.task, func(stage string) {
			if !p.deviceStarted { // written here only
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
