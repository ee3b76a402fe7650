package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/alecthomas/kong"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/platform/plaintext"
)

// SubmitCmd is 'rpp-node submit'.
type SubmitCmd struct {
	remote.Flags
	Family   string   `help:"Circuit family of the witness; see 'rpp-node circuits list'. Default: the family named in the witness file."`
	Witness  string   `help:"Witness file (the input of the proof), JSON or binary, or - for standard input. Required unless the argument or --circuit is given." placeholder:"FILE" type:"path"`
	Bundle   bool     `help:"Prove a chain of witnesses, given as arguments instead of --witness. Each witness must start where the previous one ends. They are proved in parallel, and the proofs are written to one bundle file. Implies --retry."`
	Children []string `arg:"" name:"name" optional:"" help:"What to prove: a NAME, which stands for NAME.circuit, NAME.statement and NAME.traces, or a witness file of a built-in family. With --bundle: the witness files, in chain order."`
	Profile  string   `help:"Profile (set of proof parameters): production, production-fast, or the development profiles fast and bench. Default: production." default:"production"`
	Hash     string   `help:"Hash function for the Merkle trees and the transcript: poseidon2 or keccak. Default: poseidon2." default:"poseidon2"`
	ChainID  *uint64  `name:"chain-id" help:"ID of the chain that the proof is bound to. Default: the cluster's chain." placeholder:"N"`
	Key      string   `name:"idempotency-key" help:"A name of your choice for this request. Submitting again with the same name returns the same job." placeholder:"KEY"`
	Tenant   string   `help:"For operators: the tenant on whose behalf the job is submitted." placeholder:"TENANT"`
	Retry    bool     `help:"If the cluster is overloaded or has no device for the job, wait for the time that it suggests and try again. Default: fail with an error that says when to retry."`
	Wait     bool     `help:"Wait until the proof is released."`
	Out      string   `short:"o" help:"Proof file to write. Implies --wait. Default: NAME.proof if there is one argument, and otherwise no file." placeholder:"FILE" type:"output" replaces:"proof"`
	Detach   bool     `help:"Return as soon as the cluster has accepted the job, and write no file. This is the default without an argument."`
	Verbose  bool     `help:"Also show the scheduler's reasons while the command waits, and all details of the finished job."`
	urgencyFlags

	Aggregate bool   `help:"Have the cluster turn the proof, or all proofs of the bundle, into one aggregate. --wait and --out then apply to the aggregate. See 'rpp-node validator proofs aggregate'."`
	History   string `help:"With --aggregate: append to the history with this name, which is created if it does not exist." placeholder:"NAME"`
	Seal      bool   `help:"With --aggregate: add a last step that halves the size. A sealed aggregate cannot be extended."`
	headFlags
	offline.ItemsOutFlags

	Circuit   string `help:"Definition file of your own circuit, to prove instead of a built-in family. The circuit is registered at its first use." placeholder:"FILE" type:"path"`
	Statement string `help:"With --circuit: the statement file, which contains the public values and the table heights." placeholder:"FILE" type:"path"`
	Traces    string `help:"With --circuit: the traces file, of at most 256 GiB. Every worker that is given the job reads it." placeholder:"FILE" type:"path"`
	Name      string `help:"With --circuit: a label for the circuit, if this command registers it. Default: the NAME of the argument, or no label."`
	Attach    bool   `help:"With --circuit: send the traces straight to the worker, so that no voter stores them. The command must wait for the proof. This is the default for hiding circuits and for more than 64 MiB." xor:"delivery"`
	Store     bool   `help:"With --circuit: let the voters store the traces, even if the circuit hides, so that the job continues without this command. The limit is 64 MiB." xor:"delivery"`
	Bare      bool   `help:"With --circuit and --out: write only the proof, in Plonky3's encoding."`
	cli.WeaknessFlags

	circuit *caller.Circuit // read from Circuit
	label   string          // the default of Name
}

func (c *SubmitCmd) Help() string {
	return "Once the cluster has accepted the job, the job survives the loss of any minority of the voters. With a NAME or a " +
		"witness file as its argument, the command waits and writes the proof. With --detach, or with neither an argument, --wait " +
		"nor --out, it returns once the job is accepted. A job with attached traces also needs this command, " +
		"which sends the traces to its worker.\n\nExamples:\n  rpp-node circuits sample mine\n  rpp-node submit mine\n" +
		"  rpp-node submit mine --detach\n  rpp-node witness sample --family " +
		"pruning --seed 1 -o block.json\n  rpp-node submit block.json " +
		"--as me\n  rpp-node submit --family pruning --witness block.json " +
		"--idempotency-key block-17 --deadline 30s --priority 10 --as me --json\n  rpp-node submit --family state --bundle " +
		"segment-*.bin -o block.bundle --as me\n  rpp-node submit --family state --bundle segment-*.bin --aggregate " +
		"--history main --expect-head any --items-dir items -o main.aggregate --as me\n  rpp-node submit --circuit mine.circuit --statement mine.statement " +
		"--traces mine.traces -o mine.proof --as me"
}

func (c *SubmitCmd) Run(e *cli.Env, line *kong.Context) error {
	if err := c.checkUrgency(); err != nil {
		return err
	}
	if !c.Aggregate {
		if err := cli.RefuseFlags(line, "this flag needs --aggregate", "history", "seal", "expect-head", "items-out", "items-dir"); err != nil {
			return err
		}
	}
	if c.Circuit != "" {
		return c.runCircuit(e, line)
	}
	if err := cli.RefuseFlags(line, "this flag needs --circuit", "statement", "traces", "name", "bare", "attach", "store", "accept-weakness"); err != nil {
		return err
	}
	switch n := len(c.Children); {
	case c.Bundle && (c.Witness != "" || n < 1 || n > bundle.MaxChildren):
		return exit.UsageError(fmt.Errorf("--bundle: got %d files, but it requires 1 to %d files and cannot be used with --witness", n, bundle.MaxChildren))
	case !c.Bundle && c.Witness == "":
		return offline.ErrNoInput
	case c.Aggregate:
		return c.runAggregate(e, line)
	case c.Bundle:
		return c.runBundle(e)
	}
	witness, err := c.readWitness()
	if err != nil {
		return err
	}
	notes := terminal.NewNotes(e.Err)
	defer notes.KeepAlive()()
	return c.open(e, notes, func(to *caller.Caller) (submission, error) {
		return submission{watch: to.Watch, submit: func(ctx context.Context) (*rppv1.SubmitResponse, error) {
			return c.submitWitness(ctx, to, witness)
		}}, nil
	})
}

// readWitness reads the file of --witness, and sets the family if the file names it.
func (c *SubmitCmd) readWitness() ([]byte, error) {
	family, witness, err := offline.ReadWitness(c.Family, c.Witness)
	if errors.Is(err, exit.ErrRejected) { // The cluster would answer with this code.
		return nil, fault.New(fault.CodeWitness, "%s", err)
	} else if err != nil {
		return nil, err
	}
	c.Family = family
	return witness, nil
}

// submission hands one job to a cluster, and follows it there.
type submission struct {
	// register, if set, comes first.
	register func(context.Context) error
	submit   func(context.Context) (*rppv1.SubmitResponse, error)
	watch    func(ctx context.Context, id [32]byte, see func(*rppv1.Job) error) (*rppv1.Job, error)
	// own is nil for a built-in family.
	own *caller.CircuitJob
}

// abandon is called after an interruption. It cancels an attached job whose proof nobody could collect, and reports
// whether it has done so. A stored job is meant to continue without the command.
func (s submission) abandon(ctx context.Context) bool {
	return s.own != nil && s.own.Attached() && s.own.Abandon(ctx)
}

// errAbandoned is the error of a command that has abandoned its job.
const errAbandoned = cli.InterruptError("interrupted; the job is cancelled, because nobody else could collect its proof. Run the command again to get a proof")

// open connects to the cluster, and follows the submitted job as far as the flags ask.
func (c *SubmitCmd) open(e *cli.Env, n *terminal.Notes, prepare func(*caller.Caller) (submission, error)) error {
	n.Doing("connecting to the cluster")
	to, err := c.OpenWith(c.Retry)
	if err != nil {
		return err
	}
	defer to.Close()
	s, err := prepare(to)
	if err != nil {
		return err
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	return remote.ContextError(ctx, c.ExplainUnreachable(c.run(ctx, e, n, to, s)))
}

func (c *SubmitCmd) submitWitness(ctx context.Context, to *caller.Caller, witness []byte) (*rppv1.SubmitResponse, error) {
	req, err := c.request(to, witness)
	if err != nil {
		return nil, err
	}
	return to.Submit(ctx, req)
}

func (c *SubmitCmd) request(to *caller.Caller, witness []byte) (*rppv1.SubmitRequest, error) {
	req := &rppv1.SubmitRequest{
		Family: c.Family, Witness: witness, Profile: c.Profile, Hash: c.Hash,
		ChainId: *cmp.Or(c.ChainID, &to.Membership.ChainID), IdempotencyKey: c.Key, Tenant: c.Tenant,
	}
	return req, c.urgency().Apply(req)
}

func (c *SubmitCmd) run(ctx context.Context, e *cli.Env, n *terminal.Notes, to *caller.Caller, s submission) error {
	if s.register != nil {
		if err := s.register(ctx); err != nil {
			return c.withAdvice(err)
		}
	}
	n.Doing("submitting the job")
	resp, err := s.submit(ctx)
	n.Clear()
	if ctx.Err() != nil && s.abandon(ctx) {
		return errAbandoned
	}
	if ctx.Err() != nil {
		return cli.InterruptError("interrupted before the cluster answered, so it may have accepted the job; see 'rpp-node jobs list" + c.ShellArgs() + "'")
	}
	if err != nil {
		return c.withAdvice(err)
	}
	job := resp.Job
	c.noteCircuitName(e.Err, job)
	c.warnIfExisting(e.Err, resp.Existing && !api.Final(job.State))
	if !c.Wait && c.Out == "" {
		if c.JSON {
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		if !resp.Existing && noWorker(ctx, to) {
			defer fmt.Fprintln(e.Err, waitsForWorker)
		}
		known := ""
		if resp.Existing {
			known = ", already submitted"
		}
		_, err := fmt.Fprintf(e.Out, "job %x %s%s\n", job.Id, statePhrase(job.State), known)
		return err
	}
	if resp.Existing && !c.JSON {
		fmt.Fprintln(e.Err, "note: this job was submitted before, so its time counts from that submission")
	}
	id, attached := job.Id, job.Spec.Attached
	job, err = s.follow(ctx, n, to, id, c.Verbose)
	if s.own != nil { // A hiding job with a key may have been replaced.
		current := s.own.ID()
		id = current[:]
	}
	if err == nil {
		err = c.finish(ctx, e, n, to, id, job)
	} else if ctx.Err() != nil && s.abandon(ctx) {
		return errAbandoned
	}
	switch {
	case err == nil || ctx.Err() == nil:
		return err
	case attached:
		return cli.InterruptError(fmt.Sprintf("interrupted; job %x fails within a minute unless a worker has its traces. Run the command again to get a proof", id))
	}
	return c.goesOn(id)
}

// goesOn says what an interruption leaves to be done: the cluster has the job.
func (c *SubmitCmd) goesOn(id []byte) error {
	return cli.InterruptError(fmt.Sprintf("interrupted; job %x continues. Once it is released, fetch its proof:\n  rpp-node jobs watch "+
		"%x%s\n  rpp-node jobs fetch %x -o %s%s",
		id, id, c.ShellArgs(), id, suggestedFile(c.Out), c.ShellArgs()))
}

// suggestedFile is the output file in a suggested command.
func suggestedFile(out string) string {
	if out == "" || out == "-" {
		return "FILE"
	}
	return cli.ShellQuote(out)
}

// finish shows a job that has ended and fetches its proof.
func (c *SubmitCmd) finish(ctx context.Context, e *cli.Env, n *terminal.Notes, to *caller.Caller, id []byte, job *rppv1.Job) error {
	if err := caller.SameJob(id, job); err != nil {
		return err
	}
	if c.JSON {
		if err := output.WriteJSON(e.Out, output.ProtoJSON(job)); err != nil {
			return err
		}
	}
	if err := JobError(job); err != nil {
		return err
	}
	result := fmt.Sprintf("the cluster has the proof: %d bytes", job.ProofBytes)
	if c.Out != "" {
		n.Doing("fetching and verifying the proof")
		size, err := fetchProof(ctx, to, job, c.circuit, c.Out, c.Bare, 0)
		n.Clear()
		if err != nil {
			return err
		}
		result = fmt.Sprintf("wrote %s: %s", c.Out, size)
	}
	if c.JSON {
		return nil
	}
	countWorkers(ctx, to, job)
	return c.printReleased(e.Out, job, result)
}

// countWorkers sets the number of the job's workers, which only the response of Get contains. The proof is
// already released, so an error only leaves the count out.
func countWorkers(ctx context.Context, from *caller.Caller, job *rppv1.Job) {
	ctx, cancel := context.WithTimeout(ctx, remote.HealthTimeout())
	defer cancel()
	resp, err := from.Jobs.Get(ctx, &rppv1.GetRequest{Id: job.Id})
	if err == nil {
		job.Workers = resp.Job.GetWorkers()
	}
}

// printReleased prints how a job was proved, and then result, which says where the proof is.
func (c *SubmitCmd) printReleased(w io.Writer, job *rppv1.Job, result string) error {
	split := ""
	if job.Workers > 1 {
		split = fmt.Sprintf(", split over %d workers", job.Workers)
	}
	_ = output.Line(w, 0, "proved %s in %s%s (job %s)", cmp.Or(c.Circuit, circuitName(job)), jobDuration(job), split, output.ShortHex(job.Id))
	if _, err := fmt.Fprintf(w, "%s%s\n", plaintext.Screen(result, output.MaxMessageBytes), ownSecurity(job)); err != nil || !c.Verbose {
		return err
	}
	return printJob(w, job, nil, true)
}

// outcomeUnknown reports whether the cluster may have accepted a submission that ended with this error. The client
// repeats a call and returns only the last error, so even an error that promises no effect may follow a lost answer.
func outcomeUnknown(err error) bool {
	if fault.Is(err, fault.CodeUnreachable) { // The client knows whether it has sent anything.
		return errors.Is(err, api.ErrUncertain)
	}
	for _, code := range []fault.Code{fault.CodeNoQuorum, fault.CodeNoLeader, fault.CodeStarting} {
		if fault.Is(err, code) {
			return true
		}
	}
	return errors.Is(err, context.DeadlineExceeded)
}

// withAdvice adds the submitter's next step to the error of a submission. err may be nil.
func (c *SubmitCmd) withAdvice(err error) error {
	switch {
	case outcomeUnknown(err) && c.Key == "" && c.circuit != nil && c.circuit.Circuit().Scheme().Hides(): // A new seed makes a new job.
		return fmt.Errorf("%w; the cluster may have accepted the job, so check 'rpp-node jobs%s' before you submit it again", err, c.ShellArgs())
	case outcomeUnknown(err):
		return fmt.Errorf("%w; the cluster may have accepted the job, and running the same command again is safe, because it finds that job", err)
	case fault.Is(err, fault.CodeNoDevice) && !c.Retry && !c.Bundle:
		return fmt.Errorf("%w; the job was not accepted, but with --retry the command waits for a worker until --timeout", err)
	}
	return err
}
