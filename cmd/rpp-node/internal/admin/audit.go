package admin

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/store"
	"rpp-node/store/audit"
)

// AuditCmd is 'rpp-node audit', the group of commands that read and verify a node's audit log.
type AuditCmd struct {
	Show   auditShowCmd   `cmd:"" help:"Show the latest audit records of a running node."`
	Export auditExportCmd `cmd:"" help:"Write the audit records of a running node to a file."`
	Verify auditVerifyCmd `cmd:"" help:"Verify the hash chain of a node's audit log, or of an exported log. Exits with code 1 if a record was changed."`
	Accept auditAcceptCmd `cmd:"" help:"Let a node continue whose audit log has lost records, for example after a rollback of its disk."`
}

type auditVerifyCmd struct {
	auditSource
	Anchor string `help:"A record that the log must contain, as SEQUENCE:HASH. Pass the head that an earlier run has printed, or copy the node's audit_sequence and audit_head from 'cluster members --json' on another node. For a voter, the command also reads the anchor from that voter's copy of the Raft log." placeholder:"SEQUENCE:HEX"`
	Export string `help:"Verify this file, written by 'audit export', instead of a node's log." type:"path" placeholder:"FILE"`
}

func (c *auditVerifyCmd) Help() string {
	return "If the node is running, the command fetches the audit log from it. If the node is stopped, the command " +
		"reads the log from the data directory. The verdict is 'sound' if the log is intact, and 'broken' if it is" +
		" not.\n\nEach record contains the hash of the previous record, so a changed record breaks the chain. " +
		"However, an attacker who can write to the disk can rewrite the whole log. You can detect that only by " +
		"comparing the log with its anchor: the latest hash of the log that the cluster has recorded. Every voter " +
		"stores the anchors. Notes show the records that store.keep_audit has deleted, and losses that an operator has " +
		"accepted.\n\nExamples:\n  rpp-node audit verify --data a\n  rpp-node audit verify --node " +
		"voter-2 --as operator\n  rpp-node audit verify --data w1 --anchor 1042:9f2c..."
}

// auditResult is what the command prints.
type auditResult struct {
	Verdict string   `json:"verdict"`
	Records uint64   `json:"records"`
	Head    string   `json:"head"`
	Anchor  uint64   `json:"anchor"` // the record that the log was compared with; 0: none is known
	Faults  []string `json:"faults"`
	First   uint64   `json:"first"` // the number of the oldest record
	Notes   []string `json:"notes"` // the deletions and losses that the log records
}

// asAnchor writes the log's head in the form that --anchor takes.
func (r *auditResult) asAnchor() string {
	return fmt.Sprintf("%d:%s", max(r.First+r.Records, 1)-1, r.Head)
}

func (c *auditVerifyCmd) Run(e *cli.Env) error {
	data := c.DataDir()
	_, missing := os.Stat(filepath.Join(data, "data"))
	switch {
	case c.Export != "":
		return c.verifyExport(e)
	case c.Node != "" || c.As != "" && missing != nil || host.CheckNotRunning(data) != nil:
		return c.verifyRunning(e)
	}
	dir := filepath.Join(data, "data")
	if _, err := os.Stat(dir); err != nil {
		return exit.UsageError(fmt.Errorf("--data: %s does not contain a node's store: %w", data, fs.ErrNotExist))
	}
	seen, err := c.reviewOf(e, data)
	if err != nil {
		return err
	}
	db, err := store.Open(store.Options{Dir: dir})
	if err != nil {
		return fmt.Errorf("%s: %w; if the node is running, stop it first", data, err)
	}
	defer db.Close()
	log, err := audit.New(db, time.Now)
	if err != nil {
		return err
	}
	r := auditResult{Verdict: "sound", Head: log.Head().Digest.String(), Faults: []string{}}
	seen.addLog(log)
	if err := seen.conclude(&r); err != nil {
		return err
	}
	err = log.Verify(1, 0, func(f audit.Fault) bool {
		r.Faults = append(r.Faults, f.String())
		return true
	})
	if err != nil {
		return err
	}
	return c.print(e, data, &r)
}

func (c *auditVerifyCmd) print(e *cli.Env, what string, r *auditResult) (err error) {
	if len(r.Faults) > 0 {
		r.Verdict = "broken"
	}
	if c.JSON {
		err = output.WriteJSON(e.Out, r)
	} else {
		_, err = fmt.Fprintf(e.Out, "%s: %s, head %s\n", r.Verdict, output.Count(r.Records, "record"), r.asAnchor())
		if r.Anchor > 0 {
			fmt.Fprintf(e.Out, "  compared with the anchor, record %d\n", r.Anchor)
		} else {
			fmt.Fprintln(e.Out, "  not compared with an anchor, so a complete rewrite would not be detected: see --help")
		}
		for _, f := range r.Faults {
			fmt.Fprintln(e.Out, " ", f)
		}
		for _, note := range r.Notes {
			err = cmp.Or(err, output.Line(e.Out, 2, "note: %s", note))
		}
	}
	if err == nil && len(r.Faults) > 0 {
		err = fmt.Errorf("%w: the audit log of %s has %s", exit.ErrRejected, what, output.Count(len(r.Faults), "fault"))
	}
	return err
}

// reviewOf prepares the review of a stopped node's log.
func (c *auditVerifyCmd) reviewOf(e *cli.Env, data string) (*review, error) {
	recorded, err := bootstrap.ReadAnchor(identity.OS, data, e.Log)
	if err != nil && !errors.Is(err, datadir.ErrNotMember) {
		return nil, fmt.Errorf("%s: cannot read the anchor: %w; if the node is running, stop it first", data, err)
	}
	named, err := c.named()
	return &review{recorded: recorded, named: named, whole: true}, err
}

// named returns the anchor of --anchor, or zero.
func (c *auditVerifyCmd) named() (audit.Head, error) {
	if c.Anchor == "" {
		return audit.Head{}, nil
	}
	sequence, digest, _ := strings.Cut(strings.TrimSpace(c.Anchor), ":")
	n, err := strconv.ParseUint(sequence, 10, 64)
	head, hexErr := hex.DecodeString(cli.CleanID(digest))
	if err != nil || hexErr != nil || n == 0 || len(head) != 32 {
		return audit.Head{}, exit.UsageError(fmt.Errorf("--anchor: %q is invalid; expected a record number, a colon and 64 hexadecimal digits", c.Anchor))
	}
	return audit.Head{Sequence: n, Digest: audit.Digest(head)}, nil
}
