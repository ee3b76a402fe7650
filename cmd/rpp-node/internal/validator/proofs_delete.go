package validator

import (
	"context"
	"errors"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type proofsDeleteCmd struct {
	remote.Flags
	Jobs    []string `arg:"" optional:"" name:"job" help:"IDs of up to 1,024 finished jobs: all 64 hexadecimal digits, or at least the first 8."`
	Fetched bool     `help:"Delete every job of your own circuits whose proof you have fetched."`
	Tenant  string   `help:"For operators: the tenant whose jobs to delete." placeholder:"TENANT"`
}

func (c *proofsDeleteCmd) Help() string {
	return "The jobs disappear at once, and the voters delete their proofs and witnesses within three minutes. Another tenant that has " +
		"requested the same proof keeps it.\n\nExamples:\n  rpp-node validator proofs delete 9f2c... --as me\n" +
		"  rpp-node validator proofs delete --fetched --as me"
}

func (c *proofsDeleteCmd) Run(e *cli.Env) error {
	if c.Fetched == (len(c.Jobs) > 0) {
		return exit.UsageError(errors.New("specify either the jobs to delete, or --fetched"))
	}
	if err := cli.CleanIDs("job", c.Jobs); err != nil {
		return err
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		ids, err := jobIDs(ctx, to, c.Jobs)
		if err != nil {
			return err
		}
		resp, err := to.Tenants.DeleteJobs(ctx, connect.NewRequest(&rppv1.DeleteJobsRequest{Tenant: c.Tenant, Jobs: ids, Fetched: c.Fetched}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "deleted jobs: %d", resp.Msg.Deleted)
	})
}
