package offline

import (
	"fmt"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/container"
)

// verifyAggregate verifies an aggregate, and its items if there are any.
func (c *VerifyCmd) verifyAggregate(e *cli.Env, ctx *kong.Context, in *fileio.Input) error {
	if err := cli.RefuseFlags(ctx, "this flag cannot be used with an aggregate, whose keys are part of this software", "vk", "profile"); err != nil {
		return err
	}
	e.WarnFlags(ctx, "for an aggregate, whose keys are part of this software", "keys")
	e.WarnFlags(ctx, "for an aggregate, whose output is always complete", "verbose")
	file, err := in.ReadAll(aggregate.MaxBytes)
	if err != nil {
		return err
	}
	r, err := VerifyAggregate(aggregate.NewSet(c.ChainID), file, c.ItemsFlags)
	if err != nil {
		return fmt.Errorf("%s: %w%s", c.Proof, err, chainHint(file, c.ChainID))
	}
	if floor := SecurityFloor(c.Floor, ""); !(r.Bits >= floor) {
		return fmt.Errorf("%w: %s: the aggregate has %.2f proven bits, but the minimum is %g (--security-floor)", exit.ErrRejected, c.Proof, r.Bits, floor)
	}
	if err := r.CheckMinVersion(c.MinVersion); err != nil {
		return fmt.Errorf("%w: %s: %w", exit.ErrRejected, c.Proof, err)
	}
	r.Warn(e.Err)
	e.Log.Info("verified", "program", r.Program, "leaves", r.Count, "chain_id", r.ChainID, "ms", r.VerifyMS, "bytes", r.FileBytes)
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	fmt.Fprintf(e.Out, "verified an aggregate of %s (%s), chain %d: %.1f ms, %d bytes\n", r.Proofs(), r.Program, r.ChainID, r.VerifyMS, r.FileBytes)
	return r.PrintStatement(e.Out)
}

// chainHint is the end of the error for an aggregate or a proof file of another chain. For other files it is empty.
func chainHint(file []byte, expected uint64) string {
	chain := expected
	if f, err := aggregate.Decode(file); err == nil {
		chain = f.ChainID
	} else if f, err := container.Decode(file); err == nil && !f.IsRegistered() {
		chain = f.ChainID
	}
	if chain == expected {
		return ""
	}
	return fmt.Sprintf("; if you expect chain %d, pass --chain-id %[1]d", chain)
}
