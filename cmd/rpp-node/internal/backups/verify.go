package backups

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// VerifyCmd is 'rpp-node cluster verify-backup', which checks a backup without a cluster.
type VerifyCmd struct {
	File string `arg:"" help:"Backup file, written by 'cluster backup', or - for standard input." type:"path"`
	requirements
	completeness
	JSON bool `help:"Print the result as JSON."`
}

func (c *VerifyCmd) Help() string {
	return "The command needs no cluster and no identity. It checks the state and its invariants, compares every proof and " +
		"circuit with its digest in the state, and lists the files that are damaged or missing. It exits with 2 if the backup " +
		"is damaged, or was made without proofs. 'cluster restore' and 'rpp-node recover' run the same check.\n\nA backup from a pipe is first copied to a " +
		"temporary file in $TMPDIR.\n\nExamples:\n  rpp-node cluster verify-backup cluster.backup\n" +
		"  rpp-node cluster verify-backup cluster.backup --digest 5a1e... --json"
}

// verifyResult is what the command prints if the state is intact.
type verifyResult struct {
	File         string    `json:"file"`
	OK           bool      `json:"ok"`
	Bytes        int64     `json:"bytes"`
	Digest       string    `json:"digest"`
	Cluster      string    `json:"cluster"`
	Taken        time.Time `json:"backup_of"` // by the cluster's clock
	Root         string    `json:"root_key,omitempty"`
	Term         uint64    `json:"log_term"`
	Index        uint64    `json:"log_index"`
	Jobs         int       `json:"jobs"`
	Proofs       int       `json:"proofs"`
	LeftOut      int       `json:"proofs_left_out"`
	CircuitFiles int       `json:"circuit_files"`
	Findings
}

func (c *VerifyCmd) Run(e *cli.Env) error {
	f, err := c.open(e, c.File, backup.Options{WithoutProofs: c.WithoutProofs})
	if err != nil {
		return err
	}
	defer f.Close()
	report, refusal := f.check()
	if report == nil {
		return refusal
	}
	jobs := report.State.Counters()
	r := verifyResult{
		File: c.File, OK: refusal == nil, Bytes: report.Bytes, Digest: report.Digest.String(),
		Cluster: report.State.Cluster(), Taken: time.UnixMilli(report.State.NowMS()).UTC(), Jobs: jobs.Live + jobs.Finished,
		Proofs: backup.CountProofs(report.Intact), LeftOut: report.LeftOut, Findings: FindingsOf(report),
		Root: backup.RootID(report.State.Roots()), Term: f.Term, Index: f.Index,
	}
	for _, item := range report.Intact {
		if len(item.Circuits) > 0 {
			r.CircuitFiles++
		}
	}
	r.Warn(e.Err)
	if c.JSON {
		return cmp.Or(refusal, output.WriteJSON(e.Out, &r))
	}
	return cmp.Or(refusal, r.print(e.Out))
}

func (r *verifyResult) print(w io.Writer) error {
	_ = output.Line(w, 0, "backup of cluster %s as of %s: %s, %s, %s", r.Cluster, r.Taken.Format(time.RFC3339),
		output.Count(r.Jobs, "job"), output.Count(r.Proofs, "intact proof"), output.Count(r.CircuitFiles, "intact circuit file"))
	fmt.Fprintf(w, "its root key is %s, and it ends at log term %d, index %d\n", cmp.Or(r.Root, "not recorded"), r.Term, r.Index)
	if r.LeftOut > 0 {
		fmt.Fprintf(w, "it leaves out %s\n", output.Count(r.LeftOut, "released proof"))
	}
	if !r.OK {
		return nil
	}
	_, err := fmt.Fprintf(w, "%s is undamaged: %d bytes, digest %s\n", r.File, r.Bytes, r.Digest)
	return err
}
