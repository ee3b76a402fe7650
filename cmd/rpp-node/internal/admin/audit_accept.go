package admin

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type auditAcceptCmd struct {
	remote.Flags
	Node   string `arg:"" help:"Name or ID of the voter or worker." type:"id"`
	Reason string `required:"" help:"The cause of the loss, for the audit log." placeholder:"TEXT"`
}

func (c *auditAcceptCmd) Help() string {
	return "A node is unhealthy if its audit log lacks the record that the cluster has anchored. A disk that was rolled back to " +
		"a snapshot looks the same as a log that an intruder has rewritten, so run this command only if you know the cause. " +
		"Otherwise, replace the node.\n\nThe node must be running. It becomes healthy, and its log is anchored again within " +
		"a minute. Every voter records the command with the lost anchor, and 'audit verify' shows that record. Under dual " +
		"control, the command needs approval.\n\nExample:\n  rpp-node audit accept voter-2 --reason 'restored from a snapshot' --as operator"
}

func (c *auditAcceptCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Audit.AcceptLoss(ctx, &rppv1.AcceptLossRequest{Node: c.Node, Reason: c.Reason})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "the loss of record %d is accepted; the audit log of %s is anchored again within a minute", resp.LostSequence, resp.Node)
	})
}
