package backups

import (
	"context"
	"fmt"
	"io"
	"os"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// BackupCmd writes the replicated state to a file.
type BackupCmd struct {
	remote.Flags
	Out           string `short:"o" help:"File to write the backup to." required:"" type:"output" replaces:"backup"`
	Proofs        bool   `help:"Include the released proofs, which is the default." xor:"proofs"`
	WithoutProofs bool   `help:"Leave out the released proofs. A recovery from such a backup loses them, and the backup does not count for the alert RppBackupOverdue." xor:"proofs"`
	Stale         bool   `help:"Write one voter's own copy, which needs no leader but may lack the latest changes. With --data, this is the voter in that directory, whether it is running or stopped. Otherwise it is the first voter that answers."`
	overwrite.Flag
}

func (c *BackupCmd) Help() string {
	return "The backup contains the jobs, the members, the fingerprints of the keys, the released proofs and the tenants' registered " +
		"circuits. It is not encrypted, so only its owner can read the file. It never contains witnesses or private keys. With " +
		"--without-proofs, it has only the proofs that histories and unfinished aggregations need.\n\nThe command checks the digest of everything that it " +
		"downloads, and replaces the file only when the backup is finished. Without --overwrite, it replaces only a " +
		"backup of the same cluster that is neither later nor more complete. After a recovery or a restore, it therefore keeps " +
		"a backup with unfetched proofs that the cluster lacks, until they expire. It takes a proof or a circuit that the cluster has lost " +
		"from that backup, and warns of each one that is still missing. Check a stored copy with 'rpp-node cluster verify-backup'.\n\nWithout a leader, --stale writes " +
		"everything in one voter's log, and says what the backup may lack. It changes nothing in a stopped voter's directory. " +
		"If a majority of the voters is lost, 'rpp-node recover' rebuilds the cluster from a backup, root.sealed and its passphrase.\n\nExamples:\n  rpp-node " +
		"cluster backup -o cluster.backup --data a\n  rpp-node cluster backup --stale -o last.backup --data a"
}

// backupResult is what backup and restore print.
type backupResult struct {
	File     string `json:"file" type:"path"`
	Bytes    int64  `json:"bytes"`
	Digest   string `json:"digest"`
	Index    uint64 `json:"index,omitempty"`
	Jobs     uint32 `json:"jobs,omitempty"`
	Proofs   *int   `json:"proofs,omitempty"`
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

func (c *BackupCmd) client(operator *caller.Caller) backup.Client {
	client := backupClient(&c.Flags, operator)
	client.WithoutProofs = c.WithoutProofs
	return client
}

func (c *BackupCmd) Run(e *cli.Env) error {
	if c.Stale {
		return c.runStale(e)
	}
	return suggestStale(c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs and circuits
		client := c.client(to)
		draft, err := client.Begin(ctx)
		if err != nil {
			return err
		}
		if err := c.save(ctx, e, draft); err != nil {
			return err
		}
		if err := client.Record(ctx, draft); err != nil {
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
	if proofs, lacks := backup.CountProofs(written.Items), backup.CountProofs(written.Omitted); !c.WithoutProofs || proofs+lacks > 0 {
		r.Proofs, r.Lacks = &proofs, &lacks
	}
	r.Warn(e.Err)
	if draft.LeftOut > 0 {
		_ = output.Line(e.Err, 0, "warning: the backup leaves out %s, which a recovery from it would lose", output.Count(draft.LeftOut, "released proof"))
	}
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
	if file := c.openReplaced(); file != nil {
		defer file.Close()
		if err := c.succeed(file, draft); err != nil {
			return nil, err
		}
	}
	notes := terminal.NewNotes(e.Err)
	defer notes.KeepAlive()()
	err := fileio.WritePrivateStream(c.Out, func(w io.Writer) (err error) {
		written, err = draft.Write(ctx, w, progressOn(notes))
		return err
	})
	return written, err
}

// openReplaced returns the regular file that the backup will replace, or nil.
func (c *BackupCmd) openReplaced() *os.File {
	info, err := os.Stat(c.Out)
	if _, open := overwrite.Descriptor(c.Out); open || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, _ := os.Open(c.Out) // Without --overwrite, an unreadable file was refused at the start.
	return file
}

// succeed makes the draft the successor of the backup in a file, or refuses to replace that backup.
func (c *BackupCmd) succeed(file *os.File, draft *backup.Draft) error {
	old, err := backup.Open(file)
	if err != nil {
		return nil // Nothing can be restored from a backup whose state is damaged.
	}
	if why := draft.WhyNotReplace(old); why != "" && !c.Overwrite {
		return exit.UsageError(overwrite.File{Role: "--out", Path: c.Out}.Refusal(why))
	}
	draft.FillFrom(old)
	return nil
}
