package incident

import (
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type diagProfileCmd struct {
	Target   string        `arg:"" help:"Name or ID of a node, such as w1, or the name of a device, such as w1/0." type:"id"`
	Out      string        `short:"o" required:"" help:"File to write the profile to." type:"output" replaces:"profile"`
	Heap     bool          `help:"Fetch a profile of the Go heap instead of a CPU profile."`
	Duration time.Duration `help:"How long to record the CPU profile, at most 5m. Default: 30s." default:"30s"`
	remote.Flags
	overwrite.Flag
}

func (c *diagProfileCmd) Help() string {
	return "The command needs an operator's identity. Proofs run in the processes of devices, so name a device to see the prover. " +
		"A profile has call stacks and counts, but no values of a witness. Read it with 'go tool pprof'.\n\nExamples:\n" +
		"  rpp-node diag profile w1/0 --duration 10s -o cpu.pprof --data a\n" +
		"  rpp-node diag profile a --heap -o heap.pprof --data a"
}

// profileResult is what the command prints with --json.
type profileResult struct {
	Target string `json:"target"`
	Kind   string `json:"kind"`
	File   string `json:"file"`
	Bytes  int    `json:"bytes"`
}

func (c *diagProfileCmd) Run(e *cli.Env) error {
	req := &rppv1.ProfileRequest{Target: c.Target, Kind: "heap"}
	limit := c.StallLimit()
	if !c.Heap {
		req.Kind = "cpu"
		req.DurationMs = c.Duration.Milliseconds()
		limit.After += max(c.Duration, 0)
		limit.Name = "--timeout plus --duration"
	}
	return c.CallUnbounded(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Profile(api.WithStallLimit(ctx, limit), req)
		if err != nil {
			return err
		}
		if err := fileio.Write(c.Out, resp.Profile); err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, profileResult{Target: c.Target, Kind: req.Kind, File: c.Out, Bytes: len(resp.Profile)})
		}
		_, err = fmt.Fprintf(e.Out, "Wrote the profile of %s. To read it, run: go tool pprof -top %s\n", c.Target, cli.ShellQuote(c.Out))
		return err
	})
}
