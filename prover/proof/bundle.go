package proof

import (
	"fmt"

	"rpp-node/prover/bundle"
	"rpp-node/prover/container"
)

// Bundle is what a bundle's file proves: each child, and that they lead from Before to After.
type Bundle struct {
	bundle.Span
	Children []*Proof
}

// VerifyBundle is Verify for a bundle. A *bundle.ChildError in its error names the child at fault.
func VerifyBundle(file []byte, chain uint64) (*Bundle, error) {
	return standard.VerifyBundle(file, chain)
}

// VerifyBundle is Verify for a bundle. A *bundle.ChildError in its error names the child at fault.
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
