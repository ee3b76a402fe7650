package validator

import (
	"context"
	"fmt"
	"slices"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// coveragePause lies between two looks at who holds which key.
const coveragePause = 250 * time.Millisecond

type proofsPreloadCmd struct {
	remote.Flags
	Backend string   `help:"Proving backend. Default: plonky3, which is the only backend." enum:"plonky3" default:"plonky3"`
	Family  []string `help:"Circuit families whose keys to load, separated by commas. Default: all families." placeholder:"FAMILY"`
	Wait    bool     `help:"Wait until every node has the keys, for up to ten minutes."`
}

func (c *proofsPreloadCmd) Help() string {
	return "The keys are derived once, and the other nodes download them.\n\nExamples:\n  rpp-node validator proofs " +
		"preload --backend plonky3 --wait --as me\n  rpp-node validator proofs preload --backend plonky3 --family " +
		"pruning --as me --json"
}

func (c *proofsPreloadCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Keys.Preload(ctx, connect.NewRequest(&rppv1.PreloadRequest{Families: c.Family}))
		if err != nil {
			return err
		}
		m := resp.Msg
		if c.Wait {
			if m.Keys, err = c.awaitKeys(ctx, e, to, m.Keys); err != nil {
				return err
			}
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(m))
		}
		fmt.Fprintf(e.Out, "%d keys derived, %d already present\n", m.Derived, m.Present)
		return keycmd.PrintCoverage(e.Out, m.Keys)
	})
}

// awaitKeys waits until every node holds the keys of the families.
func (c *proofsPreloadCmd) awaitKeys(ctx context.Context, e *cli.Env, to *caller.Caller, keys []*rppv1.KeyCoverage) ([]*rppv1.KeyCoverage, error) {
	n := terminal.NewNotes(e.Err)
	defer n.Clear()
	for last := ""; ; {
		ready, wanted := c.count(keys)
		if ready == wanted {
			return keys, nil
		}
		if now := fmt.Sprintf("%d of %d key copies are in place", ready, wanted); now != last {
			last = now
			n.Say(now)
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("%s after %s: %w", last, c.Timeout, ctx.Err())
		case <-time.After(coveragePause):
		}
		resp, err := to.Keys.Coverage(ctx, connect.NewRequest(&rppv1.CoverageRequest{}))
		if err != nil {
			return nil, err
		}
		keys = resp.Msg.Keys
	}
}

// count is how many copies of the families' keys there are to be, and how many are.
func (c *proofsPreloadCmd) count(keys []*rppv1.KeyCoverage) (ready, wanted int) {
	for _, k := range keys {
		if len(c.Family) > 0 && !slices.Contains(c.Family, k.Family) {
			continue
		}
		for _, state := range k.Nodes {
			wanted++
			if state == keycmd.Ready {
				ready++
			}
		}
	}
	return ready, wanted
}
