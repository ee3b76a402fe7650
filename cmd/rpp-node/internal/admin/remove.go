package admin

import (
	"context"
	"time"

	"connectrpc.com/connect"
	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type clusterRemoveCmd struct {
	remote.Flags
	Node string   `arg:"" help:"Name or ID of the node or user. You can also revoke an ID that is not in the member list."`
	More []string `arg:"" optional:"" help:"Names or IDs of more members to remove."`

	Force bool `help:"Remove a voter even if it may have the only copy of a proof, a witness or a circuit. Use this only if its disk is lost, or if the voter is compromised."`
}

func (c *clusterRemoveCmd) Help() string {
	return "Before it removes a voter, the command waits until its files are safe on the other voters. That wait has no limit " +
		"unless you give --timeout.\n\n" +
		"A removed node can join again only with a new token and an empty data directory. Removing an operator " +
		"also revokes the unused tokens that the operator created, including pool tokens. With --json, the command" +
		" prints one object for each member.\n\nExamples:\n  rpp-node cluster remove voter-3 --data a\n  rpp-node " +
		"cluster remove worker-1 worker-2 --data a"
}

func (c *clusterRemoveCmd) Run(e *cli.Env, line *kong.Context) error {
	for _, name := range append([]string{c.Node}, c.More...) {
		if err := c.removeWhenCopied(e, name, cli.HasFlag(line, "timeout")); err != nil {
			return err
		}
	}
	return nil
}

// removeWhenCopied repeats the removal while the voters are copying files, and shows their progress.
func (c *clusterRemoveCmd) removeWhenCopied(e *cli.Env, name string, limited bool) error {
	ctx, stop := cli.SignalContext()
	defer stop()
	var shown string
	for began := time.Now(); ; {
		err := c.remove(e, name)
		if !fault.Is(err, fault.CodeFilesMissing) {
			return err
		}
		obstacle := fault.Of(err)
		if obstacle.RetryAfter == 0 || limited && time.Since(began)+obstacle.RetryAfter > c.Timeout {
			return err
		}
		if obstacle.Message != shown {
			shown = obstacle.Message
			_ = output.Line(e.Err, 0, "waiting: %s", shown) // The removal does not depend on its progress report.
		}
		select {
		case <-time.After(obstacle.RetryAfter):
		case <-ctx.Done():
			return remote.ContextError(ctx, err)
		}
	}
}

func (c *clusterRemoveCmd) remove(e *cli.Env, name string) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Cluster.Remove(ctx, connect.NewRequest(&rppv1.RemoveRequest{Node: name, Force: c.Force, NoWait: true}))
		if err != nil {
			return err
		}
		if resp.Msg.NotMember {
			return c.Show(e, resp.Msg, "no member has the ID %s; any certificate with that ID is revoked", name)
		}
		return c.Show(e, resp.Msg, "%s is removed%s", name, revokedTokens(resp.Msg.RevokedTokens))
	})
}
