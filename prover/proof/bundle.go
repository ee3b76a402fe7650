package proof

import (
	"fmt"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
)

// Bundle describes a verified bundle, which is a chain of proofs. Children holds the proofs in order.
// Together they lead from the state Before to the state After.
type Bundle struct {
	bundle.Span
	Children []*Proof
}

// VerifyBundle verifies a bundle file with the default settings. See [Verifier.VerifyBundle].
func VerifyBundle(file []byte, chain uint64) (*Bundle, error) {
	return standard.VerifyBundle(file, chain)
}

// VerifyBundle verifies every proof of a bundle file for the given chain ID, and checks that each proof
// begins where the previous proof ends. Every error wraps [ErrRejected]. If one child caused the error,
// the error also wraps a [*bundle.ChildError] that identifies the child.
func (v *Verifier) VerifyBundle(file []byte, chain uint64) (*Bundle, error) {
	var children []*Proof
	span, err := bundle.Verify(file, func(f *container.File) error {
		p, err := v.judge(f, chain)
		children = append(children, p)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRejected, err)
	}
	return &Bundle{span, children}, nil
}
