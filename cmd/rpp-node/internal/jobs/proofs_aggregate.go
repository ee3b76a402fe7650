package jobs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/aggregate"
)

// sealFlags ask for a seal.
type sealFlags struct {
	Seal bool   `help:"Add a last step that halves the size. A sealed aggregate cannot be extended."`
	Hash string `help:"With --seal: the hash function for the Merkle trees and the transcript of the last step, poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
}

// seal returns the hash of the seal, or an empty string if there is no seal.
func (f *sealFlags) seal(line *kong.Context) (string, error) {
	if !f.Seal {
		return "", cli.RefuseFlags(line, "this flag needs --seal", "hash")
	}
	_, err := cli.Hash(f.Hash)
	return f.Hash, err
}

var errSealedHistory = exit.UsageError(errors.New("--seal: cannot be used with --history, because a sealed aggregate cannot be extended; " +
	"seal the history afterwards with 'rpp-node validator histories fetch --seal'"))

// requireItems refuses to append jobs to a history without a record of their statements. The cluster keeps none, so
// the history could no longer be verified once the jobs have expired.
func requireItems(history string, out offline.ItemsOutFlags) error {
	if history == "" || out.ItemsDir != "" || out.ItemsOut != "" {
		return nil
	}
	return exit.UsageError(errors.New("--history: nobody could verify the history without the items of this step; add --items-dir DIR, and keep that directory"))
}

type proofsAggregateCmd struct {
	remote.Flags
	Jobs    []string `arg:"" optional:"" name:"job" help:"The jobs in order, by their IDs or keys. The first 8 digits of an ID are enough. A job can be unfinished, or the root of an earlier aggregation."`
	Loose   []string `help:"A job whose proof does not have to begin where the previous proof of its family ends. If the job is not among the arguments, it follows them. The flag can be repeated." placeholder:"JOB"`
	Onto    string   `help:"An earlier aggregate to extend, which becomes the first input: the ID of its root job, or an unsealed aggregate file, which the command imports." placeholder:"JOB|FILE" type:"path"`
	History string   `help:"Append to the history with this name, which is created if it does not exist. Its head becomes the first input, and the result becomes its head. To append jobs, you must also give --items-dir or --items-out." placeholder:"NAME"`
	headFlags
	sealFlags
	Tenant string `help:"For operators: the tenant on whose behalf the aggregation is submitted." placeholder:"TENANT"`
	Retry  bool   `help:"If the cluster is overloaded, wait for the time that it suggests and try again. Default: fail with an error that says when to retry."`
	Wait   bool   `help:"Wait until the aggregate is released."`
	Out    string `short:"o" help:"Aggregate file to write. Implies --wait." placeholder:"FILE" type:"output" replaces:"aggregate"`
	offline.ItemsOutFlags
}

func (c *proofsAggregateCmd) Help() string {
	return "The jobs must be of the built-in families, with the profile production and the hash poseidon2. Each proof of a family that " +
		"has a chain, such as state, must begin where the previous proof of that family ends. The cluster checks this at once, and starts " +
		"while the jobs are still being proved. The result has the same bytes as that of 'rpp-node aggregate'. Without --wait or --out, " +
		"the command returns when the cluster has accepted the aggregation. Repeating the command finds the same aggregation, and " +
		"restarts it if it has failed.\n\nExamples:\n" +
		"  rpp-node validator proofs aggregate 9f2c41d7 0b7e55a1 -o both.aggregate --as me\n" +
		"  rpp-node validator proofs aggregate 9f2c41d7 --loose 77d0c3e2 --seal --items-out items.json -o small.aggregate --as me\n" +
		"  rpp-node validator proofs aggregate 0b7e55a1 --history main --expect-head any --items-dir items --wait --as me\n" +
		"  rpp-node validator proofs aggregate --onto old.aggregate --history main --expect-head none --wait --as me"
}

func (c *proofsAggregateCmd) Run(e *cli.Env, line *kong.Context) (err error) {
	req := &rppv1.SubmitAggregationRequest{Tenant: c.Tenant, History: c.History}
	if req.Seal, err = c.seal(line); err != nil {
		return err
	}
	if c.Seal && c.History != "" {
		return errSealedHistory
	}
	addsLeaves := len(c.Jobs)+len(c.Loose) > 0 // The items of --onto come from the steps that made it.
	imported, err := c.checkInputs()
	if err != nil {
		return err
	}
	head, err := c.expectedHead(line, c.History)
	if err == nil && addsLeaves {
		err = requireItems(c.History, c.ItemsOutFlags)
	}
	if err == nil {
		err = c.PrepareItems()
	}
	if err != nil {
		return err
	}
	return runAggregation(e, &c.Flags, c.Retry, func(ctx context.Context, r *aggregationRun) error {
		if err := r.expectHead(ctx, req, head); err != nil {
			return err
		}
		if req.Inputs, err = c.inputs(ctx, r.to, imported); err != nil {
			return err
		}
		noteCompleted(e.Err, slices.Concat(c.Jobs, c.Loose)...)
		r.wait, r.out, r.itemsOut = c.Wait, c.Out, c.ItemsOutFlags
		return r.submit(ctx, req)
	})
}

// checkInputs checks the form of the inputs, and returns the content of --onto if that is a file. If it is a job, the
// job becomes the first argument.
func (c *proofsAggregateCmd) checkInputs() (imported []byte, err error) {
	if _, missing := os.Stat(c.Onto); missing != nil && cli.BeginsID(cli.CleanID(c.Onto)) {
		c.Jobs = append([]string{cli.CleanID(c.Onto)}, c.Jobs...)
	} else if c.Onto != "" {
		if imported, err = fileio.Read(c.Onto, aggregate.MaxBytes); err != nil {
			return nil, fmt.Errorf("--onto: %w", err)
		}
	}
	switch {
	case len(c.Jobs)+len(c.Loose) == 0 && c.Onto == "":
		return nil, exit.UsageError(errors.New("specify the jobs to aggregate, by their IDs or keys"))
	case len(c.Jobs) > api.AggregationInputsMax:
		return nil, exit.UsageError(fmt.Errorf("got %d jobs, but the limit is %d; aggregate them in groups, and pass each result to the next command with --onto", len(c.Jobs), api.AggregationInputsMax))
	}
	return imported, nil
}

// inputs completes the job IDs, and imports the file of --onto.
func (c *proofsAggregateCmd) inputs(ctx context.Context, to *caller.Caller, imported []byte) ([]*rppv1.AggregationInput, error) {
	ids, err := remote.JobIDs(ctx, to, c.Tenant, slices.Concat(c.Jobs, c.Loose)...)
	if err != nil {
		return nil, err
	}
	inputs := markLoose(ids[:len(c.Jobs)], ids[len(c.Jobs):])
	if imported == nil {
		return inputs, nil
	}
	job, err := to.ImportAggregate(ctx, c.Tenant, imported)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.Onto, err)
	}
	return append([]*rppv1.AggregationInput{{Job: job.Id}}, inputs...), nil
}

// markLoose returns the jobs as inputs, followed by the loose jobs that are not among them.
func markLoose(jobs, loose [][]byte) (inputs []*rppv1.AggregationInput) {
	among := func(list [][]byte, id []byte) bool {
		return slices.ContainsFunc(list, func(other []byte) bool { return bytes.Equal(id, other) })
	}
	for _, id := range jobs {
		inputs = append(inputs, &rppv1.AggregationInput{Job: id, Loose: among(loose, id)})
	}
	for _, id := range loose {
		if !among(jobs, id) {
			inputs = append(inputs, &rppv1.AggregationInput{Job: id, Loose: true})
		}
	}
	return inputs
}

// runAggregate is submit for witnesses whose proofs become one aggregate.
func (c *SubmitCmd) runAggregate(e *cli.Env, line *kong.Context) error {
	if c.Profile != jobspec.DefaultProfile || c.Hash != jobspec.DefaultHash {
		return exit.UsageError(fmt.Errorf("--aggregate: only proofs with the profile %s and the hash %s can be aggregated", jobspec.DefaultProfile, jobspec.DefaultHash))
	}
	req := &rppv1.SubmitAggregationRequest{Tenant: c.Tenant, History: c.History}
	if c.Seal {
		if req.Seal = jobspec.DefaultHash; c.History != "" {
			return errSealedHistory
		}
	}
	head, err := c.expectedHead(line, c.History)
	if err == nil {
		err = requireItems(c.History, c.ItemsOutFlags)
	}
	if err == nil {
		err = c.PrepareItems()
	}
	if err != nil {
		return err
	}
	return runAggregation(e, &c.Flags, c.Retry || c.Bundle, func(ctx context.Context, r *aggregationRun) error {
		if err := r.expectHead(ctx, req, head); err != nil {
			return err
		}
		ids, err := c.submitLeaves(ctx, e, r.notes, r.to)
		if err != nil {
			return err
		}
		req.Inputs, r.newJobs = markLoose(ids, nil), len(ids)
		r.wait, r.out, r.itemsOut = c.Wait, c.Out, c.ItemsOutFlags
		return r.submit(ctx, req)
	})
}

// submitLeaves submits the witnesses of a bundle, or a single witness, and returns the IDs of their jobs.
func (c *SubmitCmd) submitLeaves(ctx context.Context, e *cli.Env, n *terminal.Notes, to *caller.Caller) ([][]byte, error) {
	if c.Bundle {
		witnesses, err := c.loadBundle(n)
		if err != nil {
			return nil, err
		}
		ids, err := c.submitBundle(ctx, e, n, to, witnesses)
		return ids, c.nameChild(err)
	}
	witness, err := c.readWitness()
	if err != nil {
		return nil, err
	}
	n.Doing("submitting the job")
	resp, err := c.submitWitness(ctx, to, witness)
	n.Clear()
	if err != nil {
		return nil, err
	}
	c.warnIfExisting(e.Err, resp.Existing && !api.Final(resp.Job.State))
	return [][]byte{resp.Job.Id}, nil
}
