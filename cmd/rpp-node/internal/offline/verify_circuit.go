package offline

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/codec"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/plaintext"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// circuitVerifyResult is what 'verify --circuit' prints.
type circuitVerifyResult struct {
	Verdict    string     `json:"verdict"`
	Format     string     `json:"format"`
	Kind       string     `json:"kind"`
	Hash       string     `json:"hash"`
	LogHeights []int      `json:"log_heights"`
	Publics    [][]uint32 `json:"public_values"`
	// The digests are absent if the statement has no periodic columns, or a fresh transcript.
	PeriodicDigest string           `json:"periodic_digest,omitempty"`
	StartDigest    string           `json:"transcript_start_digest,omitempty"`
	ProofBytes     int              `json:"proof_bytes"`
	VerifyMS       float64          `json:"verify_ms"`
	Soundness      soundness.Report `json:"soundness"`
	Hiding         *hidingResult    `json:"hiding,omitempty"`
}

// verifyCircuit verifies a proof of a statement about a user's own circuit.
func (c *VerifyCmd) verifyCircuit(e *cli.Env) error {
	s, err := readDefinition(c.Circuit)
	if err != nil {
		return err
	}
	st, err := ReadStatement(c.Statement, s)
	if errors.Is(err, system.ErrHeights) || errors.Is(err, system.ErrPublics) {
		return fmt.Errorf("%w: %w", exit.ErrRejected, err) // such a statement has no proof
	}
	if err != nil {
		return err
	}
	report, err := key.Analyse(s, st.LogHeights)
	if err == nil {
		err = soundness.CheckFloor(report, SecurityFloor(c.Floor, ""))
	}
	if _, below := errors.AsType[*soundness.BelowFloorError](err); below {
		return fmt.Errorf("%w: %w", exit.ErrRejected, lowerFloor(err))
	}
	if err != nil {
		return err
	}
	proof, err := fileio.ReadSized(c.Proof, "", definition.MaxProofBytes, readBareProof)
	if err != nil {
		return err
	}
	var file *container.File
	if container.CheckHeader(proof) == nil {
		if file, err = container.Decode(proof); err != nil {
			return fmt.Errorf("%s: %w", c.Proof, err)
		}
		proof = file.Proof
	}
	// A malformed file is rejected without the work of a commitment. The verifier adds the error code.
	if definition.HasValues(s) && decodes(s.Codec(), proof) {
		if err := commitToValues(s); err != nil {
			return fmt.Errorf("%s: %w", c.Circuit, err)
		}
	}
	if file != nil {
		if err := c.checkLabels(file, s, st); err != nil {
			return err
		}
	}
	start := time.Now()
	if err := verifier.VerifyBytes(s, st, proof, definition.MaxProofBytes); err != nil {
		return err
	}
	r := circuitVerifyResult{
		Verdict: "verified", Format: s.Custom.Format.String(), Kind: s.Custom.Kind.String(), Hash: s.Hash.String(),
		LogHeights: st.LogHeights, Publics: canonical(s.Ext.Base, st.Publics), ProofBytes: len(proof), VerifyMS: output.MillisSince(start), Soundness: report,
		Hiding: describeHiding(s),
	}
	r.PeriodicDigest, r.StartDigest = statementDigests(st)
	e.Log.Info("verified", "circuit", c.Circuit, "ms", r.VerifyMS, "bytes", r.ProofBytes)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "verified %s: %.1f ms, %d bytes\n", describeProtocol(s), r.VerifyMS, r.ProofBytes)
	if r.Hiding != nil {
		fmt.Fprintln(e.Out, r.Hiding)
		for _, warning := range r.Hiding.Warnings {
			fmt.Fprintf(e.Out, "Warning: %s\n", warning)
		}
	}
	if r.PeriodicDigest != "" {
		fmt.Fprintf(e.Out, "The statement supplies periodic columns, which are a part of the constraints. Check that they are yours: digest %s\n", r.PeriodicDigest)
	}
	if r.StartDigest != "" {
		fmt.Fprintf(e.Out, "The statement supplies the start of the transcript: digest %s\n", r.StartDigest)
	}
	fmt.Fprint(e.Out, report)
	return nil
}

// checkLabels rejects a cluster's proof file that names another circuit or statement than the user's.
func (c *VerifyCmd) checkLabels(f *container.File, s *system.System, st *verifier.Statement) error {
	if !f.IsRegistered() {
		return fmt.Errorf("%w: %s is a proof of the built-in family %s; verify it without --circuit", exit.ErrRejected, c.Proof, plaintext.Quote(f.Family))
	}
	if own := definition.Fingerprint(s); f.Fingerprint != own || f.Hash != s.Hash.String() || f.Field != s.Ext.Base.Name() {
		return fmt.Errorf("%w: %s is a proof of circuit %x (%s, %s), but %s is circuit %x (%s, %s)",
			exit.ErrRejected, c.Proof, f.Fingerprint, f.Field, f.Hash, c.Circuit, own, s.Ext.Base.Name(), s.Hash)
	}
	stated, err := definition.DecodeStatement(f.Statement, s)
	if err != nil || !bytes.Equal(definition.EncodeStatement(stated), definition.EncodeStatement(st)) {
		return fmt.Errorf("%w: %s is a proof of another statement than %s", exit.ErrRejected, c.Proof, c.Statement)
	}
	return nil
}

// NeedsCircuit returns the error for a proof of a user's own circuit that comes without its definition.
func NeedsCircuit(name string, f *container.File) error {
	return exit.UsageError(fmt.Errorf("%s is a proof of the registered circuit %x; verify it with 'rpp-node verify %s --circuit FILE --statement FILE', "+
		"using your own copies of the definition and the statement", name, f.Fingerprint, cli.ShellQuote(name)))
}

// statementDigests identifies the two parts of a statement that a verdict does not list. Each
// digest is BLAKE3 of a statement file that has nothing but that part.
func statementDigests(st *verifier.Statement) (periodic, start string) {
	digest := func(part *verifier.Statement) string {
		return fmt.Sprintf("%x", blake3.Sum256(definition.EncodeStatement(part)))
	}
	if tables := len(st.Periodic); slices.ContainsFunc(st.Periodic, func(columns [][]field.Elem) bool { return len(columns) > 0 }) {
		periodic = digest(&verifier.Statement{LogHeights: make([]int, tables), Publics: make([][]field.Elem, tables), Periodic: st.Periodic})
	}
	if len(st.Start.Sponge)+len(st.Start.Input)+len(st.Start.Output) > 0 {
		start = digest(&verifier.Statement{Start: st.Start})
	}
	return periodic, start
}

func readBareProof(f io.ReaderAt, size int64) ([]byte, error) {
	if size > definition.MaxProofBytes {
		return nil, fmt.Errorf("%w: %w: %d bytes, but the limit is %d", exit.ErrRejected, codec.ErrTooLarge, size, definition.MaxProofBytes)
	}
	proof := make([]byte, size)
	_, err := io.ReadFull(io.NewSectionReader(f, 0, size), proof)
	return proof, err
}

// decodes reports whether a proof is well-formed.
func decodes(format codec.Format, proof []byte) bool {
	var err error
	if format.Ext.Wide() {
		_, err = codec.DecodeOf(format, new(codec.MemoryOf[field.E8]), proof, definition.MaxProofBytes)
	} else {
		_, err = format.Decode(proof, definition.MaxProofBytes)
	}
	return err == nil
}

// commitToValues computes the preprocessed commitment of a definition that has the values, and
// compares it with the definition's own if there is one.
func commitToValues(s *system.System) error {
	if err := fitsMachine(proving.KeyBytes(s)); err != nil {
		return err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return err
	}
	custom, err := proving.NewCustom(s, dev)
	if err == nil {
		custom.Release()
	}
	return err
}
