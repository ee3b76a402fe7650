package offline

import (
	"errors"
	"fmt"
	"io"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// circuitVerifyResult is what 'verify --circuit' prints.
type circuitVerifyResult struct {
	Verdict       string `json:"verdict"`
	Format        string `json:"format"`
	Kind          string `json:"kind"`
	Hash          string `json:"hash"`
	Fingerprint   string `json:"fingerprint"`
	CircuitFile   string `json:"circuit_file"`
	StatementFile string `json:"statement_file"`
	custom.StatementValues
	ProofBytes int              `json:"proof_bytes"`
	VerifyMS   float64          `json:"verify_ms"`
	Soundness  soundness.Report `json:"soundness"`
	Hiding     *hidingResult    `json:"hiding,omitempty"`
}

// verifyCircuit verifies a proof of a statement about a user's own circuit.
func (c *VerifyCmd) verifyCircuit(e *cli.Env) error {
	s, _, err := readAccepting(c.Circuit, &c.WeaknessFlags)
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
	claim, err := st.Claim(SecurityFloor(c.Floor, ""))
	if err != nil {
		return rejectBelowFloor(err)
	}
	p := s.Scheme()
	r := circuitVerifyResult{
		Verdict: "verified", Format: p.Format.String(), Kind: p.Kind.String(), Hash: p.Hash.String(),
		Soundness: claim.Soundness(), Hiding: describeHiding(s), CircuitFile: c.Circuit, StatementFile: c.Statement,
	}
	if r.ProofBytes, r.VerifyMS, err = c.verifyClaim(claim); err != nil {
		return err
	}
	r.Fingerprint, r.StatementValues = fmt.Sprintf("%x", s.Fingerprint()), st.Values()
	e.Log.Info("verified", "circuit", c.Circuit, "ms", r.VerifyMS, "bytes", r.ProofBytes)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	_ = output.Line(e.Out, 0, "verified %s against %s and %s in %.1f ms", c.Proof, c.Circuit, c.Statement, r.VerifyMS)
	printCircuitStatement(e.Out, s, &r.StatementValues)
	if c.Verbose {
		fmt.Fprintf(e.Out, "Protocol: %s\nProof size: %d bytes\nFingerprint: %s\n%s\n", describeProtocol(s), r.ProofBytes, r.Fingerprint, r.Hiding)
	}
	err = printSecurity(e.Out, r.Soundness, p.Hides(), c.Verbose)
	for _, warning := range hidingWarnings(s) {
		fmt.Fprintf(e.Out, "Warning: %s\n", warning)
	}
	return err
}

// rejectBelowFloor makes a rejection of the error for too few bits, and returns other errors unchanged.
func rejectBelowFloor(err error) error {
	if _, below := errors.AsType[*soundness.BelowFloorError](err); below {
		return fmt.Errorf("%w: %w", exit.ErrRejected, lowerFloor(err))
	}
	return err
}

// verifyClaim reads and verifies the proof. The time excludes the preprocessed commitment.
func (c *VerifyCmd) verifyClaim(claim custom.Claim) (size int, ms float64, err error) {
	file, err := fileio.ReadSized(c.Proof, fileio.Format{Limit: definition.MaxProofBytes}, readBareProof)
	if err != nil {
		return 0, 0, err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return 0, 0, err
	}
	var start time.Time
	size, err = claim.Verify(file, registered.ClaimOptions{
		ProofName: c.Proof, DefinitionName: c.Circuit, StatementName: c.Statement,
		Device: dev, MemoryLimit: host.AvailableMemory(), Begin: func() { start = time.Now() },
	})
	if mismatch, ok := errors.AsType[*registered.MismatchError](err); ok {
		if err = fmt.Errorf("%w: %w", exit.ErrRejected, err); mismatch.BuiltIn {
			err = fmt.Errorf("%w; verify it without --circuit", err)
		}
	}
	return size, output.MillisSince(start), err
}

// NeedsCircuit returns the error for a proof of a user's own circuit that comes without its definition.
func NeedsCircuit(name string, f *container.File) error {
	return exit.UsageError(fmt.Errorf("%s is a proof of the registered circuit %x; verify it with 'rpp-node verify %s --circuit FILE --statement FILE', "+
		"using your own copies of the definition and the statement, or with 'rpp-node verify NAME' if those copies are NAME.circuit and NAME.statement", name, f.Fingerprint, cli.ShellQuote(name)))
}

func readBareProof(f io.ReaderAt, size int64) ([]byte, error) {
	if size > definition.MaxProofBytes {
		return nil, fmt.Errorf("%w: %w: %d bytes, but the limit is %d", exit.ErrRejected, codec.ErrTooLarge, size, definition.MaxProofBytes)
	}
	b := make([]byte, size)
	_, err := io.ReadFull(io.NewSectionReader(f, 0, size), b)
	return b, err
}
