package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"rpp-node/prover/bundle"
	"rpp-node/prover/container"
	"rpp-node/prover/key/derive"
)

// bundleResult is what verify prints of a bundle.
type bundleResult struct {
	Verdict string `json:"verdict"`
	Family  string `json:"family"`
	bundle.Span
	Children []*verifyResult `json:"children"`
}

// verifyBundle judges each child as it would a file of its own, and then the links.
func (c *verifyCmd) verifyBundle(e *env, file []byte) (err error) {
	var own derive.Keeper
	r := bundleResult{Verdict: "verified"}
	r.Span, err = bundle.Verify(file, func(f *container.File) error {
		child, err := c.judge(e, &own, f)
		r.Family, r.Children = f.Family, append(r.Children, child)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	if c.JSON {
		return writeJSON(e.out, &r)
	}
	weakest := slices.MinFunc(r.Children, func(a, b *verifyResult) int {
		return cmp.Compare(a.Soundness.Proven().Bits(), b.Soundness.Proven().Bits())
	})
	_, err = fmt.Fprintf(e.out, "verified a bundle of %d %s proofs, chain %d: from %s to %s\n%s\n",
		len(r.Children), r.Family, c.ChainID, r.Before, r.After, strings.Join(weakest.Soundness.Lines(), "\n"))
	return err
}
