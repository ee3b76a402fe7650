package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/cmd/rpp-node/internal/rootca"
)

// controlCmd is dual control.
type controlCmd struct {
	Show    controlShowCmd    `cmd:"" help:"Show who approves, and what waits for them."`
	On      controlOnCmd      `cmd:"" help:"Name the people of whom two must want a dangerous act."`
	Off     controlOffCmd     `cmd:"" help:"Let every operator act alone."`
	Approve controlApproveCmd `cmd:"" help:"Agree to a request."`
	Reject  controlRejectCmd  `cmd:"" help:"Refuse a request, or take your own back."`
}

type controlShowCmd struct{ remote.Flags }

func (c *controlShowCmd) Help() string {
	return "Example:\n  rpp-node cluster dual-control show --as me"
}

func (c *controlShowCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Control.GetControl(ctx, connect.NewRequest(&rppv1.GetControlRequest{}))
		if err != nil {
			return err
		}
		m := resp.Msg
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(m))
		}
		fmt.Fprintf(e.Out, "%s\nyou are %s\n", formatPolicy(m.Approvers), m.Caller)
		if others := slices.DeleteFunc(m.Candidates, func(name string) bool { return slices.Contains(m.Approvers, name) }); len(others) > 0 {
			fmt.Fprintf(e.Out, "may be named: %s\n", strings.Join(others, ", "))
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
	return "dual control is on: two of " + strings.Join(approvers, ", ")
}

func formatRequest(r *rppv1.Approval) string {
	state, consents := "waits", r.Consents
	if r.Approved {
		state = "is approved"
	}
	if r.Root {
		consents = append(slices.Clone(consents), "the root")
	}
	return fmt.Sprintf("request %d %s: %q\n  for %s to do once, until %s\n  wanted by %s",
		r.Id, state, r.Act, r.By, output.Timestamp(r.UntilMs), cmp.Or(strings.Join(consents, ", "), "no approver"))
}

type controlOnCmd struct {
	remote.Flags
	Approvers []string `arg:"" name:"approver" help:"Two to 16 operators or auditors, as 'dual-control show' names them."`
}

func (c *controlOnCmd) Help() string {
	return "Dangerous are: rotating keys, restoring, finalising, lifting an incident or a quarantine, tokens for voters and operators, " +
		"removing a voter, and changing this policy. Such a command opens a request; when it is approved, run the command again. " +
		"Containment never waits.\n\n" +
		"Example:\n  rpp-node cluster dual-control on operator-5c1e0a77d2b94f03 auditor-91b7e2c04a6d3f58 --data a"
}

func (c *controlOnCmd) Run(e *cli.Env) error { return setApprovers(e, &c.Flags, c.Approvers) }

type controlOffCmd struct{ remote.Flags }

func (c *controlOffCmd) Help() string {
	return "This needs approval itself.\n\nExample:\n  rpp-node cluster dual-control off --data a"
}

func (c *controlOffCmd) Run(e *cli.Env) error { return setApprovers(e, &c.Flags, nil) }

func setApprovers(e *cli.Env, f *remote.Flags, names []string) error {
	for i, name := range names { // as they were copied from a list
		names[i] = strings.ToLower(strings.Trim(name, ", \t\r\n"))
	}
	return f.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Control.SetApprovers(ctx, connect.NewRequest(&rppv1.SetApproversRequest{Approvers: names}))
		if err != nil {
			return err
		}
		return f.Show(e, resp.Msg, "%s%s", formatPolicy(resp.Msg.Approvers), revokedTokens(resp.Msg.RevokedTokens))
	})
}

type controlApproveCmd struct {
	remote.Flags
	Request uint64 `arg:"" help:"Its number, as 'dual-control show' lists it."`
	Root    string `help:"Sealed root: approve in place of all approvers, when too few of them are left." placeholder:"FILE" type:"path"`
	rootca.PassphraseFlag
}

func (c *controlApproveCmd) Help() string {
	return "Read the request with 'dual-control show' first. Nothing happens until who asked runs the command again.\n\n" +
		"Examples:\n  rpp-node cluster dual-control approve 812 --as me\n" +
		"  rpp-node cluster dual-control approve 812 --root root.sealed --passphrase-file passphrase --as me"
}

func (c *controlApproveCmd) Run(e *cli.Env) error {
	var root *identity.CA
	if c.Root != "" {
		sealed, err := rootca.ReadSealedRoot(c.Root)
		if err != nil {
			return err
		}
		if root, _, err = c.Unseal(sealed, c.Root); err != nil {
			return err
		}
	}
	return c.Call(func(ctx context.Context, to *node.Caller) (err error) {
		req := &rppv1.ApproveRequest{Id: c.Request}
		if root != nil {
			if req.RootSignature, err = node.RootConsent(ctx, to, root, c.Request); err != nil {
				return err
			}
		}
		resp, err := to.Control.Approve(ctx, connect.NewRequest(req))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "%s", formatRequest(resp.Msg.Request))
	})
}

type controlRejectCmd struct {
	remote.Flags
	Request uint64 `arg:"" help:"Its number, as 'dual-control show' lists it."`
}

func (c *controlRejectCmd) Help() string {
	return "Example:\n  rpp-node cluster dual-control reject 812 --as me"
}

func (c *controlRejectCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Control.Reject(ctx, connect.NewRequest(&rppv1.RejectRequest{Id: c.Request}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "request %d is void: %q", c.Request, resp.Msg.Request.Act)
	})
}
