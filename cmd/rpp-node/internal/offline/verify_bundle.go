package offline

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/definition/container"
)

// bundleResult is what verify prints of a bundle.
type bundleResult struct {
	Verdict string `json:"verdict"`
	Family  string `json:"family"`
	bundle.Span
	Children []*verifyResult `json:"children"`
}

// verifyBundle judges each child as it would a file of its own, and checks the links.
func (c *VerifyCmd) verifyBundle(e *cli.Env, file io.Reader) (err error) {
	var own derive.Keeper
	r := bundleResult{Verdict: "verified"}
	r.Span, err = bundle.VerifyStream(file, func(f *container.File) error {
		child, err := c.check(e, &own, f)
		r.Family, r.Children = f.Family, append(r.Children, child)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	for i, child := range r.Children {
		WarnSuperseded(e.Err, ChildName(i), child.Version, child.Weakness)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	weakest := slices.MinFunc(r.Children, func(a, b *verifyResult) int {
		return cmp.Compare(a.Soundness.Proven().Bits(), b.Soundness.Proven().Bits())
	})
	fmt.Fprintf(e.Out, "verified a bundle of %s, chain %d: from %s to %s\n", output.Count(len(r.Children), r.Family+" proof"), c.ChainID, r.Before, r.After)
	for i, child := range r.Children {
		fmt.Fprintf(e.Out, "%s: %s/%s %s, circuit version %s\n", ChildName(i), child.Family, child.Variant, child.Profile, DescribeVersion(child.Family, child.Variant, child.Version))
		if err := PrintStatement(e.Out, child.Statement); err != nil {
			return err
		}
	}
	return printSecurity(e.Out, weakest.Soundness, false, c.Verbose)
}
