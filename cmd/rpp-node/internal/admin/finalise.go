package admin

import (
	"context"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// clusterFinaliseCmd ends an upgrade.
type clusterFinaliseCmd struct {
	remote.Flags
	Force bool `help:"Also while workers are of a release that can't prove the new circuits."`
}

func (c *clusterFinaliseCmd) Help() string {
	return "Run it when every node runs the new release and all is well. Workers of an older one are named, and it is refused; with --force it goes on, and they get only jobs whose circuits they have. Until then voters may go back to the release before; afterwards a voter of that release stops at the first entry of the log that it cannot read.\n\nExample:\n  rpp-node cluster finalise --data a"
}

func (c *clusterFinaliseCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Cluster.Finalise(ctx, connect.NewRequest(&rppv1.FinaliseRequest{Force: c.Force}))
		if err != nil {
			return err
		}
		if r := resp.Msg; r.LogVersion == r.Former {
			return c.Show(e, r, "version %d of the log is in force; every voter reads it, and none later", r.LogVersion)
		}
		return c.Show(e, resp.Msg, "version %d of the log is in force", resp.Msg.LogVersion)
	})
}
