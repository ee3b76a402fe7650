package incident

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type incidentExportCmd struct {
	remote.Flags
	ID   string   `name:"id" required:"" help:"ID of the incident, as shown by 'incident list'." placeholder:"NAME"`
	From cli.Time `help:"Start of the period to export: a duration before now (such as 24h) or a timestamp. Default: the --since time of the incident." placeholder:"24h|TIME"`
	To   cli.Time `help:"End of the period, in the same format as --from. Default: the time when the incident was lifted, or now if it is still open." placeholder:"1h|TIME"`
	Out  string   `short:"o" required:"" help:"File to write the signed archive to, in tar.gz format." type:"output" replaces:"evidence"`
	Logs []string `help:"Log files to include. Only their lines from the exported period are copied." type:"existingfile" placeholder:"FILE,..."`
	overwrite.Flag
}

func (c *incidentExportCmd) Help() string {
	return "The command writes a signed bundle like 'evidence collect', but for one incident. For the period of the " +
		"incident, the bundle contains the audit records, the jobs and released proofs of the affected circuit " +
		"family, statistics for each minute, and the lines of the log files that you name. It also contains the " +
		"current health and metrics of every voter, and a report with a post-mortem template.\n\nExample:\n  " +
		"rpp-node incident export --id ticket-17 --logs /var/log/rpp.log -o ticket-17.tar.gz --data a"
}

func (c *incidentExportCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		i, err := incident(ctx, to, c.ID)
		if err != nil {
			return err
		}
		from, until := i.SinceMs, i.LiftedMs
		if !c.From.IsZero() {
			from = c.From.UnixMilli()
		}
		if !c.To.IsZero() {
			until = c.To.UnixMilli()
		} else if until == 0 {
			until = time.Now().UnixMilli()
		}
		if until < from {
			return exit.UsageError(fmt.Errorf("--to must not be earlier than --from"))
		}
		m, err := collect(ctx, to, &rppv1.ReadAuditRequest{SinceMs: from, UntilMs: until})
		if err != nil {
			return err
		}
		m.Incident, m.FromMS, m.ToMS = i.Id, from, until
		jobs, err := jobsOf(ctx, to, i.Family, from, until)
		if err != nil {
			return err
		}
		if err := addJobs(ctx, to, m, jobs); err != nil {
			return err
		}
		if err := addTables(m); err != nil {
			return err
		}
		table, err := figures(jobs, from, until)
		if err != nil {
			return err
		}
		m.Add("figures.csv", table)
		for _, name := range c.Logs {
			b, err := logExcerpt(name, from, until)
			if err != nil {
				return err
			}
			if len(b) == 0 {
				_ = output.Line(e.Err, 0, "warning: %s has no lines between %s and %s", name, output.Timestamp(from), output.Timestamp(until))
			}
			m.Add(fmt.Sprintf("logs/%d.log", len(m.Files)), b)
		}
		m.Add("report.md", report(i, jobs, from, until))
		return pack(e, to, m, c.Out, c.JSON)
	})
}

func incident(ctx context.Context, to *caller.Caller, id string) (*rppv1.Incident, error) {
	resp, err := to.Incidents.ListIncidents(ctx, &rppv1.ListIncidentsRequest{})
	if err != nil {
		return nil, err
	}
	for _, i := range resp.Incidents {
		if i.Id == id {
			return i, nil
		}
	}
	return nil, fault.New(fault.CodeNoEntry, "incident %q was not found: see 'rpp-node incident list'", id)
}

// jobsOf lists the jobs of a family that were accepted or ended in a time.
func jobsOf(ctx context.Context, to *caller.Caller, family string, from, until int64) (list []*rppv1.Job, err error) {
	for page := ""; ; {
		resp, err := to.Jobs.List(ctx, &rppv1.ListRequest{Family: family, Limit: 1000, Page: page})
		if err != nil {
			return nil, err
		}
		for _, j := range resp.Jobs {
			if j.AcceptedMs <= until && (j.FinishedMs == 0 || j.FinishedMs >= from) {
				list = append(list, j)
			}
		}
		if page = resp.NextPage; page == "" {
			return list, nil
		}
	}
}

// maxExportedProofs bounds the proofs of an export: the table names them all.
const maxExportedProofs = 200

func addJobs(ctx context.Context, to *caller.Caller, m *Manifest, list []*rppv1.Job) error {
	var b bytes.Buffer
	t := csv.NewWriter(&b)
	_ = t.Write([]string{"job", "state", "accepted", "finished", "proof", "made by", "code", "reason"}) // Flush tells its error
	proofs := 0
	for _, j := range list {
		_ = t.Write(admin.CSVCells(hex.EncodeToString(j.Id), jobs.StateName(j.State), output.Timestamp(j.AcceptedMs), output.Timestamp(j.FinishedMs), hex.EncodeToString(j.ProofDigest), j.Device, j.Code, j.Reason))
		if len(j.ProofDigest) == 0 || proofs == maxExportedProofs {
			continue
		}
		proofs++
		name := fmt.Sprintf("proofs/%x.proof", j.Id)
		file, err := to.FetchFile(ctx, j.Id, j.ProofDigest)
		if err != nil { // of a suspect, no voter hands it out
			name, file = name+".error.txt", []byte(err.Error()+"\n")
		}
		m.Add(name, file)
	}
	t.Flush()
	m.Add("jobs.csv", b.Bytes())
	return t.Error()
}

// addTables writes the audit logs once more, for spreadsheets.
func addTables(m *Manifest) error {
	for _, f := range m.Files {
		name, ok := strings.CutSuffix(f.Name, "/audit.jsonl")
		if !ok {
			continue
		}
		table, err := admin.AuditTable(f.Content)
		if err != nil {
			return err
		}
		m.Add(name+"/audit.csv", table)
	}
	return nil
}

type incidentReportCmd struct {
	remote.Flags
	ID  string `arg:"" name:"id" help:"ID of the incident, as shown by 'incident list'."`
	Out string `short:"o" default:"-" help:"File to write the report to. Default: - (standard output)." type:"output" replaces:"checked-later"`
	overwrite.Flag
}

func (c *incidentReportCmd) Help() string {
	return "The report is in Markdown. It shows the proof latency of the affected circuit family before, during and " +
		"after the incident, and the invalid proofs that were found. It ends with a post-mortem template for you " +
		"to fill in.\n\nExample:\n  rpp-node incident report ticket-17 -o post-mortem.md --data a"
}

func (c *incidentReportCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		i, err := incident(ctx, to, c.ID)
		if err != nil {
			return err
		}
		until := time.Now().UnixMilli()
		jobs, err := jobsOf(ctx, to, i.Family, i.SinceMs, until)
		if err != nil {
			return err
		}
		text := report(i, jobs, i.SinceMs, until)
		if c.JSON { // With --out -, e.Out is standard error.
			return fileio.WriteStream("-", func(w io.Writer) error {
				return output.WriteJSON(w, map[string]any{"incident": output.ProtoJSON(i), "report": string(text)})
			})
		}
		if err := cli.CheckNothingLost(c.Flag, c.Out, text); err != nil {
			return err
		}
		return fileio.WritePrivate(c.Out, text)
	})
}
