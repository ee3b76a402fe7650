package offline

import (
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/prover/aggregate"
)

// DeclareFiles lets an unsealed aggregate replace an aggregate that it extends. It cannot replace a proof or a
// bundle, because it does not contain their statements.
func (c *AggregateCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = append(f.Inputs, overwrite.List("<file>", c.Files...)...)
	if c.Upstream != "" {
		f.Outputs = append(f.Outputs, overwrite.List("--upstream-out", c.Upstream+".circuit.json", c.Upstream+".instance.json")...)
	}
	f.MayReplace = func(out, _ overwrite.File) bool { return out.Role == "--out" && !c.Seal && aggregate.Is(out.Head()) }
}

// DeclareFiles adds the instance file of --upstream-out.
func (c *ProveCmd) DeclareFiles(f *overwrite.Files) {
	if c.Upstream != "" {
		f.Outputs = append(f.Outputs, overwrite.List("--upstream-out", c.Upstream+".instance.json")...)
	}
}

// DeclareFiles makes the proof an output. Its tag is shared with 'interop verify', which reads it.
func (c *interopProveCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = []overwrite.File{{Role: "<circuit>", Path: c.Circuit}, {Role: "<instance>", Path: c.Instance}}
	f.Outputs = overwrite.List("<proof>", c.Proof)
}

// DeclareFiles lists the three files that the name stands for.
func (c *circuitsSampleCmd) DeclareFiles(f *overwrite.Files) {
	files := CircuitFilesAt(c.Name)
	f.Inputs, f.Outputs = nil, overwrite.List("<name>", files.Circuit, files.Statement, files.Traces)
}
