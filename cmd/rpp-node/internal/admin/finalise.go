package admin

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// clusterFinaliseCmd ends an upgrade.
type clusterFinaliseCmd struct {
	remote.Flags
	Force bool `help:"Finalise even if some workers run an older version that cannot prove the new circuits."`
}

func (c *clusterFinaliseCmd) Help() string {
	return "Run this command when every node runs the new version and the cluster works correctly. If some workers " +
		"still run an older version, the command lists them and fails. With --force it continues, and those " +
		"workers get only the jobs whose circuits they have.\n\nUntil you finalise, you can roll voters back to " +
		"the previous version. Afterwards, a voter with the previous version stops at the first entry of the Raft " +
		"log that it cannot read.\n\nExample:\n  rpp-node cluster finalise --data a"
}

func (c *clusterFinaliseCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Finalise(ctx, &rppv1.FinaliseRequest{Force: c.Force})
		if err != nil {
			return err
		}
		if r := resp; r.LogVersion == r.Former {
			return c.Show(e, r, "log version %d is already in use; it is the newest version that every voter has reported it can read", r.LogVersion)
		}
		return c.Show(e, resp, "log version %d is now in use", resp.LogVersion)
	})
}
