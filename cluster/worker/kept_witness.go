package worker

import (
	"context"

	"rpp-node/cluster/internal/workerstate"
)

// A witness can be gigabytes long, so it should not be sent to a worker twice. That could happen in a split proof, which
// a coordinator makes with helpers on other devices. If the coordinator is lost, each helper's part (its work under one
// lease) ends, and the leader grants new parts that continue the proof. This is called a takeover. The new parts need
// the same witness, so the worker keeps it between the two parts, at most one for each device:
//
//	event                                                  the witness is                       by
//	a helper's part fails or is stopped                    normally kept                        releaseWitness
//	the device gets a part of a split proof of that job    normally passed to the new part      adoptKeptWitness
//	the device gets any other part                         freed                                adoptKeptWitness
//	the leader says that the job has ended                 freed                                handleJobEnded
//	keptWitnessTimeout passes, or the worker stops         freed                                keepWitnessForTakeover

// keptWitnessTimeout is how long a witness is kept for a takeover.
const keptWitnessTimeout = workerstate.TakeoverWait

// keptWitness is the witness of a helper whose part has failed or was stopped.
type keptWitness struct {
	job   [32]byte
	fence workerstate.Fence // the lease ID of that part
	heldWitness
}

// heldWitness refers to the memory that has a witness. That is either a spool, which is a buffer of the worker, or
// memory that the device's process has taken over (owned). The zero value holds nothing. A witness in the Go heap has
// no heldWitness, so it is never kept.
type heldWitness struct {
	spool *spool
	owned OwnedWitness
	size  int64
	// reader, if set, is the device's state, which reads the spool's file.
	reader KeptState
}

// usable reports whether a new part can be proved from the witness of an earlier part.
func (h heldWitness) usable() bool { return h.spool != nil || (h.owned != nil && h.owned.Kept()) }

func (h heldWitness) release() {
	h.spool.Close()
	if h.owned != nil {
		h.owned.Release()
	}
	if h.reader != nil {
		h.reader.Release()
	}
}

// releaseWitness frees the witness of a part that has ended, or keeps it if a takeover may follow. The caller must hold
// w.mu.
func (w *Worker) releaseWitness(p *part, failed bool) {
	held, complete := p.witness.heldWitness, p.witness.complete
	p.witness.heldWitness, p.witness.complete = heldWitness{}, false
	if p.deviceState != nil {
		held.reader = p.deviceState
	}
	if !complete {
		held.spool = nil // The goroutine that receives the witness closes it.
		held.release()
		return
	}
	takeoverMayFollow := failed && p.IsHelper() && !p.jobEnded
	switch {
	case takeoverMayFollow && held.usable():
		w.keepWitnessForTakeover(p, held)
	case !failed && held.owned == nil: // The device has answered, so it no longer reads the file.
		w.recycleWitness(p, held.spool)
	default:
		held.release()
	}
}

// keepWitnessForTakeover makes held the kept witness of p's device, and frees the previous one. Unless it is adopted
// first, it is freed after keptWitnessTimeout or when the worker stops. The caller must hold w.mu.
func (w *Worker) keepWitnessForTakeover(p *part, held heldWitness) {
	kept := keptWitness{job: p.Job, fence: p.Fence(), heldWitness: held}
	w.takeKeptWitness(p.Device).release()
	w.keptWitnesses[p.Device] = kept
	drop := func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		// The witness may have been adopted, freed or replaced in the meantime.
		if w.keptWitnesses[p.Device] == kept {
			w.takeKeptWitness(p.Device).release()
		}
	}
	ctx, cancel := context.WithTimeout(w.ctx, keptWitnessTimeout)
	context.AfterFunc(ctx, func() {
		cancel()
		drop()
	})
}

// handleJobEnded makes sure that the witness of the part with fence f is not kept, whether or not that part has already
// ended. The caller must hold w.mu.
func (w *Worker) handleJobEnded(f workerstate.Fence) {
	for _, p := range w.parts {
		if p.Fence() == f {
			p.jobEnded = true
			p.markDisplaced() // The device need not keep the helper's results for a takeover either.
		}
	}
	for d, kept := range w.keptWitnesses {
		if kept.fence == f {
			w.takeKeptWitness(d).release()
		}
	}
}

// takeKeptWitness removes the witness that is kept for a device, and returns it or the zero value. The caller must hold
// w.mu.
func (w *Worker) takeKeptWitness(d *workerstate.Device) keptWitness {
	defer delete(w.keptWitnesses, d)
	return w.keptWitnesses[d]
}

// adoptKeptWitness gives a new part the witness that its device has kept for the same job, and reports whether it did.
// fetchInputs calls it first, to learn whether the witness must be transferred. A kept witness that the part cannot use
// is freed, because the part needs the memory. The caller must not hold w.mu.
//
// The cluster does not store the witness of an attached job. The submitting program sends it to the worker, and that
// transfer is called a feed. Adoption counts as the part's feed, so it is allowed only if a feed could begin now.
func (w *Worker) adoptKeptWitness(p *part) (adopted bool) {
	if p.Group.GetResumes() { // This part is a takeover.
		w.awaitRevokedPart(p)
	}
	w.update(func() {
		p.witness.adoptionDecided = true
		kept := w.takeKeptWitness(p.Device)
		hasJobWitness := kept.job == p.Job && kept.usable()
		isSplit := p.Group != nil
		if hasJobWitness && isSplit && p.ctx.Err() == nil {
			adopted = p.Attached == nil || w.state.AwaitsFeed(p.Part)
		}
		if !adopted {
			kept.release()
			// The worker may already have told the leader that this new coordinator has its witness, counting on the kept
			// one. Nobody will then send the witness again, so the part must fail.
			if p.NeedsKeptWitness() {
				w.failFeed(p, workerstate.ErrWitnessLost)
			}
			return
		}
		p.witness.heldWitness, p.witness.complete = kept.heldWitness, true
		if p.Attached != nil {
			w.state.FeedDone(p.Part)
		}
	})
	return adopted
}

// awaitRevokedPart waits until the device has left a revoked part of the same job. The grant for a takeover can arrive
// right after that revocation, and the witness is kept only when the revoked part has ended.
func (w *Worker) awaitRevokedPart(p *part) {
	w.await(p.ctx, func() bool {
		for _, earlier := range w.parts {
			isPredecessor := earlier != p && earlier.Device == p.Device && earlier.Job == p.Job
			if isPredecessor && earlier.ctx.Err() != nil {
				return false // It has been revoked, but has not ended yet.
			}
		}
		return true
	})
}
