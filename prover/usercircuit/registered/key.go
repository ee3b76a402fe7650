package registered

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// Key proves the jobs of one registered circuit.
type Key struct {
	key         *engine.Key
	fingerprint [32]byte
	bytes       int64 // with the programs, but without the cosets of a divided key
}

// Load makes the key of a circuit from the body of its definition and its preprocessed values. It
// recomputes their commitment. A circuit that has no key fails every job, so each error is a
// *engine.InvalidWitness. The caller calls Release after the last proof.
//
// The kind is that of a plan, or 0 for engine.DefaultClusterKey. A divided key reads the values where they lie until it is
// released, and its first proof checks the commitment.
//
// Before it extends the preprocessed columns, Load calls checkMemory with the most memory that the process
// needs for loading. An error from checkMemory is returned as it is. progress, unless it is nil, is called as by
// engine.WithKeyProgress.
func Load(body []byte, values engine.KeyValues, kind engine.KeyKind, dev device.Device, checkMemory func(bytes int64) error,
	progress func(done, begun float64),
) (*Key, error) {
	s, err := Open(body)
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	kind = engine.PlanKey(s, cmp.Or(kind, engine.DefaultClusterKey(s))).Kind()
	size := loadingOf(s, len(body))
	need := size.bytes(dev.Workers(), kind)
	if kind.ReadsInPlace() && !engine.CanBorrow(values.Bytes) {
		need += int64(len(values.Bytes))
	}
	if err := checkMemory(need); err != nil {
		return nil, err
	}
	if progress != nil && values.Stream != nil {
		stream := &followedStream{from: values.Stream, size: definition.ValuesBytes(s), progress: progress}
		values.Stream, progress = stream, stream.laterProgress
	}
	err = loadValues(s, values, kind, dev)
	if _, refused := errors.AsType[*memory.ExhaustedError](err); refused { // Another device may have the memory.
		return nil, err
	}
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	if progress != nil && !kind.ReadsInPlace() {
		dev = engine.WithKeyProgress(s, dev, progress)
	}
	c, err := engine.BuildKey(s, kind, dev)
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	c.Programs.Compile()
	return &Key{c, blake3.Sum256(body), size.heldBytes(dev.Workers(), kind)}, nil
}

// streamShare is the part of a key's progress that the arrival of its values stands for.
const streamShare = 0.5

// followedStream reports the values that have arrived as progress, because only a growing share extends a time limit.
type followedStream struct {
	from          io.Reader
	arrived, size int64
	progress      func(done, begun float64)
}

func (f *followedStream) Read(b []byte) (int, error) {
	n, err := f.from.Read(b)
	if n > 0 {
		f.arrived += int64(n)
		done := streamShare * float64(f.arrived) / float64(f.size)
		f.progress(done, done)
	}
	return n, err
}

// laterProgress reports the work on the key that follows the stream.
func (f *followedStream) laterProgress(done, begun float64) {
	f.progress(streamShare+(1-streamShare)*done, streamShare+(1-streamShare)*begun)
}

// loadValues gives a system its values.
func loadValues(s *system.System, values engine.KeyValues, kind engine.KeyKind, dev device.Device) error {
	switch {
	case values.Stream != nil:
		return definition.ReadValues(values.Stream, definition.ValuesBytes(s), s)
	case kind.ReadsInPlace():
		return engine.BorrowValues(values.Bytes, s, dev.For)
	}
	return definition.ReadValues(bytes.NewReader(values.Bytes), int64(len(values.Bytes)), s)
}

// Fingerprint names the key's circuit.
func (k *Key) Fingerprint() [32]byte { return k.fingerprint }

// Bytes is about the memory that the key holds now.
func (k *Key) Bytes() int64 {
	n := k.bytes
	if cache := engine.KeyCache(k.key.Key); cache != nil {
		n += cache.Bytes()
	}
	return n
}

// Shrink frees the cosets that a divided key has kept from its latest proof.
func (k *Key) Shrink() { k.key.Shrink() }

// Hides reports whether the circuit's proofs hide their traces.
func (k *Key) Hides() bool { return k.key.Sys.Hides() }

// Release gives back what the key holds outside the Go heap.
func (k *Key) Release() { k.key.Release() }

// PeakBytes is the most memory that a job takes on a device with that many workers.
// It is 0 if the witness cannot be read.
func (k *Key) PeakBytes(witness []byte, workers int) int64 {
	s := k.key.Sys
	in, err := readWitness(s, witness)
	if err != nil {
		return 0
	}
	normal, _ := peakBytes(s, &in.outline, workers, k.key.Kind())
	return normal
}

// Make proves a job. See engine.Job.Prove for the options and the errors.
// The result has no soundness report, because the job's bits are known from Prepare. The witness may be a
// read-only mapping: each table goes from there straight into the buffer in which the prover extends it.
func (k *Key) Make(sp *spec.Spec, witness Witness, o engine.Options) (*engine.Made, error) {
	job, in, err := k.job(sp, witness, o)
	if err != nil {
		return nil, err
	}
	if err := in.checkSeed(); err != nil {
		return nil, err
	}
	proof, err := job.Prove(o)
	if err != nil {
		return nil, err
	}
	return &engine.Made{Cells: engine.Cells(k.key.Sys, sp.LogHeights), File: &container.File{
		Family: sp.Family, Variant: sp.Variant, Profile: sp.Profile, Hash: sp.Hash, Field: sp.Field, Fingerprint: sp.Fingerprint,
		Statement: bytes.Clone(in.statementFile), Proof: proof, // the caller overwrites the witness
	}}, nil
}

// Help takes part in a split proof, in the group of the options. The witness must stay as it is until the state is released.
func (k *Key) Help(stream io.ReadWriteCloser, sp *spec.Spec, witness Witness, o engine.Options) error {
	job, in, err := k.job(sp, witness, o)
	if err != nil {
		return err
	}
	if err := in.checkSeed(); err != nil {
		return err
	}
	return job.Help(stream, o)
}

// LoadArriving begins the work of a split's participant while its witness arrives (see engine.Job.Prepare). AwaitOutline must
// have succeeded.
func (k *Key) LoadArriving(sp *spec.Spec, witness []byte, rank int, a engine.Arrival, o engine.Options) error {
	job, in, err := k.job(sp, Witness{Bytes: witness, Checked: true}, o)
	if err != nil {
		return err
	}
	return job.Prepare(o, rank, a, int64(tracesOffset(len(in.statementFile))), int64(len(witness)))
}

// checkDigest refuses a witness that the spec does not name.
func checkDigest(sp *spec.Spec, witness []byte) error {
	if d := blake3.Sum256(witness); d != sp.Witness {
		return fmt.Errorf("%w: %x, want %x", engine.ErrDigest, d, sp.Witness)
	}
	return nil
}

// job checks a spec against the key, and a witness against the spec.
func (k *Key) job(sp *spec.Spec, w Witness, o engine.Options) (*engine.Job, *inputs, error) {
	witness := w.Bytes
	if w.Handover != nil {
		witness = w.Handover.Bytes()
	} else if !w.Checked {
		if err := checkDigest(sp, witness); err != nil {
			return nil, nil, err
		}
	}
	s := k.key.Sys
	if err := checkSpec(s, k.fingerprint, sp); err != nil {
		return nil, nil, err
	}
	in, err := readWitness(s, witness)
	if err != nil {
		return nil, nil, &engine.InvalidWitness{Err: err}
	}
	if blake3.Sum256(in.statementFile) != sp.Statement || !slices.Equal(in.statement.LogHeights, sp.LogHeights) {
		return nil, nil, &engine.InvalidWitness{Err: errors.New("the statement in the witness differs from the one in the spec")}
	}
	if err := checkBlindingWidth(s); err != nil {
		return nil, nil, &engine.InvalidWitness{Err: err}
	}
	job := &engine.Job{
		Key: k.key, Policy: engine.Tenant, Statement: in.statement, Seed: in.seed,
		OtherBytes: overheadOf(s, &in.outline).bytes(o.CPU().Workers()) + engine.DeviceValuesBytes(s, k.key.Kind()),
		Invitation: split.Invitation{Fingerprint: sp.Fingerprint, ChainID: sp.ChainID},
	}
	file := engine.FileTraces{Source: in.traces, Sys: s, LogHeights: sp.LogHeights, Each: o.CPU().For, Mapped: sp.Attached, Bytes: in.file}
	if w.Handover != nil {
		job.Traces = engine.HandoverTraces{FileTraces: file, Witness: w.Handover, Digest: sp.Witness}
	} else {
		job.Traces = file.SharedWith(o.Group)
		job.OtherBytes += in.witnessBytes
	}
	return job, in, nil
}
