package worker

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
)

// A part is a device's work on one job. The leader's grant describes the part, but the device also needs its inputs:
// the witness, the proving key, any preprocessed values of the circuit and, in a split proof, links to the other
// participants. This file gathers them into a Task while the device still proves earlier parts.
//
// The witness has one of four sources. It is downloaded from the cluster, or made of the proofs of child jobs, or sent
// by the submitting program (see attached.go), or still held by the device from an earlier part of the job.

// fetchInputs gathers a part's inputs, stores them in p.inputs, and marks the part as fetched, unless it has been
// removed meanwhile. It runs on its own goroutine. The first error is stored with the inputs, and runPart reports it.
func (w *Worker) fetchInputs(p *part, g *internalv1.Grant, awaitLinks awaitLinksFunc) {
	in := &inputs{}
	deviceHasWitness := w.adoptKeptWitness(p)
	in.task = w.newTaskWithoutInputs(p, g)

	// Every helper needs the coordinator's quotient. To spare the coordinator's network link, the workers normally relay
	// it to each other if the group is large, or if helpers may still join (see pipeline_quotient.go). A helper's download
	// waits in the background until the quotient exists. The preprocessed values are fetched in the background too.
	relay := w.startQuotientRelay(p, in.task.QuotientBytes)
	awaitValues := w.fetchValues(p, g)

	var err error
	if jobspec.KindOf(p.Spec).Witness == jobspec.FromChildren {
		in.task.Witness, err = w.fetchChildProofs(p, g)
	} else if p.Attached == nil && !deviceHasWitness {
		err = w.fetchStoredWitness(p, g, in)
	}
	if err == nil {
		err = w.fetchKey(p, g, in.task)
	}
	if err == nil && p.Attached != nil { // The submitting program sends this witness (see attached.go).
		finishPreparation := w.prepareDevice(p, *in.task, awaitValues)
		err = w.awaitWitness(p)
		finishPreparation()
	}
	if err == nil {
		err = awaitValues(in.task)
	}
	// The next two calls are made even after an error. The first error is the one that is reported.
	w.attachWitness(p, in.task)
	links, linkErr := awaitLinks()
	err = cmp.Or(err, linkErr)
	if err == nil {
		w.assignRole(p, in.task, links, relay)
	}
	in.err = err
	w.update(func() {
		// If the part was removed meanwhile, removePart could not wipe these inputs.
		if p.ctx.Err() != nil {
			in.wipe()
			return
		}
		p.inputs = in
		w.state.FetchDone(p.Part)
	})
}

// newTaskWithoutInputs returns a task that has the part's settings, and the callbacks that record its progress. The
// part's TimeLimit limits the time without progress, so it becomes the task's StallLimit.
func (w *Worker) newTaskWithoutInputs(p *part, g *internalv1.Grant) *Task {
	t := &Task{Spec: p.Spec, TimeLimit: w.timeLimit(p), StallLimit: p.TimeLimit, Alone: p.Alone, Exclusive: p.Exclusive()}
	t.PeakBytes, t.Needed = p.PeakBytes(), p.needed
	t.KeyKind = p.KeyKind()
	t.Advance = func(done, begun uint32) { p.SetProgress(done, begun, w.cfg.Now()) }
	t.KeyProgress = func(done, begun uint32) { p.SetKeyProgress(done, begun, w.cfg.Now()) }
	t.Steps = func(m *internalv1.PartSteps) { p.AddSteps(m, w.cfg.Now()) }
	t.QuotientBytes = boundedOffset(g.QuotientBytes)
	return t
}

// assignRole gives a task its role and its links in the group of a split proof, or the role device.Whole if the device
// proves alone. relay is the extra link that carries the quotient, or nil.
func (w *Worker) assignRole(p *part, t *Task, links []Link, relay Link) {
	t.Role, t.Links = roleOf(p.Group, links)
	t.Cut = CutOf(p.Group) // how the proof is divided into shards
	if relay != nil && t.Role != device.Whole {
		t.Links = append(t.Links, relay)
		t.Cut.Relayed = true
	}
	t.Joins = p.joins         // delivers the helpers that join a coordinator's running proof
	t.Displaced = p.displaced // closed when a cancelled helper may no longer finish its step
	if p.Group != nil {
		t.Progress = func(m device.Progress) { w.recordProgress(p, m) }
	}
}

// attachWitness points a task to the part's complete witness, if that is in a memory file or already in the device. The
// part remains the owner.
func (w *Worker) attachWitness(p *part, t *Task) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch witness := p.witness; {
	case !witness.complete: // There is nothing to point to.
	case witness.owned != nil: // The device has the witness.
		t.KeptWitness = witness.owned
	default: // The witness is in a memory file, which the device may take over (see handover.go).
		t.WitnessFile, t.WitnessPadding = witness.spool.file.File, witness.spool.file.padding
		p.UnpredictedBytes = t.WitnessPadding
		if len(p.Group.GetSeats()) > 1 { // A participant's prediction assumes that its device takes the file over.
			p.UnpredictedBytes += witness.size
		}
		t.HandOverWitness = func(owned OwnedWitness) { w.handOverWitness(p, owned) }
		t.KeepsState = func(state KeptState) { w.recordKeptState(p, state) }
	}
}

// fetchWitness takes a part's witness from the grant, or downloads it if the grant does not include it. It checks the
// size and the digest.
func (w *Worker) fetchWitness(p *part, g *internalv1.Grant) ([]byte, error) {
	b := g.Witness
	g.Witness = nil // The caller becomes the only holder of the witness.
	if len(b) == 0 {
		err := w.downloadWithRetry(p, g, func(ctx context.Context, current *internalv1.Grant) (err error) {
			b, err = w.cfg.Witnesses.Fetch(ctx, current)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("witness: %w", err)
		}
	}
	if len(b) > circuit.MaxWitnessBytes {
		clear(b)
		return nil, fault.New(fault.CodeTooBig, "witness: has %d bytes, but the limit is %d", len(b), circuit.MaxWitnessBytes)
	}
	if d := blake3.Sum256(b); d != p.Spec.Witness {
		clear(b)
		return nil, fault.New(fault.CodeCorrupt, "witness: the received data has digest %x, but expected %x", d, p.Spec.Witness)
	}
	return b, nil
}

// fetchChildProofs returns the witness of a node in a tree of recursive proofs (an aggregate). That witness consists of
// the proofs of the node's children, which are checked against their digests.
func (w *Worker) fetchChildProofs(p *part, g *internalv1.Grant) (witness []byte, err error) {
	for i, digest := range g.ChildProofs {
		var file []byte
		err := w.downloadWithRetry(p, g, func(ctx context.Context, current *internalv1.Grant) (err error) {
			file, err = w.cfg.Children.Proof(ctx, current, digest)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("child %d: %w", i+1, err)
		}
		if len(file) > container.MaxBytes {
			return nil, fault.New(fault.CodeTooBig, "child %d: the proof has %d bytes, but the limit is %d", i+1, len(file), container.MaxBytes)
		}
		if d := blake3.Sum256(file); !bytes.Equal(d[:], digest) {
			return nil, fault.New(fault.CodeCorrupt, "child %d: the received proof has digest %x, but expected %x", i+1, d, digest)
		}
		witness = device.AppendChild(witness, file)
	}
	return witness, nil
}

// fetchKey gives the task of a part its proving key, or its registered circuit.
func (w *Worker) fetchKey(p *part, g *internalv1.Grant, t *Task) (err error) {
	switch jobspec.KindOf(p.Spec).Key {
	case jobspec.CompiledKey, jobspec.NoKey: // The device compiles the key itself, or needs no key.
		return nil
	case jobspec.RegisteredKey:
		err = w.downloadWithRetry(p, g, func(ctx context.Context, current *internalv1.Grant) (err error) {
			t.Key, t.Values, err = w.cfg.Circuits.Leased(ctx, current)
			return err
		})
		if err != nil {
			return fmt.Errorf("circuit: %w", err)
		}
		copy(t.ValuesDigest[:], g.CircuitValuesDigest)
		return nil
	}
	t.Key, err = w.cfg.Keys.Proving(p.ctx, p.Spec.Fingerprint)
	if err != nil {
		return fmt.Errorf("key: %w", err)
	}
	if len(t.Key) > device.MaxKeyBytes {
		return fault.New(fault.CodeTooBig, "key: has %d bytes, but the limit is %d", len(t.Key), device.MaxKeyBytes)
	}
	return nil
}

// timeLimit returns the shorter of the leader's and the worker's limit on the total time of a part. 0 means no limit.
func (w *Worker) timeLimit(p *part) time.Duration {
	var own, forCircuits time.Duration
	if w.cfg.TimeLimits != nil {
		own, forCircuits = w.cfg.TimeLimits()
	}
	if jobspec.KindOf(p.Spec).Untrusted { // Circuits that tenants supply have a separate limit.
		own = forCircuits
	}
	granted := cmp.Or(p.TotalTimeLimit, p.TimeLimit)
	switch {
	case granted == 0:
		return own
	case own == 0:
		return granted
	}
	return min(granted, own)
}
