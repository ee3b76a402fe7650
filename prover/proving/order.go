package proving

import (
	"errors"
	"fmt"
	"io"
	"runtime/debug"

	"rpp-node/prover/capability"
	"rpp-node/prover/challenger"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/internal/crew"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Order is a job of a cluster that asks for a proof of a user's own circuit. The caller has
// checked the statement and the traces against the spec.
type Order struct {
	Key       *Custom
	Spec      *spec.Spec
	Statement *verifier.Statement
	Traces    definition.TraceFile
	Seed      *[mask.SeedBytes]byte // of the masks, if the circuit hides
	// OtherBytes is the memory that the process needs for the job beside CustomFootprint.
	OtherBytes int64
}

// errSpoiled is wrapped by the error of an attempt that has ended without a valid proof, although it
// could read its inputs. It does not say whether the job or a machine is to blame.
var errSpoiled = errors.New("no valid proof")

// Splittable reports whether helpers can share the proofs of a user's circuit. The messages between
// participants cannot carry masks, an extension of degree 8, or a quotient with more chunks than the blow-up.
func Splittable(s *system.System) bool {
	for i := range s.Circuit.Tables {
		if s.LogExtension(i) > s.LogCosets() {
			return false
		}
	}
	return !s.Ext.Wide() && !s.Hides()
}

// Make returns the proof, which it has verified as a voter will. It uses the accelerator of the options
// if a GPU supports the circuit and the memory limit allows it. On the CPU, it chooses frugal mode if only
// that fits the memory limit. It dismisses the helpers if the proof cannot be split. If the job itself
// rules a valid proof out, the error is an *InvalidWitness that contains no cell's value, and the
// accelerator is not blamed.
func (r *Order) Make(o Options) ([]byte, error) {
	r.chooseAccelerator(&o)
	if o.Seat == nil && len(o.Helpers) > 0 {
		o.Seat = new(Seat)
		defer o.Seat.Release()
	}
	attempt := r.alone
	if o.Seat != nil {
		attempt = r.shared
	}
	proof, spoiled := r.verified(attempt, o)
	if !errors.Is(spoiled, errSpoiled) {
		return proof, spoiled
	}
	if o.Seat != nil {
		o.Seat.vacate()
	}
	traces, err := r.read(&o)
	if err != nil {
		return nil, err
	}
	if err := r.Key.Diagnose(r.Statement, traces, nil); err != nil {
		return nil, &InvalidWitness{Broken: true, Err: err}
	}
	// Some circuits have no proof although every row is right. Proving is deterministic, so such a
	// job fails again, whereas a passing fault or a helper's false result does not.
	accelerated := o.Accelerator != nil
	o.Accelerator = nil
	switch _, err := r.verified(r.alone, o); {
	case errors.Is(err, errSpoiled):
		return nil, &InvalidWitness{Broken: true, Err: fmt.Errorf("every row satisfies the circuit, but two attempts gave %w", err)}
	case err != nil:
		return nil, err
	case accelerated && o.Seat == nil:
		return nil, blameAccelerator(spoiled)
	}
	return nil, fmt.Errorf("%w, on this machine or on a helper: %v", ErrFault, spoiled)
}

// chooseAccelerator removes the accelerator from the options if the job must be proved on the CPU.
func (r *Order) chooseAccelerator(o *Options) {
	if o.Accelerator != nil && (capability.GPU.Check(r.Key.Sys) != nil || CheckMemory(r.acceleratedFootprint(o).Peak, o.MemoryLimit) != nil) {
		o.Accelerator = nil
	}
}

func (r *Order) acceleratedFootprint(o *Options) stark.Footprint {
	f := AcceleratedFootprint(r.Key.Sys, r.Statement, o.Device.Workers())
	f.Peak += r.OtherBytes
	return f
}

// verified makes one attempt and verifies its proof.
func (r *Order) verified(attempt func(Options) ([]byte, error), o Options) (proof []byte, err error) {
	defer func() {
		if cause := recover(); cause == challenger.ErrUnsolvable {
			proof, err = nil, fmt.Errorf("%w: %v", errSpoiled, cause)
		} else if cause != nil {
			panic(cause)
		}
	}()
	if o.KeepMemory && o.MemoryLimit != 0 { // the attempt limits the heap, which must not slow other work down
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	}
	proof, err = attempt(o)
	switch {
	case err == nil:
		if err = verifier.VerifyBytesOn(o.Device.For, r.Key.Sys, r.Statement, proof, container.MaxRegisteredProofBytes); err == nil {
			return proof, nil
		}
	case !endsWithoutProof(err):
		return nil, err
	}
	return nil, fmt.Errorf("%w: %v", errSpoiled, err)
}

func (r *Order) seatFootprint(o *Options) stark.Footprint {
	f := CustomFootprint(r.Key.Sys, r.Statement, o.Device.Workers(), o.Frugal)
	f.Peak += r.OtherBytes
	return seated(f, r.Key.Key, r.Statement.LogHeights)
}

// read returns a new copy of the traces.
func (r *Order) read(o *Options) ([]matrix.Matrix, error) {
	traces, err := r.Traces.Read(r.Key.Sys, r.Statement.LogHeights, o.Device.For)
	if err != nil {
		return nil, &InvalidWitness{Err: err}
	}
	return traces, nil
}

// admitAlone chooses the mode of a proof without helpers, makes room for it, and returns the options of the prover.
func (r *Order) admitAlone(o *Options) (stark.Options, error) {
	var f stark.Footprint
	if o.Accelerator != nil {
		f, o.Frugal = r.acceleratedFootprint(o), false
	} else {
		f, o.Frugal = ChooseMode(r.Key.Sys, r.Statement, o.Device.Workers(), r.OtherBytes, o.MemoryLimit)
	}
	var file int64
	if r.Spec.Attached { // the traces file is a mapping, so the heap must leave room for it
		file = r.Traces.Size
	}
	if o.KeepMemory && !o.Frugal && KeptPeak(f) <= o.MemoryLimit {
		return o.admitted(admitPredicted(f, file, o.MemoryLimit)), nil
	}
	for stage := range f.Mapped {
		f.Mapped[stage] += file
	}
	return o.prover(f)
}

// alone proves as local mode does.
func (r *Order) alone(o Options) ([]byte, error) {
	how, err := r.admitAlone(&o)
	if err != nil {
		return nil, err
	}
	traces, err := r.read(&o)
	if err != nil {
		return nil, err
	}
	return r.Key.ProveWithSeed(r.Statement, traces, r.Seed, how)
}

// shared conducts the proof from the seat of the options.
func (r *Order) shared(o Options) ([]byte, error) {
	whole := o
	if err := o.cut(r.Key.Key); err != nil {
		return nil, err
	}
	helpers, s := o.invite(&crew.Invitation{Fingerprint: r.Spec.Fingerprint, Plan: o.Plan}), o.Seat
	f := r.seatFootprint(&o)
	if !Splittable(r.Key.Sys) || CheckMemory(f.Peak, o.MemoryLimit) != nil {
		helpers.Dismiss()
		s.vacate()
		return r.alone(whole)
	}
	defer helpers.Dismiss()
	how, err := o.prover(f)
	if err == nil {
		err = r.take(s, &o)
	}
	if err != nil {
		return nil, err
	}
	helpers.Conduct(&s.seat)
	how.Own, how.Runner = s.seat.Part, func(*shard.Job, *shard.Participant) shard.Runner { return helpers }
	return r.Key.prove(witnessOf(r.Statement, s.traces), how)
}

// take reads the traces into a seat, unless it has them for that plan.
func (r *Order) take(s *Seat, o *Options) error {
	if s.has(o.Plan) {
		return nil
	}
	s.Release()
	traces, err := r.read(o)
	if err != nil {
		return err
	}
	return s.fill(r.Key.Key, witnessOf(r.Statement, traces), o)
}

// Help is Seat.Help for an order. The other end of the stream runs Make.
func (r *Order) Help(s *Seat, stream io.ReadWriteCloser, o Options) error {
	r.chooseAccelerator(&o)
	if err := o.cut(r.Key.Key); err != nil {
		return err
	}
	link, err := s.join(stream, r.Spec, o.Plan)
	if err != nil {
		return err
	}
	if !Splittable(r.Key.Sys) {
		return crew.Decline(link)
	}
	keep, err := o.admitFootprint(r.seatFootprint(&o))
	if err == nil {
		err = r.take(s, &o)
	}
	if err != nil {
		return err
	}
	keep(stark.StageFold) // the one that leaves the heap least
	return s.seat.Serve(link, o.Clock)
}
