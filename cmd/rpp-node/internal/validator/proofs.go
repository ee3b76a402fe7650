package validator

import (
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
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/owncircuit"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/container"
	"rpp-node/prover/plaintext"
)

// proofsCmd is a validator's business with proofs.
type proofsCmd struct {
	Submit  proofsSubmitCmd  `cmd:"" help:"Submit a job that proves a witness, or the traces of your own circuit."`
	Get     proofsGetCmd     `cmd:"" help:"Show the state and details of a job."`
	Watch   proofsWatchCmd   `cmd:"" help:"Print each change of a job's state until the job ends."`
	List    proofsListCmd    `cmd:"" help:"List jobs, newest first."`
	Cancel  proofsCancelCmd  `cmd:"" help:"Cancel your request for a proof."`
	Fetch   proofsFetchCmd   `cmd:"" help:"Download the released proof of a job."`
	Verify  proofsVerifyCmd  `cmd:"" help:"Ask a node to verify a proof file or a bundle. The exit code is 1 if the node rejects it."`
	Preload proofsPreloadCmd `cmd:"" help:"Load the keys of all or some circuit families onto every node in advance."`
}

// jobFlags name a job.
type jobFlags struct {
	Job    string `arg:"" optional:"" help:"Job ID: all 64 hexadecimal digits, or at least the first 8."`
	Key    string `name:"idempotency-key" help:"Select the job by the idempotency key that it was submitted with, instead of by its ID." placeholder:"KEY"`
	Tenant string `help:"With --idempotency-key, for operators and auditors: the tenant that submitted the job." placeholder:"TENANT"`
}

// Identifiers of jobs, and how many jobs are looked through for one that is cut.
const (
	jobDigits      = 64
	jobDigitsLeast = 8
	jobsSearched   = 20_000
)

// check refuses what names no job, before anybody is asked.
func (j *jobFlags) check() error {
	j.Job = strings.ToLower(strings.Trim(strings.TrimSpace(j.Job), ".…"))
	switch n := len(j.Job); {
	case (j.Job == "") == (j.Key == ""):
		return exit.UsageError(fmt.Errorf("specify a job, by its ID or with --idempotency-key"))
	case j.Job == "":
		return nil
	case n < jobDigitsLeast || n > jobDigits || strings.Trim(j.Job, "0123456789abcdef") != "":
		return exit.UsageError(fmt.Errorf("job %s: the ID must have %d hexadecimal digits, or at least the first %d", plaintext.Quote(j.Job), jobDigits, jobDigitsLeast))
	}
	return nil
}

// id finds the identifier; it is nil if the job is named by its key.
func (j *jobFlags) id(ctx context.Context, from *caller.Caller) ([]byte, error) {
	if err := j.check(); err != nil || j.Job == "" {
		return nil, err
	}
	if len(j.Job) == jobDigits {
		return hex.DecodeString(j.Job)
	}
	jobs, err := (&proofsListCmd{Limit: jobsSearched}).list(ctx, from)
	if err != nil {
		return nil, err
	}
	var found []byte
	for _, job := range jobs {
		switch {
		case !strings.HasPrefix(hex.EncodeToString(job.Id), j.Job):
		case found != nil:
			return nil, exit.UsageError(fmt.Errorf("job %s: several job IDs start with these digits, such as %x and %x", j.Job, found, job.Id))
		default:
			found = job.Id
		}
	}
	if found == nil {
		return nil, fault.New(fault.CodeNoJob, "no job ID starts with %s", j.Job)
	}
	return found, nil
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

// JobError is why a job that has ended has no proof.
func JobError(j *rppv1.Job) error {
	switch {
	case j.State == rppv1.JobState_JOB_STATE_RELEASED || !api.Final(j.State):
		return nil
	case j.State == rppv1.JobState_JOB_STATE_CANCELLED:
		return fmt.Errorf("%w: job %x was cancelled", exit.ErrRejected, j.Id)
	}
	f := &fault.Error{Kind: fault.KindOf(fault.Code(j.Code)), Code: fault.Code(j.Code), Message: fmt.Sprintf("job %x is %s: %s", j.Id, StateName(j.State), j.Reason), Remedy: remedyOf(j)}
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
	if isRegistered(j) {
		t.Row("  of", fmt.Sprintf("a registered circuit of tenant %s, %s, %s trees", s.Tenant, s.Field, s.Hash))
		t.Row("  circuit", fmt.Sprintf("%x", s.KeyFingerprint))
		t.Row("  statement", fmt.Sprintf("%x", s.StatementDigest))
		t.Row("  log heights", strings.Trim(fmt.Sprint(s.LogHeights), "[]"))
		if s.Attached {
			t.Row("  traces", "attached: the caller sends them to the worker")
		}
	} else {
		t.Row("  of", fmt.Sprintf("%s/%s %s, %s tree, chain %d, key %s", s.GetFamily(), s.GetVariant(), s.GetProfile(), s.GetHash(), s.GetChainId(), output.ShortHex(s.GetKeyFingerprint())))
	}
	if s.GetVersion() != 0 {
		t.Row("  circuit", fmt.Sprintf("version %d", s.Version))
	}
	if s.GetWeakness() != "" {
		t.Row("  warning", fmt.Sprintf("version %d is superseded: %s", s.Version, s.Weakness))
	}
	if bits := security(j); bits != "" {
		t.Row("  security", bits)
	}
	t.Row("  witness", fmt.Sprintf("%x", s.GetWitnessDigest()))
	t.Row("  accepted", output.Timestamp(j.AcceptedMs))
	if j.FinishedMs != 0 {
		t.Row("  finished", fmt.Sprintf("%s (after %s)", output.Timestamp(j.FinishedMs), time.Duration(j.FinishedMs-j.AcceptedMs)*time.Millisecond))
	}
	t.Row("  attempts", fmt.Sprintf("%d, revived %d times", j.Attempts, j.Revived))
	if j.Device != "" {
		t.Row("  device", j.Device)
	}
	if j.Decision != "" {
		t.Row("  decision", j.Decision)
	}
	if j.Code != "" {
		t.Row("  code", j.Code)
		t.Row("  reason", j.Reason)
		t.Row("  remedy", remedyOf(j))
	}
	if len(j.ProofDigest) > 0 {
		t.Row("  proof", fmt.Sprintf("%x, %d bytes, %d receipts", j.ProofDigest, j.ProofBytes, len(j.Receipts)))
	}
	values := offline.StatementOf(s)
	if err := t.Flush(); err != nil || len(values) == 0 {
		return err
	}
	fmt.Fprintln(w, "public values")
	return offline.PrintStatement(w, values)
}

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
		return printJob(e.Out, job)
	})
}

type proofsListCmd struct {
	remote.Flags
	Tenant string `help:"List only the jobs of this tenant. Default: all jobs that you are allowed to see."`
	State  string `help:"List only jobs in this state: accepted, running, assembled, released, failed, cancelled or quarantined. Default: all states." enum:"accepted,running,assembled,released,failed,cancelled,quarantined," default:""`
	Family string `help:"List only the jobs of this circuit family; the jobs of tenants' own circuits have the family registered. Default: all families."`
	Limit  int    `help:"Maximum number of jobs to list. Default: 100." default:"100"`
}

func (c *proofsListCmd) Help() string {
	return "BITS shows the proven and the conjectured bits of security.\n\nExample:\n  rpp-node validator proofs list --state running --as me"
}

func (c *proofsListCmd) Run(e *cli.Env) error {
	if c.Limit < 1 {
		return exit.UsageError(fmt.Errorf("--limit: %d, but it must be 1 or more", c.Limit))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		jobs, err := c.list(ctx, to)
		if err != nil {
			return err
		}
		if c.JSON {
			out := []any{}
			for _, j := range jobs {
				out = append(out, output.ProtoJSON(j))
			}
			return output.WriteJSON(e.Out, out)
		}
		t := output.NewTable(e.Out, "JOB", "FAMILY", "STATE", "ACCEPTED", "ATTEMPTS", "DEVICE", "PROOF", "BITS")
		for _, j := range jobs {
			size := ""
			if j.ProofBytes > 0 {
				size = output.Bytes(j.ProofBytes)
			}
			t.Row(output.Cell{Long: hex.EncodeToString(j.Id), Short: output.ShortHex(j.Id)}, j.GetSpec().GetFamily(), StateName(j.State), output.Timestamp(j.AcceptedMs), j.Attempts, j.Device, size, shortSecurity(j))
		}
		return t.Flush()
	})
}

func (c *proofsListCmd) list(ctx context.Context, from *caller.Caller) ([]*rppv1.Job, error) {
	req := &rppv1.ListRequest{Tenant: c.Tenant, Family: c.Family, State: rppv1.JobState(rppv1.JobState_value["JOB_STATE_"+strings.ToUpper(c.State)])}
	var jobs []*rppv1.Job
	for {
		req.Limit = uint32(min(c.Limit-len(jobs), api.ListCountMax))
		resp, err := from.Jobs.List(ctx, connect.NewRequest(req))
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, resp.Msg.Jobs...)
		if req.Page = resp.Msg.NextPage; req.Page == "" || len(jobs) >= c.Limit {
			return jobs, nil
		}
	}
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
		_, err = fmt.Fprintf(e.Out, "job %x is %s\n", resp.Msg.Job.Id, StateName(resp.Msg.Job.State))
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
	return "The proof is verified before it is written.\n\nExamples:\n  rpp-node validator proofs fetch 9f2c... -o block.proof --as me\n" +
		"  rpp-node validator proofs fetch 9f2c... --circuit mine.circuit --bare -o mine.proof --as me"
}

func (c *proofsFetchCmd) Run(e *cli.Env) (err error) {
	var circuit *caller.Circuit
	if c.Circuit != "" {
		if _, circuit, err = owncircuit.ReadCircuit(c.Circuit); err != nil {
			return err
		}
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		job, err := c.get(ctx, to)
		if err != nil {
			return err
		}
		size, err := fetchProof(ctx, to, job, circuit, c.Out, c.Bare)
		if err != nil {
			return err
		}
		offline.WarnSuperseded(e.Err, c.Out, job.Spec.Version, job.Spec.Weakness, offline.RemedyOfJob)
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(job))
		}
		_, err = fmt.Fprintf(e.Out, "wrote %s: %d bytes%s\n", c.Out, size, ownSecurity(job))
		return err
	})
}

// fetchProof verifies a job's proof, writes it to a file and returns its size. circuit may be nil.
func fetchProof(ctx context.Context, from *caller.Caller, job *rppv1.Job, circuit *caller.Circuit, file string, bare bool) (size int, err error) {
	var b []byte
	if circuit != nil {
		b, err = from.FetchCircuitProof(ctx, circuit, job.Id, job)
	} else {
		b, err = from.FetchProof(ctx, job)
	}
	if err != nil {
		return 0, err
	}
	if bare {
		f, err := container.Decode(b)
		if err != nil {
			return 0, err
		}
		b = f.Proof
	}
	if err := fileio.Write(file, b); err != nil {
		return 0, fmt.Errorf("the proof is released and can be fetched again: %w", err)
	}
	return len(b), nil
}
