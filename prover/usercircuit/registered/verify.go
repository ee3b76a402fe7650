package registered

import (
	"errors"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// Verify decides whether a proof file is what the spec asks for. A file that is not is a
// *engine.Rejection. Any other error is about the system or the spec, and says nothing about the
// file. Verify does not change the system, and no file makes it panic.
func Verify(s *system.System, sp *spec.Spec, file []byte) error {
	if err := checkSpec(s, definition.Fingerprint(s), sp); err != nil {
		return err
	}
	f, err := container.Decode(file)
	switch {
	case err != nil:
		return &engine.Rejection{Code: engine.CodeFile, Err: err}
	case !f.IsRegistered():
		return reject(engine.CodeFamily, "the proof is of family %q, but the spec is for a registered circuit", f.Family)
	case f.Hash != sp.Hash:
		return reject(engine.CodeHash, "the proof has %q, but the spec has %q", f.Hash, sp.Hash)
	case f.Field != sp.Field:
		return reject(engine.CodeField, "the proof has %q, but the spec has %q", f.Field, sp.Field)
	case f.Fingerprint != sp.Fingerprint:
		return reject(engine.CodeFingerprint, "the proof names circuit %x, but the spec names circuit %x", f.Fingerprint, sp.Fingerprint)
	case blake3.Sum256(f.Statement) != sp.Statement:
		return reject(engine.CodePublics, "the proof's statement differs from the one in the spec")
	}
	// The statement is now known to be the spec's own, so its faults are not those of the file.
	st, err := readStatement(s, f.Statement)
	if err != nil {
		return fmt.Errorf("%w: %w", engine.ErrSpec, err)
	}
	if !slices.Equal(st.LogHeights, sp.LogHeights) {
		return fmt.Errorf("%w: the spec has the log heights %v, but its statement has %v", engine.ErrSpec, sp.LogHeights, st.LogHeights)
	}
	err = verifier.VerifyBytes(s, st, f.Proof, MaxProofBytes)
	if v, ok := errors.AsType[*verifier.Error](err); ok {
		return &engine.Rejection{Code: engine.Code(v.Code), Err: v.Err}
	}
	return err
}

// checkSpec refuses a spec that is not for the system with the given fingerprint.
func checkSpec(s *system.System, fingerprint [32]byte, sp *spec.Spec) error {
	switch {
	case !sp.IsRegistered() || sp.Fingerprint != fingerprint:
		return fmt.Errorf("%w: the spec names %x of family %q, but this is the registered circuit %x", engine.ErrKey, sp.Fingerprint, sp.Family, fingerprint)
	case sp.Hash != s.Hash.String() || sp.Field != s.Ext.Base.Name():
		return fmt.Errorf("%w: the spec has %q over %q, but the circuit has %s over %s", engine.ErrSpec, sp.Hash, sp.Field, s.Hash, s.Ext.Base.Name())
	}
	return nil
}

func reject(code engine.Code, format string, args ...any) error {
	return &engine.Rejection{Code: code, Err: fmt.Errorf(format, args...)}
}
