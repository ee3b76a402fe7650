package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
)

// runBundle is submit for a chain of witnesses.
func (c *SubmitCmd) runBundle(e *cli.Env) error {
	to, err := c.OpenWith(true)
	if err != nil {
		return err
	}
	defer to.Close()
	n := terminal.NewNotes(e.Err)
	defer n.KeepAlive()()
	witnesses, err := c.loadBundle(n)
	if err != nil {
		return err
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	chain, err := c.proveBundle(ctx, e, n, to, witnesses)
	switch n.Clear(); {
	case err != nil && ctx.Err() != nil:
		return cli.InterruptError("interrupted; the accepted jobs continue, and running the same command again finds them")
	case err != nil:
		return c.nameChild(remote.ContextError(ctx, c.ExplainUnreachable(err)))
	}
	if c.JSON {
		return output.WriteJSON(e.Out, output.ProtoJSON(chain))
	}
	for i, job := range chain.Children {
		fmt.Fprintf(e.Out, "child %d: job %x %s\n", i+1, job.Id, statePhrase(job.State))
	}
	_, err = fmt.Fprintf(e.Out, "bundle of %d %s: from %x to %x\n", len(chain.Children), statePhrase(chain.State), chain.Before, chain.After)
	return err
}

// loadBundle reads the witnesses of the arguments, and sets the family.
func (c *SubmitCmd) loadBundle(n *terminal.Notes) ([][]byte, error) {
	n.Say(fmt.Sprintf("checking %d %s", len(c.Children), output.Agree(len(c.Children), "witness", "witnesses")))
	variants, witnesses, err := loadChain(c.Family, c.Children)
	if err != nil {
		return nil, c.nameChild(err)
	}
	c.Family = variants[0].Family
	return witnesses, nil
}

// nameChild says which file an error is about.
func (c *SubmitCmd) nameChild(err error) error {
	var child *bundle.ChildError
	if errors.As(err, &child) {
		return fmt.Errorf("%s: %w", c.Children[child.Child-1], err)
	}
	return err
}

// loadChain reads witnesses on all cores, and refuses them before any is proved if they are no chain.
// It also returns the variant of each witness. family may be empty.
func loadChain(family string, files []string) ([]*circuit.Variant, [][]byte, error) {
	variants := make([]*circuit.Variant, len(files))
	witnesses, stated, errs := make([][]byte, len(files)), make([]bundle.Statement, len(files)), make([]error, len(files))
	var all sync.WaitGroup
	cores := runtime.GOMAXPROCS(0)
	for core := range cores {
		all.Go(func() {
			for i := core; i < len(files); i += cores {
				p, err := offline.LoadWitness(family, files[i])
				if errs[i] = err; err == nil {
					witnesses[i], stated[i] = p.Witness.Binary(), bundle.Statement{Family: p.Variant.Family, Variant: p.Variant.Name}
					stated[i].Publics, errs[i] = p.Publics()
					variants[i] = p.Variant
				}
			}
		})
	}
	all.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, nil, err
	}
	_, err := bundle.Check(stated)
	return variants, witnesses, err
}

// submitBundle submits a chain of witnesses, and returns the IDs of their jobs.
func (c *SubmitCmd) submitBundle(ctx context.Context, e *cli.Env, n *terminal.Notes, to *caller.Caller, witnesses [][]byte) ([][]byte, error) {
	count := len(witnesses)
	req, err := c.request(to, nil)
	if err != nil {
		return nil, err
	}
	n.Doing("submitting the jobs")
	repeated := false
	ids, err := to.SubmitBundle(c.WhileBusy(ctx, count), req, witnesses, func(k int, existing bool) {
		repeated = repeated || existing
		n.Say(fmt.Sprintf("%d of %d accepted", k, count))
	})
	n.Clear()
	c.warnIfExisting(e.Err, repeated)
	return ids, c.withAdvice(err)
}

func (c *SubmitCmd) proveBundle(ctx context.Context, e *cli.Env, n *terminal.Notes, to *caller.Caller, witnesses [][]byte) (*rppv1.GetBundleResponse, error) {
	ids, err := c.submitBundle(ctx, e, n, to, witnesses)
	if err != nil {
		return nil, err
	}
	if c.Wait || c.Out != "" {
		file, err := to.FetchBundle(ctx, ids, func(child int, id [32]byte) (*rppv1.Job, error) {
			show := jobNotes(ctx, n, to, fmt.Sprintf("child %d of %d, ", child, len(ids)), c.Verbose)
			job, err := to.Watch(ctx, id, func(j *rppv1.Job) error {
				show(j)
				return nil
			})
			if err != nil {
				return nil, err
			}
			return job, JobError(job)
		})
		if err != nil {
			return nil, err
		}
		if c.Out != "" {
			if err := fileio.Write(c.Out, file); err != nil {
				return nil, err
			}
			to.ConfirmFetched(ctx, ids...)
		}
	}
	return to.Jobs.GetBundle(ctx, &rppv1.GetBundleRequest{Ids: ids})
}
