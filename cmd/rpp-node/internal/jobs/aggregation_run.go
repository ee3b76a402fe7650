package jobs

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/aggregate"
)

// aggregationRun takes a command from the submission of an aggregation to its file.
type aggregationRun struct {
	*remote.Flags
	env   *cli.Env
	notes *terminal.Notes
	to    *caller.Caller

	wait     bool
	newJobs  int                 // that the command has submitted as inputs
	head     *rppv1.ExpectedHead // the condition of an append, or nil
	out      string              // the file to write, if it is not empty
	itemsOut offline.ItemsOutFlags
	items    *offline.ItemsFlags // to check against the result; nil if the command itself names the inputs

	appended *appendResult // set when the cluster has accepted an append
}

// aggregationResult is what --json prints. A part that the command does not have is null.
type aggregationResult struct {
	Aggregation any                      `json:"aggregation"`
	Existing    bool                     `json:"existing"`
	Aggregate   *offline.AggregateResult `json:"aggregate"`
	History     *appendResult            `json:"history"`
}

// runAggregation connects to the cluster, and runs do until it returns or a signal arrives.
func runAggregation(e *cli.Env, f *remote.Flags, waitOnOverload bool, do func(context.Context, *aggregationRun) error) error {
	to, err := f.OpenWith(waitOnOverload)
	if err != nil {
		return err
	}
	defer to.Close()
	ctx, stop := cli.SignalContext()
	defer stop()
	r := &aggregationRun{Flags: f, env: e, notes: terminal.NewNotes(e.Err), to: to}
	defer r.notes.KeepAlive()()
	return remote.ContextError(ctx, f.ExplainUnreachable(do(ctx, r)))
}

// submit submits an aggregation, and follows it as far as the flags ask.
func (r *aggregationRun) submit(ctx context.Context, req *rppv1.SubmitAggregationRequest) error {
	jobspec.ExpectHead(req, r.head)
	r.notes.Doing("submitting the aggregation")
	accepted, err := r.to.SubmitAggregation(r.WhileBusy(ctx, 1+r.newJobs), req)
	r.notes.Clear()
	if ctx.Err() != nil {
		return cli.InterruptError("interrupted; the cluster may have accepted the aggregation, and running the same command again finds it")
	}
	if fault.Is(err, fault.CodeLink) && r.newJobs > 0 {
		return fmt.Errorf("the aggregation is refused: %w; the submitted jobs continue", err)
	}
	if outcomeUnknown(err) {
		return fmt.Errorf("%w; the cluster may have accepted the aggregation, and running the same command again finds it", err)
	}
	if err != nil && r.newJobs > 0 {
		return fmt.Errorf("%w; the submitted jobs continue, and running the command again finds them", err)
	}
	if err != nil {
		return err
	}
	items, err := aggregate.EncodeJobItems(accepted.Inputs)
	if err == nil {
		err = r.itemsOut.WriteItems(r.env.Err, items)
	}
	if err != nil {
		return fmt.Errorf("aggregation %x continues, but its items were not written; run the command again: %w", accepted.Aggregation.Id, err)
	}
	r.appended = appendOf(req.History, accepted)
	a := accepted.Aggregation
	if r.wait || r.out != "" {
		return r.finish(ctx, a, accepted.Existing)
	}
	r.notes.Clear()
	if r.JSON {
		return output.WriteJSON(r.env.Out, &aggregationResult{Aggregation: output.ProtoJSON(a), Existing: accepted.Existing, History: r.appended})
	}
	known := ""
	if accepted.Existing {
		known = ", already submitted"
	}
	progress := aggregationProgress(a)
	if r.appended != nil { // Scripts cut the ID from this output, so it stays one line.
		progress += "; " + r.appended.describe()
	}
	_, err = fmt.Fprintf(r.env.Out, "aggregation %x %s%s: %s\n", a.Id, statePhrase(a.State), known, progress)
	return err
}

// finish waits until an aggregation has ended, and writes its file if there is one to write.
func (r *aggregationRun) finish(ctx context.Context, accepted *rppv1.Aggregation, existing bool) error {
	a, err := r.to.WatchAggregation(ctx, accepted.Id, func(now *rppv1.Aggregation) error {
		r.notes.Say(AggregationNote(now))
		return nil
	})
	result := &aggregationResult{Aggregation: output.ProtoJSON(a), Existing: existing, History: r.appended}
	if err == nil && a.State == rppv1.JobState_JOB_STATE_RELEASED && r.out != "" {
		result.Aggregate, err = r.fetch(ctx, accepted.Root)
	}
	switch r.notes.Clear(); {
	case err != nil && ctx.Err() != nil:
		return cli.InterruptError(fmt.Sprintf("interrupted; aggregation %x continues. Fetch its result with:\n  rpp-node validator aggregations fetch %[1]x -o %s%s%s",
			accepted.Id, suggestedFile(r.out), cmp.Or(r.items, &offline.ItemsFlags{AcceptUnseenLeaves: true}).ShellArgs(), r.ShellArgs()))
	case err != nil:
		return err
	case r.JSON:
		if err := output.WriteJSON(r.env.Out, result); err != nil {
			return err
		}
	}
	if err := AggregationError(a); err != nil || r.JSON {
		return err
	}
	if r.appended != nil {
		fmt.Fprintln(r.env.Err, r.appended.describe())
	}
	_, err = fmt.Fprintf(r.env.Out, "aggregation %x is released after %s; its root is job %x\n", a.Id, time.Duration(a.FinishedMs-a.AcceptedMs)*time.Millisecond, a.Root)
	if err != nil || result.Aggregate == nil {
		return err
	}
	return r.printWritten(result.Aggregate)
}

// fetch verifies and writes the aggregate of a released job, and returns what it states.
func (r *aggregationRun) fetch(ctx context.Context, root []byte) (*offline.AggregateResult, error) {
	file, err := r.to.FetchAggregate(ctx, root)
	if err != nil {
		return nil, err
	}
	stated, err := r.check(file)
	if err != nil {
		return nil, err
	}
	if err := fileio.Write(r.out, file); err != nil {
		return nil, fmt.Errorf("the aggregate is released and can be fetched again: %w", err)
	}
	r.to.ConfirmFetched(ctx, root)
	r.notes.Clear()
	stated.Warn(r.env.Err)
	return stated, nil
}

func (r *aggregationRun) check(file []byte) (*offline.AggregateResult, error) {
	set := aggregate.SetOf(r.to.Membership.ChainID)
	if r.items == nil {
		return offline.CheckMadeAggregate(set, file)
	}
	stated, err := offline.VerifyAggregate(set, file, *r.items)
	if err != nil {
		return nil, err
	}
	return stated, stated.CheckMinVersion(0)
}

func (r *aggregationRun) printWritten(stated *offline.AggregateResult) error {
	fmt.Fprintf(r.env.Out, "wrote %s: an aggregate of %s, %d bytes\n", r.out, stated.Proofs(), stated.FileBytes)
	return stated.PrintStatement(r.env.Out)
}

// AggregationError is why an aggregation that has ended has no result.
func AggregationError(a *rppv1.Aggregation) error {
	switch {
	case a.State == rppv1.JobState_JOB_STATE_RELEASED || !api.Final(a.State):
		return nil
	case a.State == rppv1.JobState_JOB_STATE_CANCELLED:
		return fmt.Errorf("%w: aggregation %x was cancelled", exit.ErrRejected, a.Id)
	}
	return failure(fault.Code(a.Code), fmt.Sprintf("aggregation %x has failed: %s", a.Id, a.Reason), a.Remedy)
}

// AggregationNote is the state of an aggregation on one line.
func AggregationNote(a *rppv1.Aggregation) string {
	note := fmt.Sprintf("aggregation %s: %s, %s", output.ShortHex(a.Id), StateName(a.State), aggregationProgress(a))
	if a.Held != "" {
		note += "; paused: " + a.Held
	}
	return note
}

func aggregationProgress(a *rppv1.Aggregation) string {
	return fmt.Sprintf("%d of %s and %d of %s released", a.InputsReleased, output.Count(a.Inputs, "input"), a.NodesReleased, output.Count(a.Nodes, "node"))
}
