package aggregate

import (
	"errors"
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/system/verifier"
)

// VerifyJob checks that a file is the proof of a node job. Like VerifyNode, it accepts chains that
// begin or end within a block. If the file is at fault, the error is a *engine.Rejection. Any other
// error is about the spec, which may belong to a set that this release does not list.
func (s *Set) VerifyJob(sp *spec.Spec, file []byte) (*Verified, error) {
	if err := required.NonNil("spec", sp); err != nil {
		return nil, err
	}
	want, err := statedBy(sp)
	if err == nil {
		_, _, err = s.locate(want)
	}
	if err != nil {
		return nil, err
	}
	reject := func(code engine.Code, format string, a ...any) (*Verified, error) {
		return nil, &engine.Rejection{Code: code, Err: fmt.Errorf(format, a...)}
	}
	f, err := Decode(file)
	switch {
	case err != nil:
		return nil, Rejection(err)
	case f.ChainID != want.ChainID:
		return reject(family.CodeChain, "the aggregate is bound to chain %d, but the spec is for chain %d", f.ChainID, want.ChainID)
	case sp.IsImport() && (blake3.Sum256(file) != sp.Witness || f.Sealed()):
		return reject(engine.CodeFile, "the file is not the unsealed aggregate that was imported")
	case !sp.IsImport() && f.Program != want.Program:
		return reject(family.CodeVariant, "the aggregate has the program %q, but the spec has %q", f.Program, want.Program)
	case f.Record != want.Record:
		return reject(engine.CodePublics, "the aggregate's record differs from that in the spec")
	}
	v, err := s.VerifyNode(file)
	if err != nil {
		return nil, Rejection(err)
	}
	return v, nil
}

// CodeLeaves rejects a valid aggregate whose items files are false, or do not show every leaf.
const CodeLeaves engine.Code = "J014-leaves"

// CheckFloor returns a *engine.Rejection if the aggregate has fewer proven bits than floor.
func (v *Verified) CheckFloor(floor float64) error {
	if v.Bits >= floor {
		return nil
	}
	return &engine.Rejection{Code: family.CodeFloor, Err: fmt.Errorf("the aggregate has %.2f proven bits, but the minimum is %g", v.Bits, floor)}
}

// Rejection gives an error of Verify or of VerifyNode the code that it has in a cluster.
func Rejection(err error) *engine.Rejection {
	if v, ok := errors.AsType[*verifier.Error](err); ok {
		return &engine.Rejection{Code: engine.Code(v.Code), Err: v.Err}
	}
	code := engine.CodeFile
	switch {
	case errors.Is(err, ErrSet):
		code = engine.CodeFingerprint
	case errors.Is(err, bundle.ErrLink):
		code = family.CodeStatement
	}
	return &engine.Rejection{Code: code, Err: err}
}

// ImportSpec verifies an aggregate that was made elsewhere, and returns the spec of the job whose
// witness and proof are that file. It refuses a seal, which no node could take as a child.
func (s *Set) ImportSpec(file []byte) (*spec.Spec, error) {
	v, err := s.Verify(file)
	if err == nil {
		_, _, err = s.locateChild(v.File)
	}
	if err != nil {
		return nil, err
	}
	sp := spec.NewNode(s.chainID, spec.Import, v.Record.append(nil))
	sp.Witness = blake3.Sum256(file)
	return sp, nil
}
