package jobs

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/prover/platform/plaintext"
)

// DeclareFiles lets an unsealed aggregate replace the aggregate that it extends.
func (c *proofsAggregateCmd) DeclareFiles(f *overwrite.Files) {
	f.MayReplace = func(out, in overwrite.File) bool { return out.Role == "--out" && in.Role == "--onto" && !c.Seal }
}

// DeclareFiles adds the witnesses of a bundle. With --aggregate, the output is an aggregate instead of a proof.
func (c *SubmitCmd) DeclareFiles(f *overwrite.Files) {
	f.Inputs = append(f.Inputs, overwrite.List("--bundle", c.Children...)...)
	for i, out := range f.Outputs {
		if c.Aggregate && out.Role == "--out" {
			f.Outputs[i].Kind = fileio.Kinds["aggregate"]
		}
	}
}

// ExpandArgument sets the flags that a single argument stands for. The arguments of --bundle stay as they are.
func (c *SubmitCmd) ExpandArgument(ctx *kong.Context) error {
	if c.Detach {
		if err := cli.RefuseFlags(ctx, "this flag waits for the proof, so it cannot be used with --detach", "wait", "out", "attach", "items-out", "items-dir"); err != nil {
			return err
		}
	}
	switch {
	case c.Bundle || len(c.Children) == 0:
		return nil
	case len(c.Children) > 1:
		return fmt.Errorf("unexpected argument %s: pass one NAME or witness file, or several witness files with --bundle", plaintext.Quote(c.Children[1]))
	}
	stem, err := offline.ExpandInput(ctx, c.Children[0])
	if err != nil {
		return err
	}
	c.Children, c.label = nil, circuitLabel(stem)
	switch {
	case c.Detach:
	case stem == "":
		return cli.RequireFlags(ctx, "out")
	case c.Aggregate:
		cli.DefaultFlag(ctx, "out", stem+".aggregate")
	default:
		cli.DefaultFlag(ctx, "out", stem+".proof")
	}
	return nil
}

// circuitLabel returns the last element of a NAME, or no label if a cluster would refuse that text.
func circuitLabel(name string) string {
	label := filepath.Base(name)
	if len(label) > fsm.MaxCircuitNameBytes || !utf8.ValidString(label) || strings.ContainsFunc(label, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return ""
	}
	return label
}
