package jobs

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// AggregationsCmd manages the aggregations that 'proofs aggregate' has submitted.
type AggregationsCmd struct {
	Get    aggregationsGetCmd    `cmd:"" help:"Show the state of an aggregation, and its tree of jobs."`
	Watch  aggregationsWatchCmd  `cmd:"" help:"Print the progress of an aggregation until it ends."`
	List   aggregationsListCmd   `cmd:"" help:"List aggregations, newest first."`
	Cancel aggregationsCancelCmd `cmd:"" help:"Cancel an aggregation, but not its inputs."`
	Fetch  aggregationsFetchCmd  `cmd:"" help:"Wait for an aggregation, and download its aggregate."`
}

// aggregationFlags name an aggregation.
type aggregationFlags struct {
	remote.Flags
	Aggregation string `arg:"" help:"Aggregation ID: all 64 hexadecimal digits, or at least the first 8."`
}

// id returns the whole ID.
func (f *aggregationFlags) id(ctx context.Context, from *caller.Caller) ([]byte, error) {
	typed := []string{f.Aggregation}
	if err := cli.CleanIDs("aggregation", typed); err != nil {
		return nil, err
	}
	if len(typed[0]) == cli.IDDigits {
		return hex.DecodeString(typed[0])
	}
	resp, err := from.Aggregates.List(ctx, &rppv1.ListAggregationsRequest{Limit: api.ListCountMax, IdPrefix: typed[0]})
	if err != nil {
		return nil, err
	}
	var known [][]byte
	for _, a := range resp.Aggregations {
		known = append(known, a.Id)
	}
	return cli.CompleteID("aggregation", typed[0], known, fault.CodeNoAggregation)
}

// get finds the aggregation.
func (f *aggregationFlags) get(ctx context.Context, from *caller.Caller, tree bool) (*rppv1.GetAggregationResponse, error) {
	id, err := f.id(ctx, from)
	if err != nil {
		return nil, err
	}
	resp, err := from.Aggregates.Get(ctx, &rppv1.GetAggregationRequest{Id: id, Tree: tree})
	if err != nil {
		return nil, err
	}
	return resp, caller.SameAggregation(id, resp.Aggregation)
}

type aggregationsGetCmd struct{ aggregationFlags }

func (c *aggregationsGetCmd) Help() string {
	return "The tree lists the inputs, and then each node after its children. A node gets its job when its children are released. " +
		"'rpp-node jobs show' shows the details of each job.\n\nExample:\n  rpp-node validator aggregations get 5d1e08c4 --as me"
}

func (c *aggregationsGetCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		m, err := c.get(ctx, to, true)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(m))
		}
		if err := printAggregation(e.Out, m.Aggregation); err != nil {
			return err
		}
		fmt.Fprintln(e.Out)
		return printTree(e.Out, m.Tree)
	})
}

func printAggregation(w io.Writer, a *rppv1.Aggregation) error {
	fmt.Fprintf(w, "%x\n", a.Id)
	t := output.NewTable(w)
	t.Row("  state", StateName(a.State))
	t.Row("  progress", aggregationProgress(a))
	if a.Held != "" {
		t.Row("  paused", a.Held)
	}
	t.Row("  tenant", a.Tenant)
	t.Row("  proofs", a.Leaves)
	if a.History != "" {
		t.Row("  history", a.History)
	}
	if a.Seal != "" {
		t.Row("  seal", a.Seal)
	}
	t.Row("  set", hex.EncodeToString(a.Set))
	t.Row("  root job", hex.EncodeToString(a.Root))
	printTimes(t, a.AcceptedMs, a.FinishedMs)
	if a.Code != "" {
		t.Row("  code", a.Code)
		t.Row("  reason", a.Reason)
		t.Row("  remedy", a.Remedy)
	}
	return t.Flush()
}

// printTree prints a row for each input and each node. The rows are numbered from 1, like the inputs in an error.
func printTree(w io.Writer, tree []*rppv1.TreeEntry) error {
	t := output.NewTable(w, "NUMBER", "KIND", "OF", "JOB", "STATE", "DEVICE", "TOOK")
	for i, entry := range tree {
		var of []string
		for _, place := range entry.Children {
			of = append(of, fmt.Sprint(place+1))
		}
		if len(of) == 0 && entry.Family != "" {
			of = append(of, entry.Family+"/"+entry.Variant)
		}
		if entry.Loose {
			of = append(of, "loose")
		}
		state, took := StateName(entry.State), ""
		switch {
		case entry.State != rppv1.JobState_JOB_STATE_UNSPECIFIED:
		case len(entry.Job) == 0 || i == len(tree)-1: // The ID of the root is known in advance.
			state = "not submitted"
		default:
			state = "expired"
		}
		if entry.FinishedMs != 0 {
			took = (time.Duration(entry.FinishedMs-entry.AcceptedMs) * time.Millisecond).String()
		}
		t.Row(i+1, entry.Kind, strings.Join(of, ", "), idCell(entry.Job), state, entry.Device, took)
	}
	return t.Flush()
}

type aggregationsWatchCmd struct {
	aggregationFlags
	watchFlags
}

func (c *aggregationsWatchCmd) Help() string {
	return "The exit code is 0 if the aggregate is released; otherwise it depends on the aggregation's error code. With --json, each " +
		"change is printed as one line.\n\nExample:\n  rpp-node validator aggregations watch 5d1e08c4 --as me"
}

func (c *aggregationsWatchCmd) Run(e *cli.Env) error {
	var id []byte
	return c.watch(&c.Flags, "aggregation", func(ctx context.Context, to *caller.Caller) error {
		m, err := c.get(ctx, to, false)
		id = m.GetAggregation().GetId()
		return err
	}, func(ctx context.Context, to *caller.Caller) error {
		lines := json.NewEncoder(e.Out)
		a, err := to.WatchAggregation(ctx, id, func(now *rppv1.Aggregation) error {
			if c.JSON {
				return lines.Encode(output.ProtoJSON(now))
			}
			return output.Line(e.Out, 0, "%s", AggregationNote(now))
		})
		if err != nil {
			return err
		}
		return AggregationError(a)
	})
}

type aggregationsListCmd struct {
	remote.Flags
	Tenant string `help:"List only the aggregations of this tenant. Default: all aggregations that you are allowed to see."`
	State  string `help:"List only aggregations in this state: running, released (or done), failed or cancelled. Default: all states." enum:"running,released,done,failed,cancelled," default:""`
	Limit  int    `help:"Maximum number of aggregations to list, at most 1000. Default: 100." default:"100"`
}

func (c *aggregationsListCmd) Help() string {
	return "INPUTS and NODES show how many are released, and how many there are.\n\nExample:\n  rpp-node validator aggregations list --state running --as me"
}

func (c *aggregationsListCmd) Run(e *cli.Env) error {
	if c.Limit < 1 || c.Limit > api.ListCountMax {
		return exit.UsageError(fmt.Errorf("--limit: %d, but it must be from 1 to %d", c.Limit, api.ListCountMax))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Aggregates.List(ctx, &rppv1.ListAggregationsRequest{Tenant: c.Tenant, State: stateNamed(c.State), Limit: uint32(c.Limit)})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		t := output.NewTable(e.Out, "AGGREGATION", "TENANT", "STATE", "ACCEPTED", "INPUTS", "NODES", "SEAL", "HISTORY")
		for _, a := range resp.Aggregations {
			t.Row(idCell(a.Id), a.Tenant, StateName(a.State), output.Timestamp(a.AcceptedMs),
				fmt.Sprintf("%d/%d", a.InputsReleased, a.Inputs), fmt.Sprintf("%d/%d", a.NodesReleased, a.Nodes), a.Seal, a.History)
		}
		if err := t.Flush(); err != nil || int(resp.Total) <= len(resp.Aggregations) {
			return err
		}
		_, err = fmt.Fprintf(e.Err, "these are the newest %d of %d aggregations; see --limit\n", len(resp.Aggregations), resp.Total)
		return err
	})
}

type aggregationsCancelCmd struct{ aggregationFlags }

func (c *aggregationsCancelCmd) Help() string {
	return "If you submit the same aggregation again, it reuses the nodes that were released.\n\nExample:\n  rpp-node validator aggregations cancel 5d1e08c4 --as me"
}

func (c *aggregationsCancelCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		id, err := c.id(ctx, to)
		if err != nil {
			return err
		}
		resp, err := to.Aggregates.Cancel(ctx, &rppv1.CancelAggregationRequest{Id: id})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "aggregation %x %s", id, statePhrase(resp.GetAggregation().GetState()))
	})
}

type aggregationsFetchCmd struct {
	aggregationFlags
	Out string `short:"o" help:"Aggregate file to write. Required." required:"" type:"output" replaces:"aggregate"`
	offline.ItemsFlags
	overwrite.Flag
}

func (c *aggregationsFetchCmd) Help() string {
	return "The aggregate is verified with its items before it is written, and the command prints what it states.\n\nExample:\n" +
		"  rpp-node validator aggregations fetch 5d1e08c4 --items items.json -o block.aggregate --as me"
}

func (c *aggregationsFetchCmd) Run(e *cli.Env) error {
	return runAggregation(e, &c.Flags, false, func(ctx context.Context, r *aggregationRun) error {
		m, err := c.get(ctx, r.to, false)
		if err != nil {
			return err
		}
		r.out, r.items = c.Out, &c.ItemsFlags
		return r.finish(ctx, m.Aggregation, true)
	})
}
