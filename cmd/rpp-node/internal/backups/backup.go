package backups

import (
	"context"
	"fmt"
	"io"

	"rpp-node/cluster/backup"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// BackupCmd writes the replicated state to a file.
type BackupCmd struct {
	remote.Flags
	Out    string `short:"o" help:"File to write the backup to." required:"" type:"output"`
	Proofs bool   `help:"Include the released proofs, so that 'cluster restore' and 'rpp-node recover' can restore them too."`
	Stale  bool   `help:"Write one voter's own copy, which needs no leader but may lack the latest changes. With --data, this is the voter in that directory, whether it is running or stopped. Otherwise it is the first voter that answers."`
}

func (c *BackupCmd) Help() string {
	return "The backup contains the jobs, the members, the fingerprints of the keys and the records of released " +
		"proofs. It contains the tenants' registered circuits, unencrypted. It contains the heads of histories, and " +
		"the proofs that unfinished aggregations need. With --proofs, it also contains all other " +
		"proofs. It never contains witnesses or private keys.\n\nThe command checks the digest of everything that it " +
		"downloads, and replaces the file only when the backup is finished. It warns of each proof or circuit that the " +
		"cluster no longer has. Check a stored copy with 'rpp-node cluster verify-backup'.\n\nWithout a leader, --stale writes " +
		"everything in one voter's log, and says what the backup may lack. It changes nothing in a stopped voter's directory. " +
		"If a majority of the voters is lost, 'rpp-node recover' rebuilds the cluster from a backup, root.sealed and its passphrase.\n\nExamples:\n  rpp-node " +
		"cluster backup -o cluster.backup --data a\n  rpp-node cluster backup --proofs -o cluster.backup --data a\n" +
		"  rpp-node cluster backup --stale --proofs -o last.backup --data a"
}

// backupResult is what backup and restore print.
type backupResult struct {
	File     string `json:"file" type:"path"`
	Bytes    int64  `json:"bytes"`
	Digest   string `json:"digest"`
	Index    uint64 `json:"index,omitempty"`
	Jobs     uint32 `json:"jobs,omitempty"`
	Proofs   *int   `json:"proofs,omitempty"` // taken along, with --proofs or for aggregations
	Lacks    *int   `json:"proofs_missing,omitempty"`
	Returned int    `json:"proofs_restored,omitempty"` // that the cluster no longer had
	Lost     uint32 `json:"jobs_lost,omitempty"`
	Findings

	Stale *staleResult `json:"stale,omitempty"`
	Plan  *planResult  `json:"plan,omitempty"` // of a restore
}

func backupClient(f *remote.Flags, operator *caller.Caller) backup.Client {
	limit := f.LongStallLimit()
	return backup.Client{Operator: operator, Timeout: limit.After, TimeoutName: limit.Name}
}

func (c *BackupCmd) Run(e *cli.Env) error {
	if c.Stale {
		return c.runStale(e)
	}
	return suggestStale(c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs and circuits
		client := backupClient(&c.Flags, to)
		draft, err := client.Begin(ctx, c.Proofs)
		if err != nil {
			return err
		}
		if err := c.save(ctx, e, draft); err != nil {
			return err
		}
		if err := client.Record(ctx, draft, c.Proofs); err != nil {
			_ = output.Line(e.Err, 0, "warning: the backup is complete, but the metric of the last backup was not updated: %v", err)
		}
		return nil
	}))
}

// save writes the file, and prints the result.
func (c *BackupCmd) save(ctx context.Context, e *cli.Env, draft *backup.Draft) error {
	written, err := c.write(ctx, e, draft)
	if err != nil {
		return err
	}
	r := backupResult{File: c.Out, Bytes: written.Bytes, Digest: written.Digest.String(), Stale: staleResultOf(draft)}
	r.Missing = missingFiles(written.Omitted)
	if proofs, lacks := backup.CountProofs(written.Items), backup.CountProofs(written.Omitted); c.Proofs || proofs+lacks > 0 {
		r.Proofs, r.Lacks = &proofs, &lacks
	}
	r.Warn(e.Err)
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "wrote %s: %d bytes, digest %s\n", r.File, r.Bytes, r.Digest)
	if r.Proofs != nil {
		fmt.Fprintf(e.Out, "the backup contains %s", output.Count(*r.Proofs, "proof"))
		if *r.Lacks > 0 {
			fmt.Fprintf(e.Out, "; %d more were unavailable", *r.Lacks)
		}
		fmt.Fprintln(e.Out)
	}
	if r.Stale != nil {
		r.Stale.print(e.Out)
	}
	return nil
}

func (c *BackupCmd) write(ctx context.Context, e *cli.Env, draft *backup.Draft) (written *backup.Written, _ error) {
	if draft.Unreadable != nil {
		why := fault.Of(draft.Unreadable)
		fmt.Fprintf(e.Err, "warning: the backup contains no registered circuits and no heads of histories, because %s; %s\n", why.Message, why.Remedy)
	}
	save := fileio.WriteStream
	if draft.Secret {
		save = fileio.WritePrivate
	}
	notes := terminal.NewNotes(e.Err)
	defer notes.KeepAlive()()
	err := save(c.Out, func(w io.Writer) (err error) {
		written, err = draft.Write(ctx, w, progressOn(notes))
		return err
	})
	return written, err
}
