package jobs

import (
	"context"
	"fmt"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/keys"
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
	Wait    bool     `help:"Wait until every node has the keys and every device has loaded the keys that fit. The wait ends after ten minutes without progress; a longer --timeout raises that limit."`
	Strict  bool     `help:"Like --wait, but fail unless the cluster has a device and every device reports every key as loaded."`
}

func (c *proofsPreloadCmd) Help() string {
	return "The keys are derived once, and the other nodes download them. Each device then loads them into its memory, " +
		"and evicts other keys if it needs the memory. With --wait, the command fails if a device cannot load a key. It " +
		"warns of keys that do not fit, of devices that are still busy when the time is over, and of workers that " +
		"cannot report.\n\nExamples:\n  rpp-node validator proofs " +
		"preload --backend plonky3 --wait --as me\n  rpp-node validator proofs preload --backend plonky3 --family " +
		"pruning --as me --json"
}

func (c *proofsPreloadCmd) Run(e *cli.Env) error {
	wait := c.Wait || c.Strict
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		m, err := c.request(ctx, to)
		if err == nil && wait {
			err = c.await(ctx, e, to, m)
		}
		if err != nil {
			return err
		}
		if c.JSON {
			err = output.WriteJSON(e.Out, output.ProtoJSON(m))
		} else {
			fmt.Fprintf(e.Out, "%s derived, %d already present\n", output.Count(m.Derived, "key"), m.Present)
			err = keycmd.PrintCoverage(e.Out, m.Keys)
		}
		if err != nil || !wait {
			return err
		}
		return c.judge(e, m)
	})
}

func (c *proofsPreloadCmd) request(ctx context.Context, to *caller.Caller) (*rppv1.PreloadResponse, error) {
	return to.Keys.Preload(ctx, &rppv1.PreloadRequest{Families: c.Family})
}

// await updates m until every node holds the keys of the families and no device is loading them. It gives up when
// the counts stop improving. If only devices remain then, that is no error, because a job may occupy a device for hours.
func (c *proofsPreloadCmd) await(ctx context.Context, e *cli.Env, to *caller.Caller, m *rppv1.PreloadResponse) error {
	n := terminal.NewNotes(e.Err)
	defer n.Clear()
	limit := c.LongStallLimit()
	var mostReady, leastLoading int
	advanced := time.Now()
	for last := ""; ; {
		ready, wanted, loading := count(c.requested(m.Keys))
		if ready > mostReady || loading < leastLoading {
			mostReady = max(ready, mostReady)
			leastLoading = loading
			advanced = time.Now()
		}
		now := fmt.Sprintf("%d of %d key copies are in place", ready, wanted)
		switch {
		case ready == wanted && loading == 0:
			return nil
		case ready == wanted:
			now = fmt.Sprintf("%d key %s still being loaded into devices", loading, output.Agree(loading, "copy is", "copies are"))
		}
		if now != last {
			last = now
			n.Say(now)
		}
		err := c.refresh(ctx, to, m)
		switch late := time.Since(advanced) > limit.After; {
		case late && ready == wanted:
			return nil
		case late:
			return fmt.Errorf("%s, and no further copy has arrived within %s", last, limit)
		case err != nil:
			return err
		}
	}
}

// refresh reads the coverage into m after a pause. It repeats the request if a new leader does not know it.
func (c *proofsPreloadCmd) refresh(ctx context.Context, to *caller.Caller, m *rppv1.PreloadResponse) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(coveragePause):
	}
	resp, err := to.Keys.Coverage(ctx, &rppv1.CoverageRequest{})
	if err != nil {
		return err
	}
	forgotten := func(k *rppv1.KeyCoverage) bool { return resp.PreloadedMs[k.Family] < m.PreloadedMs }
	if !slices.ContainsFunc(c.requested(resp.Keys), forgotten) {
		m.Keys = resp.Keys
		return nil
	}
	again, err := c.request(ctx, to)
	if err == nil {
		m.Keys, m.PreloadedMs = again.Keys, again.PreloadedMs
	}
	return err
}

// requested selects the keys of the families that the command is for.
func (c *proofsPreloadCmd) requested(all []*rppv1.KeyCoverage) []*rppv1.KeyCoverage {
	return slices.DeleteFunc(slices.Clone(all), func(k *rppv1.KeyCoverage) bool {
		return len(c.Family) > 0 && !slices.Contains(c.Family, k.Family)
	})
}

// count returns how many copies of the keys the nodes hold, how many they should hold, and how many are being loaded.
func count(list []*rppv1.KeyCoverage) (ready, wanted, loading int) {
	for _, k := range list {
		for _, state := range k.Nodes {
			wanted++
			if state == keys.OnDisk {
				ready++
			}
		}
		for _, l := range k.Loads {
			if l.State == keys.Loading {
				loading++
			}
		}
	}
	return ready, wanted, loading
}

// judge warns of every key that is not known to be loaded. It returns an error if a device has failed to load a key,
// and with --strict after any warning.
func (c *proofsPreloadCmd) judge(e *cli.Env, m *rppv1.PreloadResponse) error {
	list := c.requested(m.Keys)
	var warnings []string
	if !slices.ContainsFunc(list, func(k *rppv1.KeyCoverage) bool { return len(k.Loads) > 0 }) {
		warnings = append(warnings, "no device has loaded the keys, because the leader knows of no running worker")
	}
	failed := false
	for _, g := range keycmd.Gaps(list) {
		warnings = append(warnings, g.String())
		failed = failed || g.State == keys.LoadFailed
	}
	for _, w := range warnings {
		_ = output.Line(e.Err, 0, "warning: %s", w)
	}
	if !failed && (!c.Strict || len(warnings) == 0) {
		return nil
	}
	err := fault.New(fault.CodeKeyMissing, "not every device has loaded the keys")
	err.Remedy = "see the warnings above, and the logs of the workers that they name"
	return err
}
