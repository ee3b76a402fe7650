package jobs

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
)

type listCmd struct {
	remote.Flags
	Circuit string `help:"List only the jobs of this circuit. Give a name as the list shows it, a fingerprint, a definition file or a built-in family." placeholder:"NAME"`
	State   string `help:"List only jobs in this state: accepted (or queued), running, assembled, released (or done), failed, cancelled or quarantined. Default: all states." enum:"accepted,queued,running,assembled,released,done,failed,cancelled,quarantined," default:""`
	Watch   bool   `short:"w" help:"Keep the list up to date until you press Ctrl-C. Outside a terminal, print it again whenever a job's state changes. With --json, each list is one line."`
	Limit   int    `help:"Maximum number of jobs to list. Default: 100." default:"100"`
	Verbose bool   `help:"Show whole job IDs, exact times, attempts, devices, proof sizes and security."`
	Tenant  string `help:"List only the jobs of this tenant. Default: all jobs that you are allowed to see."`
	Family  string `help:"List only the jobs of this circuit family. The jobs of tenants' own circuits have the family registered, and the nodes of aggregations have the family aggregate. Default: all families."`
}

func (c *listCmd) Help() string {
	return "Other commands accept the shortened job IDs and the keys. CIRCUIT is the circuit's registered name, and ROWS is the height of its tallest table. " +
		"KEY is the name that 'submit --idempotency-key' has given to one job. NOTE says why a job waits or has failed. With --verbose, BITS shows the proven " +
		"and the conjectured bits of security.\n\nExamples:\n  rpp-node jobs list --state running\n  rpp-node jobs list --circuit mine --watch"
}

func (c *listCmd) Run(e *cli.Env) error {
	if c.Limit < 1 {
		return exit.UsageError(fmt.Errorf("--limit: %d, but it must be 1 or more", c.Limit))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		if c.Watch {
			return c.watchList(ctx, e.Out, to)
		}
		jobs, err := c.list(ctx, to)
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, jobsJSON(jobs))
		}
		return c.print(e.Out, jobs)
	})
}

// list returns the jobs that the flags select.
func (c *listCmd) list(ctx context.Context, from *caller.Caller) ([]*rppv1.Job, error) {
	req := &rppv1.ListRequest{Tenant: c.Tenant, Family: c.Family, State: stateNamed(c.State)}
	if c.Circuit == "" {
		return remote.ListJobs(ctx, from, req, c.Limit)
	}
	keep, err := c.circuitFilter(ctx, from)
	if err != nil {
		return nil, err
	}
	return remote.FilterJobs(ctx, from, req, c.Limit, keep)
}

// circuitFilter returns the test of whether a job has the circuit of --circuit. A name selects every version of a
// registered circuit.
func (c *listCmd) circuitFilter(ctx context.Context, from *caller.Caller) (func(*rppv1.Job) bool, error) {
	named := circuitFlags{Circuit: c.Circuit, Tenant: c.Tenant}
	found, err := named.find(ctx, from)
	if fault.Is(err, fault.CodeNoCircuit) {
		switch {
		case isBuiltIn(c.Circuit):
			return func(j *rppv1.Job) bool { return j.GetSpec().GetFamily() == c.Circuit || circuitName(j) == c.Circuit }, nil
		case cli.NamesFile(c.Circuit):
			found, err = named.findFile(ctx, from)
		}
	}
	return func(j *rppv1.Job) bool {
		return slices.ContainsFunc(found, func(r *rppv1.Circuit) bool { return bytes.Equal(r.Fingerprint, j.GetSpec().GetKeyFingerprint()) })
	}, err
}

// isBuiltIn reports whether a name is a built-in family, or begins with a family and a slash.
func isBuiltIn(name string) bool {
	family, _, _ := strings.Cut(name, "/")
	_, err := circuit.ByName(family)
	return err == nil || family == spec.Aggregate
}

func jobsJSON(jobs []*rppv1.Job) []any {
	out := []any{}
	for _, j := range jobs {
		out = append(out, output.ProtoJSON(j))
	}
	return out
}

func (c *listCmd) print(w io.Writer, jobs []*rppv1.Job) error {
	switch {
	case len(jobs) == 0:
		return output.Line(w, 0, "no jobs found")
	case c.Verbose:
		return printJobDetails(w, jobs)
	}
	return printJobs(w, jobs, time.Now())
}

// printJobs prints the list with names. It has the columns ROWS, KEY, PROGRESS and NOTE only if a job needs them.
func printJobs(w io.Writer, jobs []*rppv1.Job, now time.Time) error {
	heads := []string{"JOB", "CIRCUIT", "STATE", "TENANT", "AGE", "TOOK"}
	var optional []func(*rppv1.Job) string
	addColumn := func(head string, cell func(*rppv1.Job) string) {
		if slices.ContainsFunc(jobs, func(j *rppv1.Job) bool { return cell(j) != "" }) {
			heads, optional = append(heads, head), append(optional, cell)
		}
	}
	addColumn("ROWS", rowsOf)
	addColumn("KEY", keysOf)
	addColumn("PROGRESS", func(j *rppv1.Job) string { return output.Progress(j.Progress) })
	addColumn("NOTE", listNote)
	t := output.NewTable(w, heads...)
	for _, j := range jobs {
		took := ""
		if j.FinishedMs != 0 {
			took = jobDuration(j)
		}
		age := output.Age(now.Sub(time.UnixMilli(j.AcceptedMs)))
		row := []any{output.ShortHex(j.Id), circuitName(j), StateName(j.State), tenantsOf(j), age, took}
		for _, cell := range optional {
			row = append(row, cell(j))
		}
		t.Row(row...)
	}
	return t.Flush()
}

// printJobDetails prints the list of --verbose.
func printJobDetails(w io.Writer, jobs []*rppv1.Job) error {
	t := output.NewTable(w, "JOB", "FAMILY", "STATE", "ACCEPTED", "ATTEMPTS", "DEVICE", "PROOF", "BITS")
	for _, j := range jobs {
		size := ""
		if j.ProofBytes > 0 {
			size = output.Bytes(j.ProofBytes)
		}
		t.Row(idCell(j.Id), j.GetSpec().GetFamily(), StateName(j.State), output.Timestamp(j.AcceptedMs), j.Attempts, j.Device, size, shortSecurity(j))
	}
	return t.Flush()
}

// rowsOf is the height of the tallest table of a registered circuit's job.
func rowsOf(j *rppv1.Job) string {
	if heights := j.GetSpec().GetLogHeights(); len(heights) > 0 {
		return fmt.Sprintf("2^%d", slices.Max(heights))
	}
	return ""
}

// jobDuration is the time from a job's acceptance to its end.
func jobDuration(j *rppv1.Job) string {
	return output.Duration(time.Duration(j.FinishedMs-j.AcceptedMs) * time.Millisecond)
}

// listNote returns why a job waits, why it has failed, or a warning about its proof.
func listNote(j *rppv1.Job) string {
	switch {
	case j.Code != "":
		return j.Code
	case j.SecurityWarning != "":
		return "may be insecure"
	}
	return whyWaiting(j)
}

// whyWaiting returns the reason why a job does not run, or an empty string if it runs or the node gave no reason.
func whyWaiting(j *rppv1.Job) string {
	if strings.HasPrefix(j.Decision, "queued as ") { // The scheduler has only noted the job's arrival.
		return ""
	}
	if j.State == rppv1.JobState_JOB_STATE_ACCEPTED || strings.HasPrefix(j.Decision, "held: ") {
		return j.Decision
	}
	return ""
}

// tenantsOf lists the tenants that have asked for a job, as far as the caller may see them.
func tenantsOf(j *rppv1.Job) string {
	var tenants []string
	for _, s := range j.Subscriptions {
		tenants = append(tenants, s.Tenant)
	}
	slices.Sort(tenants)
	return cmp.Or(strings.Join(slices.Compact(tenants), ","), j.GetSpec().GetTenant())
}

// keysOf lists the idempotency keys that users have chosen for a job. The default key, which is the job's ID, is left out.
func keysOf(j *rppv1.Job) string {
	var keys []string
	for _, s := range j.Subscriptions {
		if s.IdempotencyKey != "" && s.IdempotencyKey != hex.EncodeToString(j.Id) {
			keys = append(keys, s.IdempotencyKey)
		}
	}
	return strings.Join(keys, ",")
}

// circuitName names the circuit of a job. A registered circuit whose name is unknown is shown by the start of its fingerprint.
func circuitName(j *rppv1.Job) string {
	s := j.GetSpec()
	if !isRegistered(j) {
		return s.GetFamily() + "/" + s.GetVariant()
	}
	return cmp.Or(j.CircuitName, output.ShortHex(s.KeyFingerprint))
}
