package jobs

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/offline"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/definition/spec"
)

type showCmd struct {
	remote.Flags
	jobFlags
	Verbose  bool   `help:"Also show digests, exact times and the scheduler's latest decision."`
	Timeline bool   `help:"Show which device ran each step of the job, and when. With this flag or --trace, --json prints both the job and the timeline."`
	Trace    string `help:"Write the timeline to this file as a Chrome trace, which you can open in Perfetto or chrome://tracing." placeholder:"FILE" type:"output" replaces:"timeline"`
	overwrite.Flag
}

func (c *showCmd) Help() string {
	return "Examples:\n  rpp-node jobs show 9f2c41d7\n  rpp-node jobs show block-17 --json\n" +
		"  rpp-node jobs show 9f2c41d7 --timeline --trace job.json"
}

func (c *showCmd) Run(e *cli.Env) error {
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
		resp, err := Get(ctx, to, &rppv1.GetRequest{Id: job.Id, Tenant: c.Tenant, Timeline: true})
		if err != nil {
			return err
		}
		return printJob(e.Out, resp.Job, resp.Timeline, c.Verbose)
	})
}

// printJob prints a job's summary, the shares of its workers, its details if verbose is set, and its public values.
// line may be nil.
func printJob(w io.Writer, j *rppv1.Job, line *rppv1.Timeline, verbose bool) error {
	fmt.Fprintf(w, "%x\n", j.Id)
	if err := cmp.Or(printSummary(w, j, time.Now()), printShares(w, line)); err != nil {
		return err
	}
	if verbose {
		fmt.Fprintln(w, "details")
		if err := printDetails(w, j); err != nil {
			return err
		}
	}
	values := offline.StatementOf(j.GetSpec())
	if len(values) == 0 {
		return nil
	}
	fmt.Fprintln(w, "public values")
	return offline.PrintStatement(w, values)
}

// addField adds a row to the description of a job, unless the value is empty or zero.
func addField[V comparable](t *output.Table, name string, value V) {
	var zero V
	if value != zero {
		t.Row("  "+name, value)
	}
}

// printSummary answers a user's first questions, in the order in which they are asked.
func printSummary(w io.Writer, j *rppv1.Job, now time.Time) error {
	t, s := output.NewTable(w), j.GetSpec()
	addField(t, "state", StateName(j.State))
	addField(t, "cancelled by", j.CancelledBy)
	addField(t, "progress", output.Progress(j.Progress))
	if j.Code != "" {
		addField(t, "code", j.Code)
		addField(t, "reason", j.Reason)
		addField(t, "remedy", j.Remedy)
	}
	if j.ProofBytes > 0 {
		addField(t, "result", "a proof of "+output.Bytes(j.ProofBytes))
	}
	addField(t, "circuit", describeCircuit(j))
	addField(t, "time", describeTime(j, now))
	addField(t, "waiting", whyWaiting(j))
	if j.Feed != nil {
		addField(t, "waiting", "for the traces")
	}
	addField(t, "device", j.Device)
	if j.NeverRan {
		addField(t, "device", "none: the job never ran")
	}
	switch {
	case j.WorkersUnknown != "":
		addField(t, "split", "unknown: "+j.WorkersUnknown)
	case j.Workers == 1:
		addField(t, "split", "no")
	case j.Workers > 1:
		addField(t, "split", fmt.Sprintf("over %d workers", j.Workers))
		addField(t, "plan", splitGain(j.Decision))
	}
	if j.Attempts > 1 {
		addField(t, "attempts", j.Attempts)
	}
	if j.DeadlineMs != 0 {
		addField(t, "deadline", output.Timestamp(j.DeadlineMs))
	}
	addField(t, "priority", j.Priority)
	addField(t, "most workers", j.MaxWorkers)
	addField(t, "key", keysOf(j))
	addField(t, "tenant", tenantsOf(j))
	addField(t, "security", security(j))
	addField(t, "warning", j.SecurityWarning)
	if s.GetWeakness() != "" {
		addField(t, "warning", fmt.Sprintf("version %d is superseded: %s", s.Version, s.Weakness))
	}
	return t.Flush()
}

// describeCircuit names a job's circuit, with the height of its tallest table if the job states it.
func describeCircuit(j *rppv1.Job) string {
	if rows := rowsOf(j); rows != "" {
		return fmt.Sprintf("%s, %s rows", circuitName(j), rows)
	}
	return circuitName(j)
}

// describeTime says how long a job took, or how long ago an unfinished job was submitted.
func describeTime(j *rppv1.Job, now time.Time) string {
	if j.FinishedMs == 0 {
		return fmt.Sprintf("submitted %s ago", output.Age(now.Sub(time.UnixMilli(j.AcceptedMs))))
	}
	return fmt.Sprintf("took %s, ended %s ago", jobDuration(j), output.Age(now.Sub(time.UnixMilli(j.FinishedMs))))
}

// printDetails prints what the summary leaves out.
func printDetails(w io.Writer, j *rppv1.Job) error {
	t, s := output.NewTable(w), j.GetSpec()
	switch {
	case isNode(j):
		addField(t, "of", fmt.Sprintf("%s/%s, %s tree, chain %d", s.Family, s.Variant, s.Hash, s.ChainId))
		for _, child := range s.Children {
			addField(t, "child", hex.EncodeToString(child))
		}
	case isRegistered(j):
		addField(t, "of", fmt.Sprintf("circuit %s of tenant %s, %s, %s trees", circuitName(j), s.Tenant, s.Field, s.Hash))
		addField(t, "fingerprint", hex.EncodeToString(s.KeyFingerprint))
		addField(t, "statement", hex.EncodeToString(s.StatementDigest))
		addField(t, "log heights", strings.Trim(fmt.Sprint(s.LogHeights), "[]"))
		if s.Attached {
			addField(t, "traces", "attached: the caller sends them to the worker")
		}
	default:
		addField(t, "of", fmt.Sprintf("%s/%s %s, %s tree, chain %d, key %s", s.GetFamily(), s.GetVariant(), s.GetProfile(), s.GetHash(), s.GetChainId(), output.ShortHex(s.GetKeyFingerprint())))
	}
	if s.GetVersion() != 0 {
		addField(t, "version", offline.DescribeVersion(s.Family, s.Variant, s.Version))
	}
	if !isNode(j) || s.Variant == spec.Import {
		addField(t, "witness", hex.EncodeToString(s.GetWitnessDigest()))
	}
	printTimes(t, j.AcceptedMs, j.FinishedMs)
	if j.Attempts <= 1 && j.WorkersUnknown != "" {
		t.Row("  attempts", "unknown")
	} else if j.Attempts <= 1 {
		t.Row("  attempts", j.Attempts)
	}
	if j.Revived > 0 {
		addField(t, "resubmitted", output.Count(j.Revived, "time"))
	}
	addField(t, "decision", j.Decision)
	if len(j.ProofDigest) > 0 {
		addField(t, "proof", fmt.Sprintf("%x, %d bytes, %s", j.ProofDigest, j.ProofBytes, output.Count(len(j.Receipts), "receipt")))
	}
	return t.Flush()
}

// printTimes adds when a job or an aggregation was accepted, and when it finished.
func printTimes(t *output.Table, acceptedMS, finishedMS int64) {
	t.Row("  accepted", output.Timestamp(acceptedMS))
	if finishedMS != 0 {
		t.Row("  finished", fmt.Sprintf("%s (after %s)", output.Timestamp(finishedMS), time.Duration(finishedMS-acceptedMS)*time.Millisecond))
	}
}
