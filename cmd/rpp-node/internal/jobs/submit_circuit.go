package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/secrecy"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
)

// runCircuit is submit for a user's own circuit.
func (c *SubmitCmd) runCircuit(e *cli.Env, line *kong.Context) error {
	const why = "this flag is for the built-in families and cannot be used with --circuit"
	err := cmp.Or(cli.RefuseFlags(line, why, "family", "witness", "bundle", "profile", "hash", "chain-id", "aggregate"), cli.RequireFlags(line, "statement", "traces"))
	if err != nil {
		return err
	}
	accepted, err := c.Accepted()
	if err != nil {
		return err
	}
	if err := secrecy.DisableCoreDumps(); err != nil {
		return err
	}
	secrecy.SilenceDumpSignals()
	cli.DefaultGCPercent(200) // This command makes no proof, and maps the traces outside the heap.
	notes := terminal.NewNotes(e.Err)
	defer notes.KeepAlive()()
	notes.Doing("reading " + c.Circuit)
	r, free, err := offline.CircuitFiles{Circuit: c.Circuit, Statement: c.Statement, Traces: c.Traces}.Request()
	if err != nil {
		return err
	}
	defer free()
	notes.Clear()
	offline.Warn(e.Err, r.Circuit.Circuit().Weaknesses(nil, weakness.Unsound&^accepted))
	r.AcceptWeaknesses = accepted.Strings()
	r.Name, r.Tenant, r.IdempotencyKey, r.Delivery, r.Urgency = cmp.Or(c.Name, c.label), c.Tenant, c.Key, c.delivery(), c.urgency()
	c.circuit = r.Circuit
	r.Progress = feedNotes(notes)
	r.Activity = notes.Doing
	r.Uploading = uploadNotes(notes)
	return c.open(e, notes, func(to *caller.Caller) (submission, error) {
		notes.Doing(fmt.Sprintf("hashing %s of traces", output.Bytes(uint64(len(r.Traces)))))
		job, err := to.NewCircuitJob(r)
		if err != nil {
			return submission{}, err
		}
		if job.Attached() && !c.Wait && c.Out == "" {
			return submission{}, exit.UsageError(errors.New("the traces of this job are attached, so the command must keep running to send them to a worker; " +
				"add --out or --wait, without --detach, or let the voters store traces of up to 64 MiB with --store"))
		}
		submit := func(ctx context.Context) (*rppv1.SubmitResponse, error) {
			resp, err := job.Submit(ctx)
			if err == nil && c.Name != "" {
				notes.Clear()
				c.warnOfOtherName(ctx, e, to, resp.Job.Spec)
			}
			return resp, err
		}
		register := func(ctx context.Context) error {
			defer notes.Clear()
			return job.Register(ctx)
		}
		return submission{own: job, register: register, submit: submit, watch: func(ctx context.Context, _ [32]byte, see func(*rppv1.Job) error) (*rppv1.Job, error) {
			return job.Wait(ctx, see)
		}}, nil
	})
}

// warnOfOtherName says if the circuit of a job does not have the name of --name.
func (c *SubmitCmd) warnOfOtherName(ctx context.Context, e *cli.Env, to *caller.Caller, s *rppv1.Spec) {
	resp, err := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Tenant: s.Tenant, Fingerprint: s.KeyFingerprint})
	if err == nil && resp.Circuit.GetName() != c.Name { // The job is accepted, so an error must not end the command.
		e.WarnNoEffect("name", "because the circuit was already registered; rename it with 'rpp-node circuits register --name'")
	}
}

// noteCircuitName says so if the job will be listed under another name than the NAME of the argument.
func (c *SubmitCmd) noteCircuitName(w io.Writer, job *rppv1.Job) {
	if c.Name != "" || c.Key != "" || c.label == "" || job.CircuitName == "" || job.CircuitName == c.label {
		return
	}
	_ = output.Line(w, 0, "note: this circuit is already registered as %s, so 'rpp-node jobs' shows that name for job %s; "+
		"--idempotency-key gives a job its own name", job.CircuitName, output.ShortHex(job.Id))
}

func (c *SubmitCmd) delivery() caller.Delivery {
	switch {
	case c.Attach:
		return caller.Attached
	case c.Store:
		return caller.Stored
	}
	return caller.Automatic
}

func feedNotes(n *terminal.Notes) func(caller.Feeding) {
	show := transferNotes(n)
	return func(f caller.Feeding) { show("the traces to "+f.Worker, f.Sent, f.Total) }
}

func uploadNotes(n *terminal.Notes) caller.Uploading {
	show := transferNotes(n)
	return func(sent, total int64) { show("the preprocessed values", sent, total) }
}

// transferNotes returns a function that shows the progress of a transfer: at every percent on a terminal, and at every quarter
// elsewhere.
func transferNotes(n *terminal.Notes) func(what string, sent, total int64) {
	steps, shown := int64(4), int64(-1)
	if n.Rewritten() {
		steps = 100
	}
	return func(what string, sent, total int64) {
		note := func(percent int64) string {
			return fmt.Sprintf("sending %s: %d%% of %s", what, percent, output.Bytes(uint64(total)))
		}
		if step := steps * sent / total; step != shown {
			shown = step
			n.Say(note(100 * step / steps))
		}
		n.Doing(note(100 * sent / total))
	}
}

func isRegistered(j *rppv1.Job) bool { return j.GetSpec().GetFamily() == spec.Registered }

// security says how many bits of security a job's proof has. It is empty if the job has no proof, or if the node did not say.
func security(j *rppv1.Job) string {
	switch {
	case j.State != rppv1.JobState_JOB_STATE_RELEASED:
		return ""
	case isNode(j) && j.ProvenBits > 0:
		return soundness.FormatBits(j.ProvenBits) + " bits proven, by the weakest key that the set allows"
	case j.ConjecturedBits == 0 && !isRegistered(j):
		return ""
	}
	return offline.DescribeBits(j.ProvenBits, j.ConjecturedBits)
}

// ownSecurity ends a line about a job of a registered circuit, whose security no profile fixes. A warning
// follows on its own line.
func ownSecurity(j *rppv1.Job) string {
	if !isRegistered(j) {
		return ""
	}
	if j.SecurityWarning != "" {
		return ", " + security(j) + "\nWarning: " + plaintext.Screen(j.SecurityWarning, output.MaxMessageBytes)
	}
	return ", " + security(j)
}

// shortSecurity is the proven and the conjectured bits, for a column.
func shortSecurity(j *rppv1.Job) string {
	switch {
	case security(j) == "":
		return ""
	case isNode(j):
		return fmt.Sprint(int(j.ProvenBits))
	case j.SecurityWarning != "":
		return fmt.Sprintf("%d/%d (may be insecure)", int(j.ProvenBits), int(j.ConjecturedBits))
	}
	return fmt.Sprintf("%d/%d", int(j.ProvenBits), int(j.ConjecturedBits))
}
