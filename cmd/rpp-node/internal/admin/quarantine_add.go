package admin

import (
	"context"
	"fmt"
	"strings"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type quarantineAddCmd struct {
	remote.Flags
	Kind    string `arg:"" help:"witness, spec, device or node." enum:"witness,spec,device,node"`
	Subject string `arg:"" help:"Digest of a witness, identifier of a job, name of a device (worker-1/0) or of a worker."`
	Tenant  string `help:"Of a spec: whose."`
	Reason  string `required:"" help:"Why, for those who come later." placeholder:"TEXT"`
}

func (c *quarantineAddCmd) Help() string {
	return "What is quarantined stays so until it is lifted, whoever leads and whatever is restarted. A witness is proved for nobody: " +
		"its jobs end, and new ones are refused. Name the witness by its digest, which 'validator proofs get' shows, or by the ID of a job that has it.\n\n" +
		"Examples:\n  rpp-node cluster quarantine add witness 5f3a... --reason \"forged ballots\" --data a\n" +
		"  rpp-node cluster quarantine add node worker-1 --reason \"wrong proofs\" --data a"
}

func (c *quarantineAddCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		subject := strings.TrimSpace(c.Subject)
		if c.Kind == "witness" || c.Kind == "spec" {
			subject = strings.ToLower(subject)
		}
		resp, err := to.Incidents.Quarantine(ctx, connect.NewRequest(&rppv1.QuarantineRequest{
			Kind: c.Kind, Subject: subject, Tenant: c.Tenant, Reason: c.Reason,
		}))
		if err != nil {
			return err
		}
		if resp.Msg.Warning != "" {
			fmt.Fprintf(e.Err, "warning: the entry was added, but it matches nothing yet: %s\n", resp.Msg.Warning)
		}
		if resolved := resp.Msg.Subject; resolved != "" && resolved != subject {
			subject = resolved + " of job " + subject
		}
		return c.Show(e, resp.Msg, "%s %s is set aside; %d jobs were ended by it", c.Kind, subject, resp.Msg.Ended)
	})
}
