package offline

import (
	"fmt"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
)

// verifyAggregate verifies an aggregate, and the list of its inputs if there is one.
func (c *VerifyCmd) verifyAggregate(e *cli.Env, ctx *kong.Context, in *fileio.Input) error {
	if err := cli.RefuseFlags(ctx, "this flag cannot be used with an aggregate, whose keys are part of this software", "vk", "profile"); err != nil {
		return err
	}
	file, err := in.ReadAll(aggregate.MaxBytes)
	if err != nil {
		return err
	}
	set := aggregate.NewSet(c.ChainID)
	r, err := VerifyAggregate(set, file)
	if err != nil {
		return fmt.Errorf("%s: %w", c.Proof, err)
	}
	if floor := SecurityFloor(c.Floor, ""); !(r.Bits >= floor) {
		return fmt.Errorf("%w: %s: the aggregate has %.2f proven bits, but the minimum is %g (--security-floor)", exit.ErrRejected, c.Proof, r.Bits, floor)
	}
	if err := r.Verified.CheckMinVersion(c.MinVersion); err != nil {
		return fmt.Errorf("%w: %s: %w", exit.ErrRejected, c.Proof, err)
	}
	if c.Items != "" {
		items, err := fileio.Read(c.Items, aggregate.MaxItemsBytes)
		if err != nil {
			return err
		}
		if r.Inputs, err = set.CheckItems(r.Verified, items); err != nil {
			return fmt.Errorf("%s: %w", c.Items, err)
		}
	}
	e.Log.Info("verified", "program", r.Program, "leaves", r.Count, "chain_id", r.ChainID, "ms", r.VerifyMS, "bytes", r.FileBytes)
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	fmt.Fprintf(e.Out, "verified an aggregate of %s (%s), chain %d: %.1f ms, %d bytes\n", r.Proofs(), r.Program, r.ChainID, r.VerifyMS, r.FileBytes)
	return r.PrintStatement(e.Out)
}
