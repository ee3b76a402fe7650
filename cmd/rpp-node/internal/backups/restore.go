package backups

import (
	"context"
	"fmt"

	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// RestoreCmd is 'rpp-node cluster restore', which replaces the replicated state with a backup.
type RestoreCmd struct {
	remote.Flags
	File string `arg:"" help:"Backup file, written by 'cluster backup', or - for standard input." type:"path"`
	CheckFlags
	Yes bool `help:"Confirm that everything that happened after the backup will be discarded. The command does nothing without this flag."`
}

func (c *RestoreCmd) Help() string {
	return "The command first checks the whole backup, as 'cluster verify-backup' does, and changes nothing if it is damaged.\n\n" +
		"Proofs that the cluster has deleted are restored if the backup was made with --proofs. A job whose proof " +
		"or witness no longer exists fails with C410-lost, and can be submitted again. The restore does not change" +
		" members, quarantines or voting keys.\n\nExamples:\n  rpp-node cluster restore cluster.backup --yes " +
		"--data a\n  rpp-node cluster restore cluster.backup --digest 5a1e... --yes --data a"
}

func (c *RestoreCmd) Run(e *cli.Env) error {
	if !c.Yes {
		return exit.UsageError(fmt.Errorf("a restore discards everything that happened after the backup: add --yes to confirm"))
	}
	f, err := c.CheckFlags.Open(e, c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	report, err := f.check()
	if err != nil {
		return err
	}
	r := backupResult{File: c.File, Bytes: int64(len(f.Restorable)), Digest: report.Digest.String(), Findings: FindingsOf(report)}
	r.Warn(e.Err)
	return c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs
		got, err := backupClient(&c.Flags, to).Restore(ctx, report)
		f.Notes.Clear()
		if err != nil {
			return err
		}
		if got.StateOnly {
			fmt.Fprintln(e.Err, "warning: the cluster runs an older version that cannot restore proofs. Restore again after the upgrade.")
		}
		r.Index, r.Jobs, r.Lost, r.Returned = got.Index, got.Jobs, got.Lost, got.Proofs
		if r.Lost > 0 {
			fmt.Fprintf(e.Err, "warning: %s failed with %s, because the proof or the witness is lost. Submit each such job again; "+
				"'rpp-node jobs list --state failed' lists them.\n", output.Count(r.Lost, "job"), fault.CodeLost)
		}
		if c.JSON {
			return output.WriteJSON(e.Out, &r)
		}
		if r.Returned > 0 {
			fmt.Fprintf(e.Out, "%s %s restored from the backup\n", output.Count(r.Returned, "proof"), output.Agree(r.Returned, "was", "were"))
		}
		_, err = fmt.Fprintf(e.Out, "restored %s: %s, applied up to index %d\n", r.File, output.Count(r.Jobs, "job"), r.Index)
		return err
	})
}
