package incident

import (
	"context"
	"encoding/hex"
	"fmt"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// Cmd is for when something false was accepted.
type Cmd struct {
	Contain incidentContainCmd `cmd:"" help:"Freeze a family, and verify again what was released of it."`
	Lift    incidentLiftCmd    `cmd:"" help:"End an incident: its family is taken up again."`
	List    incidentListCmd    `cmd:"" help:"List incidents, those that are over too."`
	Export  incidentExportCmd  `cmd:"" help:"Pack what belongs to an incident: audit lines, jobs, proofs, metrics, logs."`
	Report  incidentReportCmd  `cmd:"" help:"Write its figures, and a post-mortem to fill in."`
}

type incidentContainCmd struct {
	remote.Flags
	Family string   `required:"" help:"Circuit family that is in doubt."`
	Since  cli.Time `required:"" help:"Proofs released from then on are in doubt: how long ago, or a time." placeholder:"24h|TIME"`
	ID     string   `name:"id" help:"Name of the incident; the cluster makes one up otherwise. The same again looks further back, and verifies anew." placeholder:"NAME"`
	Reason string   `help:"Why, for those who come later." placeholder:"TEXT"`
}

func (c *incidentContainCmd) Help() string {
	return "Within a second no voter accepts or releases anything of the family, and no device begins a proof of it. " +
		"What was accepted waits until 'rpp-node incident lift'. Then every voter verifies again what was released since; " +
		"whatever fails is listed with who made it, and is not handed out. Exit 1 if anything does.\n\n" +
		"Examples:\n  rpp-node incident contain --family consensus --since 24h --data a\n" +
		"  rpp-node incident contain --family consensus --since 2026-03-01T14:05:00Z --id ticket-17 --reason \"forged quorum\" --data a"
}

func (c *incidentContainCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Incidents.Contain(ctx, connect.NewRequest(&rppv1.ContainRequest{
			Family: c.Family, SinceMs: c.Since.UnixMilli(), Id: c.ID, Reason: c.Reason,
		}))
		if err != nil {
			return err
		}
		i := resp.Msg.Incident
		if !c.JSON {
			fmt.Fprintf(e.Out, "%s is frozen: incident %s\n", i.Family, i.Id)
		}
		suspects, final, err := Recheck(ctx, to, i.Id)
		if err != nil {
			return fmt.Errorf("%s stays frozen, but its proofs were not all verified again: run this again with --id %s: %w", i.Family, i.Id, err)
		}
		if c.JSON {
			list := []any{}
			for _, s := range suspects {
				list = append(list, output.ProtoJSON(s))
			}
			err = output.WriteJSON(e.Out, map[string]any{"incident": output.ProtoJSON(final), "suspects": list})
		} else {
			err = c.print(e, final, suspects)
		}
		if err == nil && len(suspects) > 0 {
			err = fmt.Errorf("%w: %d of %d released proofs are invalid", exit.ErrRejected, len(suspects), final.Proofs)
		}
		return err
	})
}

// Recheck follows the voters until all proofs are judged.
func Recheck(ctx context.Context, to *node.Caller, id string) (suspects []*rppv1.Suspect, final *rppv1.Incident, err error) {
	stream, err := to.Incidents.Recheck(ctx, connect.NewRequest(&rppv1.RecheckRequest{Id: id}))
	if err != nil {
		return nil, nil, err
	}
	defer stream.Close()
	for stream.Receive() {
		m := stream.Msg()
		if m.Suspect != nil {
			suspects = append(suspects, m.Suspect)
		}
		final = m.Incident
	}
	if err := stream.Err(); err != nil {
		return nil, nil, err
	}
	if final == nil {
		return nil, nil, fmt.Errorf("the leader ended early")
	}
	return suspects, final, nil
}

func (c *incidentContainCmd) print(e *cli.Env, i *rppv1.Incident, suspects []*rppv1.Suspect) error {
	fmt.Fprintf(e.Out, "%d proofs released since %s were verified again: %d invalid\n", i.Proofs, output.Timestamp(i.SinceMs), len(suspects))
	if i.Unchecked > 0 {
		fmt.Fprintf(e.Out, "%d could not be verified: no voter has them, or could judge them\n", i.Unchecked)
	}
	if len(suspects) == 0 {
		return nil
	}
	t := output.NewTable(e.Out, "JOB", "MADE BY", "VOTER", "CODE", "REASON")
	for _, s := range suspects {
		t.Row(hex.EncodeToString(s.Job), s.Assembler, s.Voter, s.Code, s.Reason)
	}
	return t.Flush()
}

type incidentLiftCmd struct {
	remote.Flags
	ID string `arg:"" name:"id" help:"As 'incident list' shows it."`
}

func (c *incidentLiftCmd) Help() string {
	return "Jobs that waited are proved and released. A family with two incidents is taken up again with the last of them.\n\n" +
		"Example:\n  rpp-node incident lift ticket-17 --data a"
}

func (c *incidentLiftCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		before, err := to.Incidents.ListIncidents(ctx, connect.NewRequest(&rppv1.ListIncidentsRequest{}))
		if err != nil {
			return err
		}
		for _, i := range before.Msg.Incidents {
			if i.Id == c.ID && i.LiftedMs != 0 {
				fmt.Fprintf(e.Err, "note: incident %s was already lifted at %s, so nothing changes\n", i.Id, output.Timestamp(i.LiftedMs))
			}
		}
		resp, err := to.Incidents.Lift(ctx, connect.NewRequest(&rppv1.LiftRequest{Id: c.ID}))
		if err != nil {
			return err
		}
		return c.Show(e, resp.Msg, "incident %s is over", resp.Msg.Incident.Id)
	})
}

type incidentListCmd struct{ remote.Flags }

func (c *incidentListCmd) Help() string {
	return "Example:\n  rpp-node incident list --data a"
}

func (c *incidentListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *node.Caller) error {
		resp, err := to.Incidents.ListIncidents(ctx, connect.NewRequest(&rppv1.ListIncidentsRequest{}))
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp.Msg))
		}
		t := output.NewTable(e.Out, "INCIDENT", "FAMILY", "SINCE", "CONTAINED", "LIFTED", "PROOFS", "SUSPECT", "REASON")
		for _, i := range resp.Msg.Incidents {
			t.Row(i.Id, i.Family, output.Timestamp(i.SinceMs), output.Timestamp(i.AtMs), output.Timestamp(i.LiftedMs), fmt.Sprint(i.Proofs), fmt.Sprint(len(i.Suspects)), i.Reason)
		}
		return t.Flush()
	})
}
