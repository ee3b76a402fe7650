package registered

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/internal/memo"
	"rpp-node/prover/key"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// Prepare returns the spec of a tenant's stored job, and what the job will cost. It checks the limits
// and the shapes, but reads no cell of the traces. A witness that is malformed, or does not fit the
// circuit, is a *engine.InvalidWitness. Other errors wrap ErrLimit or ErrDefinition, or
// spec.ErrSpec if the tenant's name is empty or too long.
func Prepare(s *system.System, tenant string, witness []byte) (*spec.Spec, Job, error) {
	if err := cmp.Or(Check(s), atMost("bytes of the statement and the traces of a stored job", len(witness), MaxWitnessBytes)); err != nil {
		return nil, Job{}, err
	}
	in, err := readWitness(s, witness)
	if err != nil {
		return nil, Job{}, err
	}
	if err := in.checkSeed(); err != nil {
		return nil, Job{}, err
	}
	return prepare(s, &in.outline, &spec.Spec{Tenant: tenant, Witness: blake3.Sum256(witness)})
}

// PrepareAttached is Prepare for an attached job, of whose witness only the statement and the digest
// are known. The traces file in that witness must have no padding.
func PrepareAttached(s *system.System, tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, Job, error) {
	return prepareUnread(s, statementFile, &spec.Spec{Tenant: tenant, Witness: witnessDigest, Attached: true})
}

// PrepareStored is Prepare for a witness that WitnessPieces has returned, and whose size the caller has checked.
func PrepareStored(s *system.System, tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, Job, error) {
	return prepareUnread(s, statementFile, &spec.Spec{Tenant: tenant, Witness: witnessDigest})
}

// Estimate returns what an attached job would cost, or why a cluster would refuse it. The system may lack its
// preprocessed commitment.
func Estimate(s *system.System, statementFile []byte) (Job, error) {
	if err := cmp.Or(atMost("bytes of the definition", len(definition.EncodeBody(s)), MaxBodyBytes), checkLimits(s)); err != nil {
		return Job{}, err
	}
	_, job, err := prepareStatement(s, statementFile, &spec.Spec{Tenant: "estimate", Attached: true})
	return job, err
}

// prepareUnread is prepare for a witness without padding, whose outline follows from its statement.
func prepareUnread(s *system.System, statementFile []byte, sp *spec.Spec) (*spec.Spec, Job, error) {
	if err := Check(s); err != nil {
		return nil, Job{}, err
	}
	return prepareStatement(s, statementFile, sp)
}

func prepareStatement(s *system.System, statementFile []byte, sp *spec.Spec) (*spec.Spec, Job, error) {
	st, err := readStatement(s, statementFile)
	if err != nil {
		return nil, Job{}, blame(err)
	}
	return prepare(s, &outline{statementFile, st, witnessBytes(s, statementFile, st.LogHeights)}, sp)
}

// prepare completes a spec that has its tenant, its witness digest and its kind.
func prepare(s *system.System, in *outline, sp *spec.Spec) (*spec.Spec, Job, error) {
	if err := checkBlindingWidth(s); err != nil {
		return nil, Job{}, err
	}
	st := in.statement
	report, err := key.Analyse(s, st.LogHeights)
	if err != nil {
		return nil, Job{}, fmt.Errorf("%w: its security cannot be bounded: %w", ErrDefinition, err)
	}
	sp.Family, sp.Variant, sp.Profile, sp.Hash, sp.Field = spec.Registered, spec.Registered, spec.Registered, s.Hash.String(), s.Ext.Base.Name()
	sp.Fingerprint, sp.LogHeights, sp.Statement = definition.Fingerprint(s), st.LogHeights, blake3.Sum256(in.statementFile)
	if err := sp.Check(); err != nil {
		return nil, Job{}, err
	}
	need := recentDemands.Get(in.shapeKey(sp.Fingerprint), func() demand { return demandOf(s, in) })
	cost := engine.Cost{Cells: engine.Cells(s, st.LogHeights), PeakBytes: need.normalBytes, Bits: report.Proven().Bits()}
	const labelBytes = container.MaxRegisteredBytes - MaxStatementBytes - MaxProofBytes
	return sp, Job{
		Statement: jobStatement(st), Cost: cost, ConjecturedBits: report.Conjectured.Bits(), Soundness: report, FrugalBytes: need.frugalBytes,
		WitnessBytes: in.witnessBytes, Split: need.split, KeyCells: uint64(engine.KeyCost(s) / engine.CellCost),
		ProofBytesMax: labelBytes + int64(len(in.statementFile)) + mostProofBytes(s, st.LogHeights),
	}, nil
}

// demand is the part of a Job that takes long to predict.
type demand struct {
	normalBytes, frugalBytes int64
	split                    engine.Split
}

var recentDemands memo.Table[shapeKey, demand]

func demandOf(s *system.System, in *outline) demand {
	other := overheadOf(s, in)
	normal, frugal := plannedBytes(s, in, other)
	return demand{normal, frugal, splitOf(s, in, other)}
}

// outline is what the cost of a job depends on.
type outline struct {
	statementFile []byte
	statement     *verifier.Statement
	witnessBytes  int64
}

// shapeKey is equal for jobs of one circuit whose outlines have the same sizes. No prediction depends on a value of the
// statement.
type shapeKey struct {
	fingerprint, sizes           [32]byte // sizes is a digest of the heights and of the lengths of the periodic columns
	statementBytes, witnessBytes int64
}

func (in *outline) shapeKey(fingerprint [32]byte) shapeKey {
	var sizes []byte // The circuit determines how many there are.
	for _, logHeight := range in.statement.LogHeights {
		sizes = binary.AppendUvarint(sizes, uint64(logHeight))
	}
	for _, columns := range in.statement.Periodic {
		for _, column := range columns {
			sizes = binary.AppendUvarint(sizes, uint64(len(column)))
		}
	}
	return shapeKey{fingerprint, blake3.Sum256(sizes), int64(len(in.statementFile)), in.witnessBytes}
}

// inputs are the parts of a witness whose shapes have been checked. The files and the seed stay in the witness.
type inputs struct {
	outline
	traces definition.TraceFile
	file   []byte                // the traces file
	seed   *[mask.SeedBytes]byte // nil unless the circuit hides
}

func readWitness(s *system.System, witness []byte) (*inputs, error) {
	statementFile, rest, err := decodeWitness(witness)
	if err != nil {
		return nil, blame(err)
	}
	st, err := readStatement(s, statementFile)
	if err != nil {
		return nil, blame(err)
	}
	tracesFile := rest[:max(0, len(rest)-seedBytes(s))]
	in := &inputs{outline: outline{statementFile, st, int64(len(witness))}, file: tracesFile, traces: definition.TraceFile{Data: bytes.NewReader(tracesFile), Size: int64(len(tracesFile))}}
	if err := in.traces.CheckHeader(s, st.LogHeights); err != nil {
		return nil, blame(err)
	}
	if s.Hides() {
		in.seed = (*[mask.SeedBytes]byte)(rest[len(tracesFile):])
	}
	return in, nil
}

// blame makes an error a fault of the witness, unless it is about a limit.
func blame(err error) error {
	if errors.Is(err, ErrLimit) {
		return err
	}
	return &engine.InvalidWitness{Err: err}
}

// readStatement decodes a statement, and refuses heights that exceed the limits or that the verifier
// rejects. The latter matters because the prover, like Plonky3's, accepts tables that are shorter
// than the Merkle cap.
func readStatement(s *system.System, file []byte) (*verifier.Statement, error) {
	if err := atMost("bytes of the statement", len(file), MaxStatementBytes); err != nil {
		return nil, err
	}
	st, err := definition.DecodeStatement(file, s)
	if errors.Is(err, definition.ErrTooLarge) {
		return nil, fmt.Errorf("%w: %w", ErrLimit, err)
	} else if err != nil {
		return nil, ForCluster(err)
	}
	return st, cmp.Or(
		ForCluster(s.CheckHeights(st.LogHeights)),
		atMost("bytes that the proof can have", mostProofBytes(s, st.LogHeights), MaxProofBytes),
		atMost("cells of work", int64(engine.Cells(s, st.LogHeights)), MaxCells),
		atMost("bytes of the statement and the traces", witnessBytes(s, file, st.LogHeights), MaxAttachedBytes),
	)
}
