package registered

import (
	"bytes"
	"fmt"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// Claim is a relying party's own definition and statement. It makes the checks of both
// proof.VerifyCircuit and 'rpp-node verify --circuit'. The limits of a cluster do not apply.
type Claim struct {
	Soundness soundness.Report

	system    *system.System
	statement *verifier.Statement
}

// NewClaim returns a *weakness.Error for a weakness that can prove a false statement, unless the system's field Accepted
// has it. It returns a *soundness.BelowFloorError if a proof of the statement has fewer proven bits than floor.
func NewClaim(s *system.System, st *verifier.Statement, floor float64) (*Claim, error) {
	report, err := key.Analyse(s, st.LogHeights)
	if err != nil {
		return nil, err
	}
	if err := key.Weaknesses(s, st, weakness.Unsound&^s.Accepted).Refusal(); err != nil {
		return nil, err
	}
	if err := key.CheckFloor(s, st.LogHeights, floor); err != nil {
		return nil, err
	}
	return &Claim{report, s, st}, nil
}

// ClaimOptions are the settings of Claim.Verify.
type ClaimOptions struct {
	// The names of the three files, for error messages.
	ProofName, DefinitionName, StatementName string
	// Device and MemoryLimit are passed to CommitValues.
	Device      device.Device
	MemoryLimit int64
	// Begin, if set, is called when only the proof itself remains to be verified.
	Begin func()
}

// Verify verifies a bare Plonky3 proof or a cluster's proof file, and returns the size of the bare
// proof. After a success, the claim's system has its preprocessed commitment.
func (c *Claim) Verify(proof []byte, o ClaimOptions) (size int, err error) {
	var file *container.File
	if container.CheckHeader(proof) == nil {
		if file, err = container.Decode(proof); err != nil {
			return 0, fmt.Errorf("%s: %w", o.ProofName, err)
		}
		proof = file.Proof
	}
	// A malformed file is rejected without the work of a commitment. The verifier adds the error code.
	if definition.HasValues(c.system) && decodes(c.system.Codec(), proof) {
		if err := CommitValues(c.system, o.Device, o.MemoryLimit); err != nil {
			return 0, fmt.Errorf("%s: %w", o.DefinitionName, err)
		}
	}
	if file != nil {
		if err := c.checkLabels(file, &o); err != nil {
			return 0, err
		}
	}
	if o.Begin != nil {
		o.Begin()
	}
	return len(proof), verifier.VerifyBytes(c.system, c.statement, proof, definition.MaxProofBytes)
}

func (c *Claim) checkLabels(f *container.File, o *ClaimOptions) error {
	mismatch := func(format string, args ...any) error {
		return &MismatchError{BuiltIn: !f.IsRegistered(), Message: o.ProofName + " is a proof of " + fmt.Sprintf(format, args...)}
	}
	if !f.IsRegistered() {
		return mismatch("the built-in family %s", plaintext.Quote(f.Family))
	}
	s := c.system
	own, otherScheme := definition.Fingerprint(s), f.Hash != s.Hash.String() || f.Field != s.Ext.Base.Name()
	switch known := !s.HasPreprocessed() || len(s.PrepCap) > 0; { // a malformed proof does not cause a commitment
	case !known && otherScheme:
		return mismatch("circuit %x (%s, %s), but %s is another circuit (%s, %s)", f.Fingerprint, f.Field, f.Hash, o.DefinitionName, s.Ext.Base.Name(), s.Hash)
	case known && (otherScheme || f.Fingerprint != own && !isEarlierExport(f.Fingerprint, s)):
		return mismatch("circuit %x (%s, %s), but %s is circuit %x (%s, %s)", f.Fingerprint, f.Field, f.Hash, o.DefinitionName, own, s.Ext.Base.Name(), s.Hash)
	}
	stated, err := definition.DecodeStatement(f.Statement, s)
	if err != nil {
		return mismatch("another statement than %s: its statement does not fit the circuit", o.StatementName)
	}
	if !bytes.Equal(definition.EncodeStatement(stated), definition.EncodeStatement(c.statement)) {
		return mismatch("another statement than %s: the %s differ", o.StatementName, firstDifference(stated, c.statement))
	}
	return nil
}

// isEarlierExport reports whether an earlier release has exported the system's definition with this fingerprint.
func isEarlierExport(fingerprint [32]byte, s *system.System) bool {
	return fingerprint == definition.UnmarkedFingerprint(s) || fingerprint == definition.UnfixedFingerprint(s)
}

// firstDifference names the first part in which two unequal statements of one circuit differ.
func firstDifference(a, b *verifier.Statement) string {
	equal := func(a, b [][]field.Elem) bool { return slices.EqualFunc(a, b, slices.Equal) }
	switch {
	case !slices.Equal(a.LogHeights, b.LogHeights):
		return "heights"
	case !equal(a.Publics, b.Publics):
		return "public values"
	case !slices.EqualFunc(a.Periodic, b.Periodic, equal):
		return "periodic columns"
	}
	return "starts of the transcript"
}

// decodes reports whether a proof is well-formed.
func decodes(format codec.Format, proof []byte) bool {
	var err error
	if format.Ext.Wide() {
		_, err = codec.DecodeOf(format, new(codec.MemoryOf[field.EWide]), proof, definition.MaxProofBytes)
	} else {
		_, err = codec.DecodeOf(format, new(codec.MemoryOf[field.E]), proof, definition.MaxProofBytes)
	}
	return err == nil
}
