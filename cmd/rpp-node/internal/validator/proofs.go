package validator

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/spec"
)

// proofsCmd is a validator's business with proofs.
type proofsCmd struct {
	Submit    proofsSubmitCmd    `cmd:"" help:"Submit a job that proves a witness, or the traces of your own circuit."`
	Aggregate proofsAggregateCmd `cmd:"" help:"Have the cluster turn the proofs of several jobs into one proof."`
	Get       proofsGetCmd       `cmd:"" help:"Show the state and details of a job."`
	Watch     proofsWatchCmd     `cmd:"" help:"Print each change of a job's state until the job ends."`
	List      proofsListCmd      `cmd:"" help:"List jobs, newest first."`
	Cancel    proofsCancelCmd    `cmd:"" help:"Cancel your request for a proof."`
	Delete    proofsDeleteCmd    `cmd:"" help:"Delete finished jobs with their proofs and witnesses, to free your disk space."`
	Fetch     proofsFetchCmd     `cmd:"" help:"Download the released proof of a job."`
	Verify    proofsVerifyCmd    `cmd:"" help:"Ask a node to verify a proof file, a bundle or an aggregate. The exit code is 1 if the node rejects it."`
	Preload   proofsPreloadCmd   `cmd:"" help:"Load the keys of all or some circuit families onto every node in advance."`
}

// jobFlags name a job.
type jobFlags struct {
	Job    string `arg:"" optional:"" help:"Job ID: all 64 hexadecimal digits, or at least the first 8."`
	Key    string `name:"idempotency-key" help:"Select the job by the idempotency key that it was submitted with, instead of by its ID." placeholder:"KEY"`
	Tenant string `help:"With --idempotency-key, for operators and auditors: the tenant that submitted the job." placeholder:"TENANT"`
}

// check refuses what names no job, before anybody is asked.
func (j *jobFlags) check() error {
	switch j.Job = cli.CleanID(j.Job); {
	case (j.Job == "") == (j.Key == ""):
		return exit.UsageError(fmt.Errorf("specify a job, by its ID or with --idempotency-key"))
	case j.Job == "":
		return nil
	}
	return cli.CleanIDs("job", []string{j.Job})
}

// id finds the identifier; it is nil if the job is named by its key.
func (j *jobFlags) id(ctx context.Context, from *caller.Caller) ([]byte, error) {
	if err := j.check(); err != nil || j.Job == "" {
		return nil, err
	}
	ids, err := jobIDs(ctx, from, []string{j.Job})
	if err != nil {
		return nil, err
	}
	return ids[0], nil
}

// get finds the job.
func (j *jobFlags) get(ctx context.Context, from *caller.Caller) (*rppv1.Job, error) {
	id, err := j.id(ctx, from)
	if err != nil {
		return nil, err
	}
	resp, err := from.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{Id: id, IdempotencyKey: j.Key, Tenant: j.Tenant}))
	if err == nil && id != nil {
		err = caller.SameJob(id, resp.Msg.Job)
	}
	if err != nil {
		return nil, err
	}
	return resp.Msg.Job, nil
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

// stateNamed is the inverse of StateName. An empty name gives the unspecified state.
func stateNamed(name string) rppv1.JobState {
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
	return failure(fault.Code(j.Code), fmt.Sprintf("job %x %s: %s", j.Id, statePhrase(j.State), j.Reason), jobspec.Remedy(j))
}

// failure is the error of a job or an aggregation that has failed. A newer cluster may use a code that is unknown here.
func failure(code fault.Code, message, remedy string) error {
	f := &fault.Error{Kind: fault.KindOf(code), Code: code, Message: message, Remedy: remedy}
	if f.Kind == 0 {
		f.Kind = fault.Internal
	}
	return f
}

// printJob prints all that is known of a job.
func printJob(w io.Writer, j *rppv1.Job) error {
	s := j.GetSpec()
	fmt.Fprintf(w, "%x\n", j.Id)
	t := output.NewTable(w)
	t.Row("  state", StateName(j.State))
	if j.Progress != nil {
		t.Row("  progress", output.Progress(j.Progress))
	}
	switch {
	case isNode(j):
		t.Row("  of", fmt.Sprintf("%s/%s, %s tree, chain %d", s.Family, s.Variant, s.Hash, s.ChainId))
		for _, child := range s.Children {
			t.Row("  child", hex.EncodeToString(child))
		}
	case isRegistered(j):
		t.Row("  of", fmt.Sprintf("circuit %s of tenant %s, %s, %s trees", circuitName(j), s.Tenant, s.Field, s.Hash))
		t.Row("  circuit", fmt.Sprintf("%x", s.KeyFingerprint))
		t.Row("  statement", fmt.Sprintf("%x", s.StatementDigest))
		t.Row("  log heights", strings.Trim(fmt.Sprint(s.LogHeights), "[]"))
		if s.Attached {
			t.Row("  traces", "attached: the caller sends them to the worker")
		}
	default:
		t.Row("  of", fmt.Sprintf("%s/%s %s, %s tree, chain %d, key %s", s.GetFamily(), s.GetVariant(), s.GetProfile(), s.GetHash(), s.GetChainId(), output.ShortHex(s.GetKeyFingerprint())))
	}
	if s.GetVersion() != 0 {
		t.Row("  circuit", "version "+offline.DescribeVersion(s.Family, s.Variant, s.Version))
	}
	if s.GetWeakness() != "" {
		t.Row("  warning", fmt.Sprintf("version %d is superseded: %s", s.Version, s.Weakness))
	}
	if bits := security(j); bits != "" {
		t.Row("  security", bits)
	}
	if j.SecurityWarning != "" {
		t.Row("  warning", j.SecurityWarning)
	}
	if !isNode(j) || s.Variant == spec.Import {
		t.Row("  witness", fmt.Sprintf("%x", s.GetWitnessDigest()))
	}
	if keys := keysOf(j); keys != "" {
		t.Row("  key", keys)
	}
	printTimes(t, j.AcceptedMs, j.FinishedMs)
	if j.DeadlineMs != 0 {
		t.Row("  deadline", output.Timestamp(j.DeadlineMs))
	}
	if j.Priority != 0 {
		t.Row("  priority", j.Priority)
	}
	if j.MaxWorkers != 0 {
		t.Row("  most workers", j.MaxWorkers)
	}
	t.Row("  attempts", j.Attempts)
	if j.Revived > 0 {
		t.Row("  resubmitted", output.Count(j.Revived, "time"))
	}
	if j.Device != "" {
		t.Row("  device", j.Device)
	}
	if j.Workers == 1 {
		t.Row("  split", "no")
	} else if j.Workers > 1 {
		t.Row("  split", fmt.Sprintf("over %d workers", j.Workers))
	}
	if j.Decision != "" {
		t.Row("  decision", j.Decision)
	}
	if j.Code != "" {
		t.Row("  code", j.Code)
		t.Row("  reason", j.Reason)
		t.Row("  remedy", jobspec.Remedy(j))
	}
	if len(j.ProofDigest) > 0 {
		t.Row("  proof", fmt.Sprintf("%x, %d bytes, %s", j.ProofDigest, j.ProofBytes, output.Count(len(j.Receipts), "receipt")))
	}
	values := offline.StatementOf(s)
	if err := t.Flush(); err != nil || len(values) == 0 {
		return err
	}
	fmt.Fprintln(w, "public values")
	return offline.PrintStatement(w, values)
}

// printTimes adds when a job or an aggregation was accepted, and when it finished.
func printTimes(t *output.Table, acceptedMS, finishedMS int64) {
	t.Row("  accepted", output.Timestamp(acceptedMS))
	if finishedMS != 0 {
		t.Row("  finished", fmt.Sprintf("%s (after %s)", output.Timestamp(finishedMS), time.Duration(finishedMS-acceptedMS)*time.Millisecond))
	}
}

// isNode reports whether a job is a node of an aggregation, or an imported aggregate.
func isNode(j *rppv1.Job) bool { return j.GetSpec().GetFamily() == spec.Aggregate }

type proofsGetCmd struct {
	remote.Flags
	jobFlags
	Timeline bool   `help:"Show which device ran each step of the job, and when. With this flag or --trace, --json prints both the job and the timeline."`
	Trace    string `help:"Write the timeline to this file as a Chrome trace, which you can open in Perfetto or chrome://tracing." placeholder:"FILE" type:"output"`
}

func (c *proofsGetCmd) Help() string {
	return "Examples:\n  rpp-node validator proofs get 9f2c... --as me\n  rpp-node validator proofs get --idempotency-key block-17 --as me --json\n" +
		"  rpp-node validator proofs get 9f2c... --timeline --trace job.json --as me"
}

func (c *proofsGetCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		job, err := c.get(ctx, to)
		if err != nil {
			return err
		}
		if c.Timeline || c.Trace != "" {
			return c.withTimeline(ctx, e, to, job.Id)
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(job))
		}
		if err := printJob(e.Out, job); err != nil || job.Workers < 2 {
			return err
		}
		resp, err := to.Jobs.Get(ctx, connect.NewRequest(&rppv1.GetRequest{Id: job.Id, Timeline: true}))
		if err != nil {
			return err
		}
		return printShares(e.Out, resp.Msg.Timeline)
	})
}

type proofsCancelCmd struct {
	remote.Flags
	jobFlags
}

func (c *proofsCancelCmd) Help() string {
	return "If other clients have requested the same proof, the job continues for them.\n\nExample:\n  rpp-node " +
		"validator proofs cancel 9f2c... --as me"
}

func (c *proofsCancelCmd) Run(e *cli.Env) error {
	if err := c.check(); err != nil {
		return err
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		id, err := c.id(ctx, to)
		if err != nil {
			return err
		}
		resp, err := to.Jobs.Cancel(ctx, connect.NewRequest(&rppv1.CancelRequest{Id: id, IdempotencyKey: c.Key, Tenant: c.Tenant}))
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp.Msg.Job))
		}
		_, err = fmt.Fprintf(e.Out, "job %x %s\n", resp.Msg.Job.Id, statePhrase(resp.Msg.Job.State))
		return err
	})
}

type proofsFetchCmd struct {
	remote.Flags
	jobFlags
	Out     string `short:"o" help:"Proof file to write. Required." required:"" type:"output"`
	Bare    bool   `help:"Write only the proof, in Plonky3's encoding, without the names and the statement that a proof file has."`
	Circuit string `help:"For a job of your own circuit: the definition file with which to verify the proof. Default: the definition that is registered in the cluster." placeholder:"FILE" type:"path"`
}

func (c *proofsFetchCmd) Help() string {
	return "The proof is verified before it is written. The proof of a node of an aggregation is an aggregate file.\n\nExamples:\n  rpp-node validator proofs fetch 9f2c... -o block.proof --as me\n" +
		"  rpp-node validator proofs fetch 9f2c... --circuit mine.circuit --bare -o mine.proof --as me"
}

func (c *proofsFetchCmd) Run(e *cli.Env) (err error) {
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
		size, err := fetchProof(ctx, to, job, own, c.Out, c.Bare)
		if err != nil {
			return err
		}
		offline.WarnSuperseded(e.Err, c.Out, job.Spec.Version, job.Spec.Weakness, offline.RemedyOfJob)
		noteCompleted(e.Err, c.Job)
		var stated []circuit.Value
		if isNode(job) {
			stated = offline.StatementOf(job.Spec) // This also replaces the cluster's description in the JSON.
		}
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(job))
		}
		_, err = fmt.Fprintf(e.Out, "wrote %s: %s%s\n", c.Out, size, ownSecurity(job))
		return cmp.Or(err, offline.PrintStatement(e.Out, stated))
	})
}

// fetchProof verifies a job's proof, writes it to a file and describes its size. circuit may be nil.
func fetchProof(ctx context.Context, from *caller.Caller, job *rppv1.Job, circuit *caller.Circuit, file string, bare bool) (size string, err error) {
	var b []byte
	if circuit != nil {
		b, err = from.FetchCircuitProof(ctx, circuit, job.Id, job)
	} else {
		b, err = from.FetchProof(ctx, job)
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
