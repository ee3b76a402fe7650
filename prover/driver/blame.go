package driver

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// Policy says how far a circuit is trusted. Under every policy, a contradiction is first blamed on the witness if
// Job.Diagnose finds a reason. A failure is then blamed on a GPU without helpers (shard.ErrWrong) if the CPU does better.
type Policy uint8

const (
	// BuiltIn is for the families and a cluster's aggregates. Every valid witness has a proof, so any
	// other failure is an ErrFault.
	BuiltIn Policy = iota
	// Local is for a user's circuit or aggregate on the user's machine. The CPU's proof or error is final, because our
	// verifier refuses some proofs that Plonky3 accepts, such as those of tables below the Merkle cap.
	Local
	// Tenant is for a user's circuit in a cluster, which may have no proof although every row is right. The
	// voters would blame the device for that, so every proof is verified and every failure is diagnosed and repeated.
	// Proving is deterministic: a second failure is ErrUnprovable, and a success shows an ErrFault. A split proof
	// is an ErrFault at once if its participants differ, or if it does not fit one process.
	Tenant
)

var maxProofBytes = [...]int{BuiltIn: codec.MaxProofBytes, Local: definition.MaxProofBytes, Tenant: container.MaxRegisteredProofBytes}

var (
	// ErrFault says that a proof of a valid witness went wrong.
	ErrFault = errors.New("proving: hardware fault or software bug")
	// ErrUnprovable says that a tenant's circuit rules a valid proof out.
	ErrUnprovable = errors.New("every row satisfies the circuit, but two attempts gave no valid proof")
)

// spoils reports whether an error of the prove function may come from a false witness or a false result.
func spoils(err error) bool {
	return errors.Is(err, stark.ErrContradiction) || errors.Is(err, stark.ErrResult) ||
		errors.Is(err, system.ErrZeta) || errors.Is(err, challenger.ErrUnsolvable)
}

// blame finds out why the first attempt, in mode m, is spoiled. It returns a proof only if the policy is
// Local and the CPU makes the same bytes.
func (j *Job) blame(m Mode, first outcome, o stark.Options) ([]byte, error) {
	if m.Split {
		j.Group.Seat.vacate()
	}
	satisfied, err := j.diagnose(first.spoiled)
	if err != nil {
		return nil, err
	}
	if first.differ || m.Split && !j.fitsAlone() {
		return nil, fault(first.spoiled, m, satisfied)
	}
	if j.Policy == Local { // the user has seen the stages once
		o.Begin = nil
	}
	last, gpuAlone := first, m.GPU && !m.Split
	if gpuAlone || j.Policy == Tenant {
		last, err = j.attempt(j.choose(Mode{Frugal: o.Frugal}), o, j.Policy != Local)
		if err == nil && !satisfied {
			satisfied, err = j.diagnose(last.spoiled)
		}
		if err != nil {
			return nil, err
		}
	}
	switch failed := last.spoiled != nil; {
	case failed && j.Policy == Tenant:
		return nil, fmt.Errorf("%w: %v", ErrUnprovable, last.spoiled)
	case failed && j.Policy == Local && !m.Split:
		return nil, last.spoiled
	case failed || !gpuAlone:
		return nil, fault(cmp.Or(last.spoiled, first.spoiled), m, satisfied)
	case j.Policy == Local && bytes.Equal(last.proof, first.proof):
		return last.proof, nil
	}
	return nil, BlameGPU(first.spoiled)
}

// fitsAlone reports whether this process could repeat the proof without its group.
func (j *Job) fitsAlone() bool {
	return j.Shape == nil || Fits(j.Shape.Choose(Mode{}, j.MemoryLimit).Footprint.Peak, j.MemoryLimit)
}

// diagnose checks the rows if they may explain a failure. It reports whether it has found them all valid.
func (j *Job) diagnose(spoiled error) (satisfied bool, err error) {
	if j.Diagnose == nil || j.Policy != Tenant && !errors.Is(spoiled, stark.ErrContradiction) {
		return false, nil
	}
	err = j.Diagnose()
	return err == nil, err
}

// fault returns the ErrFault for a proof in mode m.
func fault(spoiled error, m Mode, satisfied bool) error {
	if satisfied {
		spoiled = fmt.Errorf("the witness satisfies the circuit, but %w", spoiled)
	}
	if m.Split {
		return fmt.Errorf("%w, on this machine or on a helper: %w", ErrFault, spoiled)
	}
	return fmt.Errorf("%w: %w", ErrFault, spoiled)
}

// BlameGPU returns the error for a proof that a GPU has spoiled.
func BlameGPU(spoiled error) error {
	return fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, spoiled)
}
