package validator

import "rpp-node/cmd/internal/overwrite"

// DeclareFiles lets an unsealed aggregate replace the aggregate that it extends.
func (c *proofsAggregateCmd) DeclareFiles(f *overwrite.Files) {
	f.MayReplace = func(out, in overwrite.File) bool { return out.Role == "--out" && in.Role == "--onto" && !c.Seal }
}

// DeclareFiles adds the witnesses of a bundle.
func (c *proofsSubmitCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = append(f.Inputs, overwrite.List("--bundle", c.Children...)...)
}
