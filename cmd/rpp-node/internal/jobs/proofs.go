package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
)

// ProofsCmd is 'rpp-node validator proofs'. The commands that submit and manage jobs are at the top level.
type ProofsCmd struct {
	Aggregate proofsAggregateCmd `cmd:"" help:"Have the cluster turn the proofs of several jobs into one proof."`
	Verify    proofsVerifyCmd    `cmd:"" help:"Ask a node to verify a proof file, a bundle or an aggregate. The exit code is 1 if the node rejects it."`
	Preload   proofsPreloadCmd   `cmd:"" help:"Load the keys of all or some circuit families onto every node in advance."`
}

// jobFlags name a job.
type jobFlags struct {
	Job    string `arg:"" optional:"" help:"The job's ID, or its idempotency key. The first 8 digits of an ID are enough."`
	Key    string `name:"idempotency-key" help:"Select the job by its idempotency key, even if the key looks like an ID." placeholder:"KEY"`
	Tenant string `help:"For operators and auditors: the tenant that submitted the job." placeholder:"TENANT"`
}

// check refuses a command line that names no job or two jobs, before the cluster is called.
func (j *jobFlags) check() error {
	if (strings.TrimSpace(j.Job) == "") == (j.Key == "") {
		return exit.UsageError(errors.New("specify one job, by its ID or its key"))
	}
	return nil
}

// get finds the job.
func (j *jobFlags) get(ctx context.Context, from *caller.Caller) (*rppv1.Job, error) {
	if err := j.check(); err != nil {
		return nil, err
	}
	if j.Key != "" {
		job, _, err := from.JobWithKey(ctx, j.Tenant, j.Key)
		return job, err
	}
	ids, err := remote.JobIDs(ctx, from, j.Tenant, j.Job)
	if err != nil {
		return nil, err
	}
	resp, err := from.Jobs.Get(ctx, &rppv1.GetRequest{Id: ids[0], Tenant: j.Tenant})
	if err == nil {
		err = caller.SameJob(ids[0], resp.Job)
	}
	if err != nil {
		return nil, err
	}
	return resp.Job, nil
}

// StateName is a job's state in words.
func StateName(s rppv1.JobState) string { return output.EnumName(s.Descriptor(), s.Number()) }

// statePhrase continues a sentence whose subject is a job, such as "is running" or "has failed".
func statePhrase(s rppv1.JobState) string {
	if s == rppv1.JobState_JOB_STATE_FAILED {
		return "has failed"
	}
	return "is " + StateName(s)
}

// stateSynonyms are the names that other job queues give to states.
var stateSynonyms = map[string]string{"queued": "accepted", "done": "released"}

// stateNamed is the inverse of StateName, and also knows stateSynonyms. An empty name gives the unspecified state.
func stateNamed(name string) rppv1.JobState {
	name = cmp.Or(stateSynonyms[name], name)
	return rppv1.JobState(rppv1.JobState_value["JOB_STATE_"+strings.ToUpper(name)])
}

// JobError is why a job that has ended has no proof.
func JobError(j *rppv1.Job) error {
	switch {
	case j.State == rppv1.JobState_JOB_STATE_RELEASED || !api.Final(j.State):
		return nil
	case j.State == rppv1.JobState_JOB_STATE_CANCELLED:
		return fmt.Errorf("%w: job %x was cancelled", exit.ErrRejected, j.Id)
	}
	return failure(fault.Code(j.Code), fmt.Sprintf("job %x %s: %s", j.Id, statePhrase(j.State), j.Reason), j.Remedy)
}

// failure is the error of a job or an aggregation that has failed. A newer cluster may use a code that is unknown here.
func failure(code fault.Code, message, remedy string) error {
	f := &fault.Error{Kind: fault.KindOf(code), Code: code, Message: message, Remedy: remedy}
	if f.Kind == 0 {
		f.Kind = fault.Internal
	}
	return f
}

// isNode reports whether a job is a node of an aggregation, or an imported aggregate.
func isNode(j *rppv1.Job) bool { return j.GetSpec().GetFamily() == spec.Aggregate }

type cancelCmd struct {
	remote.Flags
	jobFlags
}

func (c *cancelCmd) Help() string {
	return "If other clients have requested the same proof, the job continues for them. A key cancels only the request with that key, " +
		"and an ID cancels all of your tenant's requests for the job.\n\nExample:\n  rpp-node jobs cancel 9f2c41d7 --as me"
}

func (c *cancelCmd) Run(e *cli.Env) error {
	if err := c.check(); err != nil {
		return err
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		req, err := c.request(ctx, to)
		if err != nil {
			return err
		}
		resp, err := to.Jobs.Cancel(ctx, req)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp.Job))
		}
		_, err = fmt.Fprintf(e.Out, "job %x %s\n", resp.Job.Id, statePhrase(resp.Job.State))
		return err
	})
}

// request keeps a key as a key, because the job's ID would also cancel the other requests for the same proof.
func (c *cancelCmd) request(ctx context.Context, from *caller.Caller) (*rppv1.CancelRequest, error) {
	if c.Key != "" {
		_, clusterKey, err := from.JobWithKey(ctx, c.Tenant, c.Key)
		return &rppv1.CancelRequest{IdempotencyKey: clusterKey, Tenant: c.Tenant}, err
	}
	found, err := remote.FindJobs(ctx, from, c.Tenant, c.Job)
	if err != nil {
		return nil, err
	}
	if named := found[0].Request; named != nil {
		return &rppv1.CancelRequest{IdempotencyKey: named.IdempotencyKey, Tenant: named.Tenant}, nil
	}
	return &rppv1.CancelRequest{Id: found[0].ID, Tenant: c.Tenant}, nil
}

type deleteCmd struct {
	remote.Flags
	Jobs    []string `arg:"" optional:"" name:"job" help:"Up to 1,024 finished jobs, by their IDs or keys. The first 8 digits of an ID are enough."`
	Fetched bool     `help:"Delete every job of your own circuits whose proof you have fetched."`
	Tenant  string   `help:"For operators: the tenant whose jobs to delete." placeholder:"TENANT"`
}

func (c *deleteCmd) Help() string {
	return "The jobs disappear at once, and the voters delete their proofs and witnesses within three minutes. No file of a node " +
		"can yield such a witness afterwards. A voter that is down or has no leader needs up to three minutes after its return. " +
		"Another tenant that has requested the same proof keeps it.\n\nExamples:\n  rpp-node jobs delete 9f2c41d7 --as me\n" +
		"  rpp-node jobs delete --fetched --as me"
}

func (c *deleteCmd) Run(e *cli.Env) error {
	if c.Fetched == (len(c.Jobs) > 0) {
		return exit.UsageError(errors.New("specify either the jobs to delete, or --fetched"))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		ids, err := remote.JobIDs(ctx, to, c.Tenant, c.Jobs...)
		if err != nil {
			return err
		}
		resp, err := to.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Tenant: c.Tenant, Jobs: ids, Fetched: c.Fetched})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "deleted jobs: %d", resp.Deleted)
	})
}

type fetchCmd struct {
	remote.Flags
	jobFlags
	Out     string `short:"o" help:"Proof file to write. Required." required:"" type:"output" replaces:"proof"`
	Bare    bool   `help:"Write only the proof, in Plonky3's encoding, without the names and the statement that a proof file has."`
	Circuit string `help:"For a job of your own circuit: the definition file with which to verify the proof. Default: the definition that is registered in the cluster." placeholder:"FILE" type:"path"`

	MinVersion uint32 `name:"min-version" placeholder:"N" help:"Accept a stored proof of a superseded circuit version from N on, although it can prove a false statement. Default: reject every superseded version."`
	overwrite.Flag
}

func (c *fetchCmd) Help() string {
	return "A proof is verified before it is written. A node of an aggregation gives an aggregate file, of which the command checks " +
		"the root's proof but no leaves. Verify that file with 'rpp-node verify FILE --items PATH'.\n\nExamples:\n" +
		"  rpp-node jobs fetch 9f2c41d7 -o block.proof --as me\n" +
		"  rpp-node jobs fetch 9f2c41d7 --circuit mine.circuit --bare -o mine.proof --as me"
}

func (c *fetchCmd) Run(e *cli.Env) (err error) {
	var own *caller.Circuit
	if c.Circuit != "" {
		if _, own, err = offline.ReadCircuit(c.Circuit); err != nil {
			return err
		}
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		job, err := c.get(ctx, to)
		if err != nil {
			return err
		}
		size, err := fetchProof(ctx, to, job, own, c.Out, c.Bare, c.MinVersion)
		if err != nil {
			return err
		}
		offline.WarnSuperseded(e.Err, c.Out, job.Spec.Version, job.Spec.Weakness)
		noteCompleted(e.Err, c.Job)
		var stated []circuit.Value
		if isNode(job) {
			stated = offline.StatementOf(job.Spec) // This also replaces the cluster's description in the JSON.
			c.warnUncheckedLeaves(e.Err, job.Spec.ChainId)
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(job))
		}
		_, err = fmt.Fprintf(e.Out, "wrote %s: %s%s\n", c.Out, size, ownSecurity(job))
		return cmp.Or(err, offline.PrintStatement(e.Out, stated))
	})
}

// warnUncheckedLeaves says what was checked of an aggregate, and how to verify it.
func (c *fetchCmd) warnUncheckedLeaves(w io.Writer, chain uint64) {
	step, file := "Verify it", cli.ShellQuote(c.Out)
	if c.Bare {
		step, file = "Fetch it without --bare, and verify it", "FILE"
	}
	_ = output.Line(w, 0, "warning: the aggregate's root proof was checked, but its leaves were not. %s with its items:", step)
	fmt.Fprintf(w, "  rpp-node verify %s --chain-id %d --items PATH\n", file, chain)
}

// fetchProof checks a job's proof, writes it to a file and describes its size. circuit may be nil.
func fetchProof(ctx context.Context, from *caller.Caller, job *rppv1.Job, circuit *caller.Circuit, file string, bare bool, minVersion uint32) (size string, err error) {
	var b []byte
	if circuit != nil {
		b, err = from.FetchCircuitProof(ctx, circuit, job.Id, job)
	} else {
		b, err = from.FetchProof(ctx, job, minVersion)
	}
	if err != nil {
		return "", err
	}
	if bare {
		if b, err = bareProof(b); err != nil {
			return "", err
		}
	}
	if err := fileio.Write(file, b); err != nil {
		return "", fmt.Errorf("the proof is released and can be fetched again: %w", err)
	}
	from.ConfirmFetched(ctx, job.Id)
	size = fmt.Sprintf("%d bytes", len(b))
	if isRegistered(job) && !bare { // 'prove' writes the bare proof of such a circuit, and users compare the two sizes.
		proof, err := bareProof(b)
		if err != nil {
			return "", err
		}
		size += fmt.Sprintf(" (%d with --bare)", len(proof))
	}
	return size, nil
}

// bareProof returns the proof in a proof file or an aggregate file, in Plonky3's encoding.
func bareProof(file []byte) ([]byte, error) {
	if aggregate.Is(file) {
		f, err := aggregate.Decode(file)
		if err != nil {
			return nil, err
		}
		return f.Proof, nil
	}
	f, err := container.Decode(file)
	if err != nil {
		return nil, err
	}
	return f.Proof, nil
}
