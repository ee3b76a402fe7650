package incident

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// Cmd is 'rpp-node incident', the group of commands for responding to a suspected invalid proof.
type Cmd struct {
	Contain incidentContainCmd `cmd:"" help:"Open an incident: freeze a circuit family, and verify its released proofs again."`
	Lift    incidentLiftCmd    `cmd:"" help:"End an incident, so that the cluster proves jobs of the frozen family again."`
	List    incidentListCmd    `cmd:"" help:"List all incidents, including those that have ended."`
	Export  incidentExportCmd  `cmd:"" help:"Collect the audit records, jobs, proofs, metrics and logs of an incident into a signed archive."`
	Report  incidentReportCmd  `cmd:"" help:"Write a report with the statistics of an incident and a post-mortem template."`
}

type incidentContainCmd struct {
	remote.Flags
	Family string   `required:"" help:"Circuit family to freeze, such as consensus."`
	Since  cli.Time `required:"" help:"Start of the period whose released proofs are verified again: a duration before now (such as 24h) or a timestamp." placeholder:"24h|TIME"`
	ID     string   `name:"id" help:"ID to give the incident. If you reuse the ID of an open incident, the proofs are verified again, and an earlier --since extends the period. Default: a generated ID." placeholder:"NAME"`
	Reason string   `help:"Reason for the incident, which is recorded for other operators." placeholder:"TEXT"`
}

func (c *incidentContainCmd) Help() string {
	return "Use this command if you suspect that the cluster has released an invalid proof. Within a second, the " +
		"family is frozen: no voter accepts its jobs or releases its proofs, and no device starts one of its " +
		"proofs. Jobs that were already accepted wait until you run 'rpp-node incident lift'.\n\nEvery voter then " +
		"verifies again the proofs that were released since the time in --since. The command lists each invalid " +
		"proof and the device that made it, and the cluster no longer serves that proof. The exit code is 1 if any" +
		" proof is invalid.\n\nExamples:\n  rpp-node incident contain --family consensus --since 24h --data a\n  " +
		"rpp-node incident contain --family consensus --since 2026-03-01T14:05:00Z --id ticket-17 --reason " +
		"\"forged quorum\" --data a"
}

func (c *incidentContainCmd) Run(e *cli.Env) error {
	return c.CallMany(func(ctx context.Context, to *caller.Caller) error { // The voters are silent while they verify.
		resp, err := to.Incidents.Contain(ctx, &rppv1.ContainRequest{
			Family: c.Family, SinceMs: c.Since.UnixMilli(), Id: c.ID, Reason: c.Reason,
		})
		if err != nil {
			return err
		}
		i := resp.Incident
		if !c.JSON {
			fmt.Fprintf(e.Out, "%s is frozen: incident %s\n", i.Family, i.Id)
		}
		suspects, final, err := Recheck(ctx, to, i.Id)
		if err != nil {
			return fmt.Errorf("%s stays frozen, but not all of its proofs were verified again: repeat this command with --id %s: %w", i.Family, i.Id, err)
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
			err = fmt.Errorf("%w: %d of %s %s invalid", exit.ErrRejected, len(suspects), output.Count(final.Proofs, "released proof"), output.Agree(len(suspects), "is", "are"))
		}
		return err
	})
}

// Recheck has the voters verify the proofs of an incident again, and waits until they have
// finished.
func Recheck(ctx context.Context, to *caller.Caller, id string) (suspects []*rppv1.Suspect, final *rppv1.Incident, err error) {
	err = to.Stream(ctx, rppv1connect.IncidentServiceRecheckProcedure, func(ctx context.Context) (err error) {
		suspects, final, err = recheckOnce(ctx, to, id)
		return err
	})
	return suspects, final, err
}

func recheckOnce(ctx context.Context, to *caller.Caller, id string) (suspects []*rppv1.Suspect, final *rppv1.Incident, err error) {
	stream, err := to.Incidents.Recheck(ctx, &rppv1.RecheckRequest{Id: id})
	if err != nil {
		return nil, nil, err
	}
	defer stream.Close()
	for m, err := range api.Messages(stream) {
		if err != nil {
			return nil, nil, err
		}
		if m.Suspect != nil {
			suspects = append(suspects, m.Suspect)
		}
		final = m.Incident
	}
	if final == nil {
		return nil, nil, fmt.Errorf("the leader's response ended before the verification was complete")
	}
	return suspects, final, nil
}

func (c *incidentContainCmd) print(e *cli.Env, i *rppv1.Incident, suspects []*rppv1.Suspect) error {
	fmt.Fprintf(e.Out, "%s released since %s %s verified again: %d invalid\n",
		output.Count(i.Proofs, "proof"), output.Timestamp(i.SinceMs), output.Agree(i.Proofs, "was", "were"), len(suspects))
	if i.Unchecked > 0 {
		fmt.Fprintf(e.Out, "%s could not be verified: no voter has a copy or was able to verify it\n", output.Count(i.Unchecked, "more proof"))
	}
	for _, id := range i.Aggregates {
		fmt.Fprintf(e.Out, "the aggregate of job %x may depend on these proofs\n", id)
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
	ID string `arg:"" name:"id" help:"ID of the incident, as shown by 'incident list'."`
}

func (c *incidentLiftCmd) Help() string {
	return "The jobs that were waiting are then proved and released. If a family has several open incidents, it stays" +
		" frozen until all of them are lifted.\n\nExample:\n  rpp-node incident lift ticket-17 --data a"
}

func (c *incidentLiftCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		before, err := to.Incidents.ListIncidents(ctx, &rppv1.ListIncidentsRequest{})
		if err != nil {
			return err
		}
		for _, i := range before.Incidents {
			if i.Id == c.ID && i.LiftedMs != 0 {
				fmt.Fprintf(e.Err, "note: incident %s was already lifted at %s, so nothing changes\n", i.Id, output.Timestamp(i.LiftedMs))
			}
		}
		resp, err := to.Incidents.Lift(ctx, &rppv1.LiftRequest{Id: c.ID})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "incident %s is over", resp.Incident.Id)
	})
}

type incidentListCmd struct{ remote.Flags }

func (c *incidentListCmd) Help() string {
	return "Example:\n  rpp-node incident list --data a"
}

func (c *incidentListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Incidents.ListIncidents(ctx, &rppv1.ListIncidentsRequest{})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		return printIncidents(e.Out, resp.Incidents)
	})
}

func printIncidents(w io.Writer, incidents []*rppv1.Incident) error {
	t := output.NewTable(w, "INCIDENT", "FAMILY", "SINCE", "CONTAINED", "LIFTED", "PROOFS", "SUSPECT", "REASON")
	for _, i := range incidents {
		proofs, suspects := fmt.Sprint(i.Proofs), fmt.Sprint(len(i.Suspects))
		if i.CheckedMs == 0 {
			proofs, suspects = "not verified", "unknown"
		} else if i.Unchecked > 0 {
			suspects += fmt.Sprintf(" (%d unknown)", i.Unchecked)
		}
		t.Row(i.Id, i.Family, output.Timestamp(i.SinceMs), output.Timestamp(i.AtMs), output.Timestamp(i.LiftedMs), proofs, suspects, i.Reason)
	}
	return t.Flush()
}
