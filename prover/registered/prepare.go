package registered

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/key"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// Job is what is known about a proof before it is made.
type Job struct {
	Statement *verifier.Statement
	// Cost counts all the work in Cells, scaled so that a cell takes about as long as a trace cell
	// of a built-in family. Its Bits are the proven ones.
	Cost            proving.Cost
	ConjecturedBits float64
}

// Prepare returns the spec of a tenant's job, and what the job will cost. It checks the limits and
// the shapes, but reads no cell of the traces. A witness that is malformed, or does not fit the
// circuit, is a *proving.InvalidWitness. Other errors wrap ErrLimit, ErrHiding or ErrDefinition, or
// spec.ErrSpec if the tenant's name is empty or too long.
func Prepare(s *system.System, tenant string, witness []byte) (*spec.Spec, Job, error) {
	if err := Check(s); err != nil {
		return nil, Job{}, err
	}
	in, err := readWitness(s, witness)
	if err != nil {
		return nil, Job{}, err
	}
	st := in.statement
	report, err := key.Analyse(s, st.LogHeights)
	if err != nil {
		return nil, Job{}, fmt.Errorf("%w: its security cannot be bounded: %w", ErrDefinition, err)
	}
	sp := &spec.Spec{
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: s.Hash.String(), Field: s.Ext.Base.Name(),
		Fingerprint: definition.Fingerprint(s), Tenant: tenant, LogHeights: st.LogHeights,
		Statement: blake3.Sum256(in.statementFile), Witness: blake3.Sum256(witness),
	}
	if err := sp.Check(); err != nil {
		return nil, Job{}, err
	}
	cost := proving.Cost{Cells: cells(s, st.LogHeights), PeakBytes: peakBytes(s, in, plannedWorkers), Bits: report.Proven().Bits()}
	return sp, Job{Statement: st, Cost: cost, ConjecturedBits: report.Conjectured.Bits()}, nil
}

// Splittable reports whether several workers can share a proof. If such a job is given to several
// workers all the same, the first one proves it alone.
func Splittable(s *system.System) bool { return proving.Splittable(s) }

// inputs are the parts of a witness whose shapes have been checked.
type inputs struct {
	witness       []byte
	statementFile []byte
	statement     *verifier.Statement
	traces        definition.TraceFile
}

func readWitness(s *system.System, witness []byte) (*inputs, error) {
	in := &inputs{witness: witness}
	statementFile, tracesFile, err := DecodeWitness(witness)
	if err == nil {
		in.statementFile, in.traces = statementFile, definition.TraceFile{Data: bytes.NewReader(tracesFile), Size: int64(len(tracesFile))}
		in.statement, err = readStatement(s, statementFile)
	}
	if err == nil {
		err = in.traces.CheckHeader(s, in.statement.LogHeights)
	}
	switch {
	case errors.Is(err, ErrLimit):
		return nil, err
	case err != nil:
		return nil, &proving.InvalidWitness{Err: err}
	}
	return in, nil
}

// readStatement decodes a statement, and refuses heights that exceed the limits or that the verifier
// rejects. The latter matters because the prover, like Plonky3's, accepts tables that are shorter
// than the Merkle cap.
func readStatement(s *system.System, file []byte) (*verifier.Statement, error) {
	st, err := definition.DecodeStatement(file, s)
	if errors.Is(err, definition.ErrTooLarge) {
		return nil, fmt.Errorf("%w: %w", ErrLimit, err)
	} else if err != nil {
		return nil, err
	}
	return st, cmp.Or(
		s.CheckHeights(st.LogHeights),
		atMost("bytes that the proof can have", mostProofBytes(s, st.LogHeights), MaxProofBytes),
		atMost("cells of work", int64(cells(s, st.LogHeights)), MaxCells),
	)
}
