package driver

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/shard/divided"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

var maxProofBytes = [...]int{BuiltIn: codec.MaxProofBytes, Local: definition.MaxProofBytes, Tenant: container.MaxRegisteredProofBytes}

// indicatesInvalidProof reports whether an error of the prove function may come from a false witness or a false result.
func indicatesInvalidProof(err error) bool {
	return errors.Is(err, stark.ErrContradiction) || errors.Is(err, stark.ErrResult) ||
		errors.Is(err, system.ErrZeta) || errors.Is(err, challenger.ErrUnsolvable) || errors.Is(err, divided.ErrCommitment)
}

// blame finds out why the first attempt, in mode m, is spoiled. It returns a proof only if the policy is
// Local and the CPU makes the same bytes.
func (j *Job) blame(m Mode, first outcome, o stark.Options) ([]byte, error) {
	if m.Split && o.Stop != nil { // A caller that stops a split also ends its links, which may have spoiled the attempt.
		if err := o.Stop(); err != nil {
			return nil, err
		}
	}
	if m.Split {
		j.Traces.Reclaim()
		j.Group.State.freeBuffers()
	}
	if cache := KeyCache(j.Key); cache != nil {
		j.Traces.Reclaim()
		cache.Shrink() // The fault may lie in rows that an earlier proof has made.
	}
	if errors.Is(first.proofErr, divided.ErrCommitment) {
		return nil, j.blameKey(m, o)
	}
	satisfied, err := j.diagnose(first.proofErr)
	if err != nil {
		return nil, err
	}
	if first.resultsDiffer || m.Split && !j.fitsAlone() {
		return nil, faultError(first.proofErr, m, satisfied)
	}
	m.Split = m.Split && !first.coordinatorOnly
	if j.Policy == Local { // the user has seen the stages once
		o.Begin = nil
	}
	last, gpuAlone := first, m.GPU && !m.Split
	if gpuAlone || j.Policy == Tenant {
		last, err = j.attempt(j.chooseMode(Mode{Frugal: o.Frugal}), o, j.Policy != Local)
		if err == nil && !satisfied {
			satisfied, err = j.diagnose(last.proofErr)
		}
		if err != nil {
			return nil, err
		}
	}
	switch failed := last.proofErr != nil; {
	case failed && j.Policy == Tenant:
		return nil, fmt.Errorf("%w: %v", ErrUnprovable, last.proofErr)
	case failed && j.Policy == Local && !m.Split:
		return nil, last.proofErr
	case failed || !gpuAlone:
		return nil, faultError(cmp.Or(last.proofErr, first.proofErr), m, satisfied)
	case j.Policy == Local && bytes.Equal(last.proof, first.proof):
		return last.proof, nil
	}
	return nil, BlameGPU(first.proofErr)
}

// blameKey finds out whether the values of a divided key are wrong, or a participant has hashed them wrongly.
func (j *Job) blameKey(m Mode, o stark.Options) error {
	if j.Policy == Local && !m.Split || !slices.Equal(CommitKey(j.Key, o.Device), j.Key.Sys.PrepCap) {
		return divided.ErrCommitment
	}
	return faultError(errors.New("a Merkle subtree of the preprocessed columns is wrong"), m, false)
}

// fitsAlone reports whether this process could repeat the proof without its group.
func (j *Job) fitsAlone() bool {
	return j.Dimensions == nil || Fits(j.Dimensions.Plans(Mode{}).Smallest().Footprint.Peak, j.MemoryLimit)
}

// diagnose checks the rows if they may explain a failure. It reports whether it has found them all valid.
func (j *Job) diagnose(proofErr error) (satisfied bool, err error) {
	if j.Diagnose == nil || j.Policy != Tenant && !errors.Is(proofErr, stark.ErrContradiction) {
		return false, nil
	}
	err = j.Diagnose()
	if errors.Is(err, ErrTracesConsumed) {
		return false, nil
	}
	return err == nil, err
}

// faultError returns the ErrFault for a proof in mode m.
func faultError(proofErr error, m Mode, satisfied bool) error {
	if satisfied {
		proofErr = fmt.Errorf("the witness satisfies the circuit, but %w", proofErr)
	}
	if m.Split {
		return fmt.Errorf("%w, on this machine or on a helper: %w", ErrFault, proofErr)
	}
	return fmt.Errorf("%w: %w", ErrFault, proofErr)
}
