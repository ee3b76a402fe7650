package engine

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// When an attempt gives no valid proof, the cause may be the witness, the circuit, a GPU, this machine, or a helper
// (another process that shares a split proof). The caller needs to know which, because another device can make up for
// faulty hardware, but not for a wrong witness. blame tells the causes apart with up to two experiments:
//
//  1. It checks the witness row by row (diagnose). A violated constraint settles the matter.
//  2. It repeats the proof on this CPU alone, and compares the outcomes (verdict).
//
// What the outcomes mean depends on whose circuit it is, which the job's Policy says:
//
//	BuiltIn  our own circuit              every valid witness has a proof
//	Local    a user's, on their machine   the CPU's proof or error is final
//	Tenant   a user's, in a cluster       there may be no proof, even if every row is valid

// maxProofBytes is the size of the largest proof that the verifier accepts, by Policy.
var maxProofBytes = [...]int{BuiltIn: codec.MaxProofBytes, Local: definition.MaxProofBytes, Tenant: container.MaxRegisteredProofBytes}

// indicatesInvalidProof reports whether an error of the prove function may come from an invalid witness or a wrong
// computation. Other errors, such as a cancellation, end the job without blame.
func indicatesInvalidProof(err error) bool {
	return errors.Is(err, stark.ErrContradiction) || errors.Is(err, stark.ErrResult) ||
		errors.Is(err, system.ErrZeta) || errors.Is(err, challenger.ErrUnsolvable) || errors.Is(err, divided.ErrCommitment)
}

// blame finds out why the first attempt, in mode m, gave no valid proof, and returns an error that names the cause. It
// returns a proof in one case only: under the policy Local, the CPU has reproduced the GPU's proof.
func (e *execution) blame(m Mode, first outcome, o stark.Options) ([]byte, error) {
	// A caller that stops a split proof also closes the connections to the helpers, which may be why the attempt failed.
	if m.Split && o.Stop != nil {
		if err := o.Stop(); err != nil {
			return nil, err
		}
	}
	e.discardExtendedRows(m)
	if errors.Is(first.proofErr, divided.ErrCommitment) {
		return nil, e.blameKey(m, o)
	}
	rowsValid, err := e.diagnose(first.proofErr)
	if err != nil {
		return nil, err
	}
	// A second attempt is needless if participants have contradicted each other, and impossible if it does not fit in
	// memory.
	if first.resultsDiffer || (m.Split && !e.planner.fitsAlone()) {
		return nil, faultError(first.proofErr, m, rowsValid)
	}
	// If no helper has contributed a result, the attempt counts as this process's alone.
	m.Split = m.Split && !first.coordinatorOnly
	if e.Policy == Local { // Do not show the user the stages a second time.
		o.Begin = nil
	}
	// A repetition on the CPU can single out a GPU that has worked alone, or show that a tenant's circuit has no proof.
	// In the other cases, the first attempt is also the last.
	last := first
	gpuAlone := m.GPU && !m.Split
	if gpuAlone || e.Policy == Tenant {
		cpuAlone := e.planner.choose(Mode{Frugal: o.Frugal})
		verify := e.Policy != Local // Under Local, the CPU's proof is final.
		last, err = e.attempt(cpuAlone, o, verify)
		if err == nil && !rowsValid {
			rowsValid, err = e.diagnose(last.proofErr)
		}
		if err != nil {
			return nil, err
		}
	}
	return e.verdict(m, first, last, rowsValid)
}

// verdict returns the result of blame if the row check has found no cause. m is the mode of the first attempt. last is
// the repetition if there was one, and otherwise the first attempt. rowsValid says that all rows were found valid.
//
//	policy   first attempt  last has failed  last has succeeded
//	BuiltIn  GPU alone      ErrFault         blameGPU
//	BuiltIn  CPU or split   ErrFault         (no repetition)
//	Local    GPU alone      last's error     the proof if it equals the GPU's, otherwise blameGPU
//	Local    CPU alone      last's error     (no repetition)
//	Local    split          ErrFault         (no repetition)
//	Tenant   GPU alone      ErrUnprovable    blameGPU
//	Tenant   CPU or split   ErrUnprovable    ErrFault
func (e *execution) verdict(m Mode, first, last outcome, rowsValid bool) ([]byte, error) {
	gpuAlone := m.GPU && !m.Split
	if last.proofErr != nil {
		switch {
		case e.Policy == Tenant: // Proving is deterministic, so two failures point to the circuit.
			return nil, fmt.Errorf("%w: %v", ErrUnprovable, last.proofErr)
		case e.Policy == Local && !m.Split: // The CPU's error is final.
			return nil, last.proofErr
		}
		return nil, faultError(last.proofErr, m, rowsValid)
	}
	// The repetition on the CPU has succeeded, so the first attempt is in question.
	switch {
	case !gpuAlone: // The first attempt was split or ran on the CPU, so nothing singles out a GPU.
		return nil, faultError(first.proofErr, m, rowsValid)
	case e.Policy == Local && bytes.Equal(last.proof, first.proof): // The GPU was right, although our verifier refuses the proof.
		return last.proof, nil
	}
	return nil, blameGPU(first.proofErr)
}

// discardExtendedRows frees the rows that a failed attempt in mode m has left in the participant's buffers or in the
// key's cache. It takes the traces back first, because the buffers may hold the only copy.
func (e *execution) discardExtendedRows(m Mode) {
	if m.Split {
		e.Traces.Reclaim()
		e.state.freeBuffers()
	}
	if cache := KeyCache(e.Key.Key); cache != nil { // The key keeps extended rows from one proof to the next.
		e.Traces.Reclaim()
		cache.Shrink() // The fault may lie in rows that an earlier proof has made.
	}
}

// blameKey finds out why the preprocessed columns did not hash to the key's commitment. This can happen with a divided
// key, which stores no Merkle tree, so that the participants hash the columns during the proof. blameKey hashes them
// again on this device. If the result differs too, the key's values are wrong. Otherwise a participant is faulty.
func (e *execution) blameKey(m Mode, o stark.Options) error {
	if e.Policy == Local && !m.Split { // The first result is final.
		return divided.ErrCommitment
	}
	commitment := CommitKey(e.Key.Key, o.Device)
	if !slices.Equal(commitment, e.Key.Sys.PrepCap) {
		return divided.ErrCommitment
	}
	const rowsValid = false // The rows have not been checked.
	return faultError(errors.New("a Merkle subtree of the preprocessed columns is wrong"), m, rowsValid)
}

// diagnose checks the traces row by row, if the policy is Tenant or the prover has found a contradiction. It reports
// whether the check has run and found all rows valid. An error of the check, such as a violated constraint, is
// returned.
func (e *execution) diagnose(proofErr error) (rowsValid bool, err error) {
	witnessIsSuspect := e.Policy == Tenant || errors.Is(proofErr, stark.ErrContradiction)
	if !witnessIsSuspect {
		return false, nil
	}
	err = e.checkRows()
	if errors.Is(err, ErrTracesConsumed) {
		return false, nil
	}
	return err == nil, err
}

// faultError wraps proofErr in ErrFault, for a proof in mode m. rowsValid says that diagnose has found all rows valid.
func faultError(proofErr error, m Mode, rowsValid bool) error {
	if rowsValid {
		proofErr = fmt.Errorf("the witness satisfies the circuit, but %w", proofErr)
	}
	if m.Split {
		return fmt.Errorf("%w, on this machine or on a helper: %w", ErrFault, proofErr)
	}
	return fmt.Errorf("%w: %w", ErrFault, proofErr)
}

// findBrokenRow returns the first reason why the traces have no valid proof, or nil.
func (j *Job) findBrokenRow(o Options) error {
	if j.Policy == BuiltIn {
		return j.explain()
	}
	return j.Traces.Inspect(func(traces []matrix.Matrix) error { return j.explainTraces(traces, o) })
}

func (j *Job) explain() error {
	if j.Explain == nil {
		return nil
	}
	return j.Explain()
}

// explainTraces is findBrokenRow for the traces of a user's circuit.
func (j *Job) explainTraces(traces []matrix.Matrix, o Options) error {
	if j.Policy == Local && o.Begin != nil {
		o.Begin(StageCheck)
	}
	err := j.explain()
	if err == nil {
		err = Diagnose(j.Key.SystemWithValues(proverOptions(o).Device), j.Statement, traces, o.Stop)
	}
	if err == nil || j.Policy == Local || o.Stop != nil && o.Stop() != nil { // A stopped search has found nothing.
		return err
	}
	return &InvalidWitness{Broken: true, Err: err}
}

// blameTenant turns the errors for which a tenant's job itself is to blame into an *InvalidWitness.
func (j *Job) blameTenant(err error) error {
	if j.Policy != Tenant {
		return err
	}
	if unreadable, ok := errors.AsType[*TracesError](err); ok {
		return &InvalidWitness{Err: unreadable.Err}
	}
	switch {
	case errors.Is(err, ErrUnprovable):
		return &InvalidWitness{Broken: true, Err: err}
	case errors.Is(err, ErrCommitment):
		return &InvalidWitness{Err: err}
	}
	return err
}

// blameGPU returns the error for a proof that failed on a GPU but succeeded on the CPU.
func blameGPU(proofErr error) error {
	return fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, proofErr)
}
