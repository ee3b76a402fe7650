package admin

import (
	"bufio"
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/store/audit"
)

// auditSource says whose log is read: each node has its own.
type auditSource struct {
	remote.Flags
	Node string `help:"Name or ID of the voter whose audit log to read. Default: the node in --data, or else the node that answers." placeholder:"NAME" type:"id"`
}

// choose makes the calls go to the node whose log is wanted, and returns what the cluster
// knows of it: nil if nobody was named.
func (f *auditSource) choose(ctx context.Context, to *caller.Caller) (*rppv1.Member, error) {
	name := f.Node
	if own, err := datadir.ReadMembership(identity.OS, f.DataDir()); name == "" && f.As == "" && len(f.API) == 0 && err == nil {
		name = own.Name
	}
	if name == "" {
		s, err := remote.ClusterStatus(ctx, to)
		if err != nil {
			return nil, err
		}
		name = s.Node
	}
	resp, err := to.Cluster.Members(ctx, &rppv1.MembersRequest{})
	if err != nil {
		return nil, err
	}
	for _, m := range resp.Members {
		if !cli.NamesMember(name, m.Name, m.Id) {
			continue
		}
		if m.Role != identity.Voter.String() {
			return nil, exit.UsageError(fmt.Errorf("--node: %s is a %s, and users can call only voters: stop the node, and read its log on its machine with --data", m.Name, m.Role))
		}
		to.SetAddresses([]string{m.ApiAddress})
		return m, nil
	}
	return nil, fault.New(fault.CodeNoMember, "the cluster has no node %q", name)
}

// ReadAudit streams audit records from a node, and passes them to each as JSON lines.
func ReadAudit(ctx context.Context, to *caller.Caller, req *rppv1.ReadAuditRequest, each func([]byte) error) error {
	stream, err := to.Audit.ReadAudit(ctx, req)
	if err != nil {
		return err
	}
	defer stream.Close()
	for m, err := range api.Messages(stream) {
		if err != nil {
			return err
		}
		if err := each(m.Lines); err != nil {
			return err
		}
	}
	return nil
}

// TimeRange holds the flags that select audit records by time.
type TimeRange struct {
	Since cli.Time `help:"Include only records after this time: a duration before now (such as 24h) or a timestamp. Default: no limit." placeholder:"24h|TIME"`
	Until cli.Time `help:"Include only records before this time, in the same format as --since. Default: no limit." placeholder:"1h|TIME"`
}

func (r *TimeRange) Request() *rppv1.ReadAuditRequest {
	req := &rppv1.ReadAuditRequest{}
	if !r.Since.IsZero() {
		req.SinceMs = r.Since.UnixMilli()
	}
	if !r.Until.IsZero() {
		req.UntilMs = r.Until.UnixMilli()
	}
	return req
}

type auditShowCmd struct {
	auditSource
	TimeRange
	Last uint32 `help:"Number of most recent records to show, or 0 for all. Default: 50." default:"50"`
}

func (c *auditShowCmd) Help() string {
	return "With --json, the command prints one record per line, in the same format as 'audit export'.\n\nExamples:\n" +
		"  rpp-node audit show --data a\n  rpp-node audit show --since 24h --last 0 --node voter-2 --data a"
}

func (c *auditShowCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		if _, err := c.choose(ctx, to); err != nil {
			return err
		}
		req := c.Request()
		req.Last = c.Last
		t := output.NewTable(e.Out, "RECORD", "TIME", "ACTION", "SUBJECT", "BY", "DETAIL")
		err := ReadAudit(ctx, to, req, func(lines []byte) error {
			if c.JSON {
				_, err := e.Out.Write(lines)
				return err
			}
			return EachAuditRecord(lines, func(r audit.Record) error {
				t.Row(fmt.Sprint(r.Sequence), output.Timestamp(r.Share().AtMS), r.Action, r.Subject, r.Actor, AuditDetail(r))
				return nil
			})
		})
		if err != nil || c.JSON {
			return err
		}
		return t.Flush()
	})
}

func EachAuditRecord(lines []byte, do func(audit.Record) error) error {
	for line := range bytes.Lines(lines) {
		var r audit.Record
		if err := json.Unmarshal(line, &r); err != nil {
			return err
		}
		if err := do(r); err != nil {
			return err
		}
	}
	return nil
}

func AuditDetail(r audit.Record) string {
	var list []string
	for _, p := range r.Detail {
		list = append(list, p.Key+"="+p.Value)
	}
	return strings.Join(list, " ")
}

type auditExportCmd struct {
	auditSource
	TimeRange
	Out string `short:"o" required:"" help:"File to write the records to." type:"output" replaces:"checked-later"`
	CSV bool   `name:"csv" help:"Write CSV for a spreadsheet. Default: JSON with one record per line, which 'audit verify --export' can verify."`
	overwrite.Flag
}

func (c *auditExportCmd) Help() string {
	return "Examples:\n  rpp-node audit export -o audit.jsonl --data a\n  rpp-node audit export --csv --since 7d -o audit.csv --data a"
}

func (c *auditExportCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		if _, err := c.choose(ctx, to); err != nil {
			return err
		}
		var b bytes.Buffer
		err := ReadAudit(ctx, to, c.Request(), func(lines []byte) error { b.Write(lines); return nil })
		if err != nil {
			return err
		}
		file, records := b.Bytes(), bytes.Count(b.Bytes(), []byte("\n"))
		if c.CSV {
			if file, err = AuditTable(file); err != nil {
				return err
			}
		}
		if err := cli.CheckNothingLost(c.Flag, c.Out, file); err != nil {
			return err
		}
		if err := fileio.WritePrivate(c.Out, file); err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, map[string]any{"file": c.Out, "records": records})
		}
		_, err = fmt.Fprintf(e.Out, "%s: %s\n", c.Out, output.Count(records, "record"))
		return err
	})
}

// AuditTable converts exported JSON lines to CSV.
func AuditTable(lines []byte) ([]byte, error) {
	var b bytes.Buffer
	t := csv.NewWriter(&b)
	_ = t.Write([]string{"record", "time", "action", "subject", "by", "detail"}) // Flush tells its error
	err := EachAuditRecord(lines, func(r audit.Record) error {
		return t.Write(CSVCells(fmt.Sprint(r.Sequence), time.UnixMilli(r.AtMS).UTC().Format(time.RFC3339Nano), r.Action, r.Subject, r.Actor, AuditDetail(r)))
	})
	t.Flush()
	return b.Bytes(), errors.Join(err, t.Error())
}

// CSVCells escapes the values that a spreadsheet would otherwise interpret as formulas.
func CSVCells(list ...string) []string {
	for i, s := range list {
		if strings.ContainsAny(s[:min(len(s), 1)], "=+-@\t\r") {
			list[i] = "'" + s
		}
	}
	return list
}

// verifyRunning checks the log of a node that runs, against the anchor that the cluster has
// of it.
func (c *auditVerifyCmd) verifyRunning(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		m, err := c.choose(ctx, to)
		if err != nil {
			return err
		}
		seen := &review{whole: true}
		if seen.named, err = c.named(); err != nil {
			return err
		}
		if m.AuditSequence > 0 && len(m.AuditHead) == 32 {
			seen.recorded = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
		}
		from, to_ := io.Pipe()
		go func() {
			to_.CloseWithError(ReadAudit(ctx, to, &rppv1.ReadAuditRequest{}, func(lines []byte) error {
				_, err := to_.Write(lines)
				return err
			}))
		}()
		defer from.Close()
		return c.report(e, m.Name, from, seen)
	})
}

// verifyExport checks a file.
func (c *auditVerifyCmd) verifyExport(e *cli.Env) error {
	f, err := os.Open(c.Export)
	if err != nil {
		return err
	}
	defer f.Close()
	named, err := c.named()
	if err != nil {
		return err
	}
	in := bufio.NewReader(f)
	head, _ := in.Peek(2) // The verifier reports a short file or a failed read.
	if err := plaintext.CheckMark(head); err != nil {
		return exit.UsageError(fmt.Errorf("%s: %w", c.Export, err))
	}
	return c.report(e, c.Export, in, &review{named: named})
}

// report verifies a log in the form of an export.
func (c *auditVerifyCmd) report(e *cli.Env, what string, in io.Reader, seen *review) error {
	r := auditResult{Verdict: "sound", Faults: []string{}}
	head, err := audit.VerifyExport(io.TeeReader(in, seen), func(f audit.Fault) bool {
		r.Faults = append(r.Faults, f.String())
		return len(r.Faults) < maxAuditFaults
	})
	if err != nil {
		return err
	}
	r.Head = head.Digest.String()
	if err := seen.conclude(&r); err != nil {
		return err
	}
	return c.print(e, what, &r)
}
