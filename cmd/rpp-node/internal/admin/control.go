package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// controlCmd is dual control.
type controlCmd struct {
	Show    controlShowCmd    `cmd:"" help:"Show the approvers and the open approval requests."`
	On      controlOnCmd      `cmd:"" help:"Turn dual control on: dangerous commands then need the approval of two of the named users."`
	Off     controlOffCmd     `cmd:"" help:"Turn dual control off: any operator can then run dangerous commands without approval."`
	Approve controlApproveCmd `cmd:"" help:"Approve a request to run a dangerous command."`
	Reject  controlRejectCmd  `cmd:"" help:"Reject a request, or withdraw your own request."`
}

type controlShowCmd struct{ remote.Flags }

func (c *controlShowCmd) Help() string {
	return "Example:\n  rpp-node cluster dual-control show --as me"
}

func (c *controlShowCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		m, err := to.Control.GetControl(ctx, &rppv1.GetControlRequest{})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(m))
		}
		fmt.Fprintf(e.Out, "%s\nyou are %s\n", formatPolicy(m.Approvers), m.Caller)
		if others := slices.DeleteFunc(m.Candidates, func(name string) bool { return slices.Contains(m.Approvers, name) }); len(others) > 0 {
			fmt.Fprintf(e.Out, "users who can be named as approvers: %s\n", strings.Join(others, ", "))
		}
		// No table: it would cut the very words that are to be approved.
		for _, r := range m.Requests {
			fmt.Fprintf(e.Out, "\n%s\n", formatRequest(r))
		}
		return nil
	})
}

func formatPolicy(approvers []string) string {
	if len(approvers) == 0 {
		return "dual control is off"
	}
	return "dual control is on: dangerous commands need the approval of two of " + strings.Join(approvers, ", ")
}

func formatRequest(r *rppv1.Approval) string {
	state, consents := "is waiting for approval", r.Consents
	if r.Approved {
		state = "is approved"
	}
	if r.Root {
		consents = append(slices.Clone(consents), "the root CA")
	}
	return fmt.Sprintf("request %d %s: %q\n  %s may run it once after approval, until %s\n  approved by %s",
		r.Id, state, r.Act, r.By, output.Timestamp(r.UntilMs), cmp.Or(strings.Join(consents, ", "), "no approver yet"))
}

type controlOnCmd struct {
	remote.Flags
	Approvers []string `arg:"" name:"approver" help:"Names or IDs of 2 to 16 operators or auditors who can approve requests, as shown by 'cluster dual-control show'." type:"id"`
}

func (c *controlOnCmd) Help() string {
	return "These actions then need approval: rotating keys, restoring a backup, finalising an upgrade, lowering the " +
		"minimum circuit version, enabling registered circuits or lowering their floors, lifting an incident or a quarantine, resuming a tenant, creating a token for a voter or an " +
		"operator, removing a voter, and changing the dual-control policy. The first time you run such a command, " +
		"it only opens an approval request. Run the command again after the request is approved. Freezing a family " +
		"with 'rpp-node incident contain' never needs approval.\n\nExample:\n  rpp-node cluster dual-control on " +
		"operator-5c1e0a77d2b94f03 auditor-91b7e2c04a6d3f58 --data a"
}

func (c *controlOnCmd) Run(e *cli.Env) error { return setApprovers(e, &c.Flags, c.Approvers) }

type controlOffCmd struct{ remote.Flags }

func (c *controlOffCmd) Help() string {
	return "Turning dual control off is a dangerous command, so it also needs approval.\n\nExample:\n  rpp-node " +
		"cluster dual-control off --data a"
}

func (c *controlOffCmd) Run(e *cli.Env) error { return setApprovers(e, &c.Flags, nil) }

func setApprovers(e *cli.Env, f *remote.Flags, names []string) error {
	for i, name := range names { // as they were copied from a list
		names[i] = strings.ToLower(strings.Trim(name, ", \t\r\n"))
	}
	return f.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Control.SetApprovers(ctx, &rppv1.SetApproversRequest{Approvers: names})
		if err != nil {
			return err
		}
		return f.Show(e, resp, "%s%s", formatPolicy(resp.Approvers), revokedTokens(resp.RevokedTokens))
	})
}

type controlApproveCmd struct {
	remote.Flags
	Request uint64 `arg:"" help:"Number of the request, as shown by 'cluster dual-control show'."`
	Root    string `help:"Approve with the root CA key in this file (root.sealed), so that no approvers are needed. Use this flag when too few approvers are left." placeholder:"FILE" type:"path"`
	PassphraseFlag
}

func (c *controlApproveCmd) Help() string {
	return "Read the request with 'cluster dual-control show' first. Approval does not run the command: the user who " +
		"made the request must run the command again.\n\nExamples:\n  rpp-node cluster dual-control approve 812 " +
		"--as me\n  rpp-node cluster dual-control approve 812 --root root.sealed --passphrase-file passphrase --as" +
		" me"
}

func (c *controlApproveCmd) Run(e *cli.Env) error {
	var root *identity.CA
	if c.Root != "" {
		sealed, err := ReadSealedRoot(c.Root)
		if err != nil {
			return err
		}
		if root, _, err = c.Unseal(sealed, c.Root); err != nil {
			return err
		}
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) (err error) {
		req := &rppv1.ApproveRequest{Id: c.Request}
		if root != nil {
			if req.RootSignature, err = caller.RootConsent(ctx, to, root, c.Request); err != nil {
				return err
			}
		}
		resp, err := to.Control.Approve(ctx, req)
		if err != nil {
			return err
		}
		return c.Show(e, resp, "%s", formatRequest(resp.Request))
	})
}

type controlRejectCmd struct {
	remote.Flags
	Request uint64 `arg:"" help:"Number of the request, as shown by 'cluster dual-control show'."`
}

func (c *controlRejectCmd) Help() string {
	return "Example:\n  rpp-node cluster dual-control reject 812 --as me"
}

func (c *controlRejectCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Control.Reject(ctx, &rppv1.RejectRequest{Id: c.Request})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "request %d is rejected: %q", c.Request, resp.Request.Act)
	})
}
