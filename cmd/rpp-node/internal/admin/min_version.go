package admin

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// clusterMinVersionCmd sets the cluster's minimum circuit version.
type clusterMinVersionCmd struct {
	remote.Flags
	Version uint32 `arg:"" help:"Lowest circuit version that a caller may accept; 1 leaves the choice to the caller."`
}

func (c *clusterMinVersionCmd) Help() string {
	return "A cluster never proves a superseded circuit version, and verifies a stored proof of one only if the caller passes --min-version. " +
		"This command refuses versions below the minimum even then. Released proofs can still be fetched. Under dual control, lowering the minimum needs approval.\n\n" +
		"Example:\n  rpp-node cluster min-version 2 --data a"
}

func (c *clusterMinVersionCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.SetMinVersion(ctx, &rppv1.SetMinVersionRequest{Version: c.Version})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "the minimum circuit version is %d; it was %d", resp.Version, resp.Former)
	})
}
