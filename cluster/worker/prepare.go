package worker

import "context"

// The participants of a new split proof have nothing to do until the witness has reached them. This file lets an idle
// device begin with the bytes that have arrived (see Preparer). The device learns of the last byte only when the worker
// has checked the digest, and it gets its task only after that. A damaged transfer therefore wastes the preparation, but
// cannot affect a result.

// announcedBytesMin is how much of a witness must have arrived before the device is told again.
const announcedBytesMin = 2 << 20

// prepareDevice passes an attached part's witness to its device while it arrives, if the part belongs to a new group. It
// does so in the background, once complete has added the preprocessed values to a copy of the task. The returned function must be called when the
// transfer has ended, and returns when the device has been told.
func (w *Worker) prepareDevice(p *part, task Task, complete func(*Task) error) (finish func()) {
	dev, canPrepare := w.cfg.Devices[p.Device.Index].(Preparer)
	isNewGroup := len(p.Group.GetSeats()) > 1 && p.Group.LogShards > 0 && !p.Group.Resumes && !p.Group.Joins
	if !canPrepare || !isNewGroup {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.ctx)
	done := make(chan struct{})
	completed := make(chan error, 1)
	w.goroutines.Go(func() { completed <- complete(&task) })
	w.goroutines.Go(func() {
		defer close(done)
		select {
		case err := <-completed:
			if err != nil {
				return
			}
		case <-ctx.Done():
			return
		}
		s := w.awaitHeldWitness(ctx, p).spool
		if s == nil || ctx.Err() != nil {
			return
		}
		task.WitnessFile, task.WitnessPadding = s.file.File, s.file.padding
		task.Cut = CutOf(p.Group)
		task.Cut.Shares = sharesOf(p.Group.Seats)
		if preparation := dev.Prepare(&task, uint8(p.Group.Seat)); preparation != nil {
			w.followWitness(p, s, preparation)
		}
	})
	return func() {
		cancel()
		<-done
	}
}

// followWitness announces the bytes of a spool until it is complete or closed.
func (w *Worker) followWitness(p *part, s *spool, preparation Preparation) {
	for announced := int64(0); ; {
		size, changed, err := s.status()
		// Pieces in panel order may replace bytes that the device has read, and the digest does not cover those.
		if s.isClosed() || s.scatteredBytes() > 0 {
			preparation.Release()
			return
		}
		if isChecked := err != nil; isChecked {
			preparation.Arrived(size)
			w.recordKeptState(p, preparation)
			return
		}
		if unchecked := min(size, s.file.size-1); unchecked-announced >= announcedBytesMin {
			preparation.Arrived(unchecked)
			announced = unchecked
		}
		<-changed
	}
}

// recordKeptState makes sure that a device's state is released with the part's witness, which it reads.
func (w *Worker) recordKeptState(p *part, state KeptState) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.parts[p.Part] != p { // The part has been removed, and its witness released.
		state.Release()
		return
	}
	p.deviceState = state
}
