package jobs

import (
	"context"
	"encoding/hex"
	"fmt"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
)

// HistoriesCmd manages a tenant's histories. 'proofs aggregate --history' creates and extends them.
type HistoriesCmd struct {
	List   historiesListCmd   `cmd:"" help:"List the histories."`
	Get    historiesGetCmd    `cmd:"" help:"Show the head of a history, what it states, and the earlier heads."`
	Fetch  historiesFetchCmd  `cmd:"" help:"Download the aggregate of a whole history."`
	Rewind historiesRewindCmd `cmd:"" help:"Move a history back to an earlier head, for example after a reorganisation of the chain."`
	Remove historiesRemoveCmd `cmd:"" help:"Remove a history."`
}

// historyFlags name a history.
type historyFlags struct {
	remote.Flags
	Name   string `arg:"" help:"Name of the history."`
	Tenant string `help:"For operators and auditors: the tenant that owns the history." placeholder:"TENANT"`
}

type historiesListCmd struct {
	remote.Flags
	Tenant string `help:"List only the histories of this tenant. Default: all histories that you are allowed to see."`
}

func (c *historiesListCmd) Help() string {
	return "HEAD is the job whose proof covers the whole history. APPENDING is the unfinished aggregation that extends it, if there " +
		"is one.\n\nExample:\n  rpp-node validator histories list --as me"
}

func (c *historiesListCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Aggregates.ListHistories(ctx, &rppv1.ListHistoriesRequest{Tenant: c.Tenant})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		t := output.NewTable(e.Out, "NAME", "TENANT", "PROOFS", "UPDATED", "HEAD", "APPENDING")
		for _, h := range resp.Histories {
			t.Row(h.Name, h.Tenant, h.Leaves, output.Timestamp(h.UpdatedMs), idCell(h.Head.GetId()), idCell(h.Appending))
		}
		return t.Flush()
	})
}

type historiesGetCmd struct{ historyFlags }

func (c *historiesGetCmd) Help() string {
	return "The command shows the cluster's answer. To verify the statement, use 'rpp-node validator histories fetch'.\n\nExample:\n" +
		"  rpp-node validator histories get main --as me"
}

func (c *historiesGetCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Tenant: c.Tenant, Name: c.Name})
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		h := resp.History
		t := output.NewTable(e.Out)
		t.Row("history", h.GetName())
		t.Row("  tenant", h.GetTenant())
		t.Row("  proofs", h.GetLeaves())
		t.Row("  updated", output.Timestamp(h.GetUpdatedMs()))
		if len(h.GetAppending()) > 0 {
			t.Row("  appending", fmt.Sprintf("aggregation %x", h.Appending))
		}
		if h.GetHead() == nil {
			return t.Flush()
		}
		t.Row("  head job", hex.EncodeToString(h.Head.Id))
		if err := t.Flush(); err != nil {
			return err
		}
		fmt.Fprintln(e.Out, "statement")
		if err := offline.PrintStatement(e.Out, offline.StatementOf(h.Head.Spec)); err != nil || len(h.Heads) < 2 {
			return err
		}
		fmt.Fprintln(e.Out)
		t = output.NewTable(e.Out, "APPEND", "PROOFS", "APPENDED", "EARLIER HEAD")
		for _, head := range h.Heads[1:] {
			t.Row(head.Appends, head.Leaves, output.Timestamp(head.AppendedMs), idCell(head.Job))
		}
		return t.Flush()
	})
}

type historiesFetchCmd struct {
	historyFlags
	sealFlags
	Out string `short:"o" help:"Aggregate file to write. Required." required:"" type:"output" replaces:"aggregate"`
	offline.ItemsFlags
	overwrite.Flag
}

func (c *historiesFetchCmd) Help() string {
	return "The aggregate is verified with its items before it is written, and the command prints what it states. Compare its roots and its " +
		"leaves with your own records. With --seal, the cluster proves one more step, and the history itself stays unsealed.\n\nExamples:\n" +
		"  rpp-node validator histories fetch main --items items -o main.aggregate --as me\n" +
		"  rpp-node validator histories fetch main --seal --hash keccak --items items -o small.aggregate --as me"
}

func (c *historiesFetchCmd) Run(e *cli.Env, line *kong.Context) error {
	seal, err := c.seal(line)
	if err != nil {
		return err
	}
	return runAggregation(e, &c.Flags, true, func(ctx context.Context, r *aggregationRun) error {
		h, err := r.to.HistoryWithHead(ctx, c.Tenant, c.Name)
		if err != nil {
			return err
		}
		r.out = c.Out
		r.items = &c.ItemsFlags
		if seal != "" {
			return r.submit(ctx, &rppv1.SubmitAggregationRequest{Tenant: c.Tenant, Seal: seal, Inputs: []*rppv1.AggregationInput{{Job: h.Head.Id}}})
		}
		stated, err := r.fetch(ctx, h.Head.Id)
		switch {
		case err != nil:
			return err
		case c.JSON:
			return output.WriteJSON(e.Out, &aggregationResult{Aggregate: stated})
		}
		return r.printWritten(stated)
	})
}

type historiesRewindCmd struct {
	historyFlags
	To string `required:"" help:"The head to return to, as 'histories get' lists it: all 64 hexadecimal digits, or at least the first 8." placeholder:"JOB"`
}

func (c *historiesRewindCmd) Help() string {
	return "A history keeps its last 64 earlier heads. The later appends are forgotten, so their proofs can be appended again. The command " +
		"is refused while an aggregation appends to the history.\n\nExample:\n  rpp-node validator histories rewind main --to 9f2c... --as me"
}

func (c *historiesRewindCmd) Run(e *cli.Env) error {
	typed := []string{c.To}
	if err := cli.CleanIDs("--to", typed); err != nil {
		return err
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		former, err := to.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Tenant: c.Tenant, Name: c.Name})
		if err != nil {
			return err
		}
		head, err := completeHead(typed[0], former.History)
		if err != nil {
			return err
		}
		resp, err := to.Aggregates.RewindHistory(ctx, &rppv1.RewindHistoryRequest{Tenant: c.Tenant, Name: c.Name, To: head})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "history %s has the head %x, and covers %d of its former %d proofs",
			plaintext.Quote(c.Name), head, resp.History.GetLeaves(), former.History.GetLeaves())
	})
}

type historiesRemoveCmd struct{ historyFlags }

func (c *historiesRemoveCmd) Help() string {
	return "The command is refused while an aggregation appends to the history. The head then expires like any other job, so fetch the " +
		"history first if you may need it.\n\nExample:\n  rpp-node validator histories remove main --as me"
}

func (c *historiesRemoveCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Aggregates.RemoveHistory(ctx, &rppv1.RemoveHistoryRequest{Tenant: c.Tenant, Name: c.Name})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "history %s is removed", plaintext.Quote(c.Name))
	})
}
