package admin

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type clusterRemoveCmd struct {
	remote.Flags
	Node string   `arg:"" help:"Name or ID of the node or user. You can also revoke an ID that is not in the member list." type:"id"`
	More []string `arg:"" optional:"" help:"Names or IDs of more members to remove." type:"id"`

	Force bool `help:"Remove a voter even if it may have the only copy of a proof, a witness or a circuit. Use this only if its disk is lost, or if the voter is compromised."`

	KeepOperator bool `help:"Keep the operator whose key is in the voter's data directory, because a copy of that identity is in use elsewhere."`
}

func (c *clusterRemoveCmd) Help() string {
	return "Before it removes a voter, the command waits until its files are safe on the other voters. That wait has no limit " +
		"unless you give --timeout.\n\n" +
		"The operator in a voter's data directory is removed with the voter, unless you call as that operator. Its pool tokens " +
		"become your tokens, unless you give --force.\n\n" +
		"A removed node can join again only with a new token and an empty data directory. Removing an operator " +
		"also revokes the unused tokens that the operator created, including pool tokens. With --json, the command" +
		" prints one object for each member.\n\nExamples:\n  rpp-node cluster remove voter-3 --data a\n  rpp-node " +
		"cluster remove worker-1 worker-2 --data a"
}

func (c *clusterRemoveCmd) Run(e *cli.Env, line *kong.Context) error {
	for _, name := range append([]string{c.Node}, c.More...) {
		err := c.CallMany(func(ctx context.Context, to *caller.Caller) error {
			if cli.HasFlag(line, "timeout") { // The user has set a deadline for the whole wait.
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, c.Timeout)
				defer cancel()
			}
			return c.remove(ctx, e, to, name)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// remove repeats one request while the voters are copying files, and shows their progress.
func (c *clusterRemoveCmd) remove(ctx context.Context, e *cli.Env, to *caller.Caller, name string) error {
	req := &rppv1.RemoveRequest{Node: name, Force: c.Force, NoWait: true, KeepOperator: c.KeepOperator}
	ctx = api.WithHeader(ctx, api.HeaderRequestID, rand.Text())
	var shown string
	for {
		resp, err := to.Cluster.Remove(ctx, req)
		if err == nil {
			return c.report(e, name, resp)
		}
		obstacle := fault.Of(err)
		deadline, limited := ctx.Deadline()
		if obstacle.Code != fault.CodeFilesMissing || obstacle.RetryAfter == 0 || limited && time.Until(deadline) < 2*obstacle.RetryAfter {
			return err
		}
		if obstacle.Message != shown {
			shown = obstacle.Message
			_ = output.Line(e.Err, 0, "waiting: %s", shown) // The removal does not depend on its progress report.
		}
		select {
		case <-time.After(obstacle.RetryAfter):
		case <-ctx.Done():
			return err
		}
	}
}

func (c *clusterRemoveCmd) report(e *cli.Env, name string, r *rppv1.RemoveResponse) error {
	if r.NotMember {
		return c.Show(e, r, "no member has the ID %s; any certificate with that ID is revoked", name)
	}
	return c.Show(e, r, "%s is removed%s%s", name, revokedTokens(r.RevokedTokens), describeOperator(r))
}

// describeOperator returns a further line about the operator in a removed voter's data directory, or "".
func describeOperator(r *rppv1.RemoveResponse) string {
	switch {
	case r.Operator == "":
		return ""
	case r.OperatorKept == "":
		return fmt.Sprintf("\n%s, whose key is in its data directory, is removed too", r.Operator)
	}
	return fmt.Sprintf("\nits data directory still gives access as %[1]s, because %[2]s: erase that directory, or run 'rpp-node cluster remove %[1]s'",
		r.Operator, r.OperatorKept)
}
