package backups

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// RestoreCmd is 'rpp-node cluster restore', which replaces the replicated state with a backup.
type RestoreCmd struct {
	remote.Flags
	File string `arg:"" help:"Backup file, written by 'cluster backup', or - for standard input." type:"path"`
	CheckFlags
	Yes          bool `help:"Confirm that everything that happened after the backup will be discarded. Without this flag, the command only shows what it would do."`
	OtherCluster bool `help:"Discard this cluster's jobs even for the backup of another cluster, which has the same name but another root."`
}

func (c *RestoreCmd) Help() string {
	return "The command first checks the whole backup, as 'cluster verify-backup' does, and changes nothing if it is damaged. " +
		"It then shows the backup's age and root, and how many jobs and proofs the restore discards. It discards nothing for the " +
		"backup of another cluster, unless you add --other-cluster.\n\n" +
		"Proofs that the cluster has deleted are restored from the backup. Those that are past their " +
		"retention stay for another day, or for one retention if that is shorter. To get proofs back without discarding anything, " +
		"use 'cluster extract-backup' instead.\n\nA job whose proof " +
		"or witness no longer exists fails with C410-lost, and can be submitted again. The restore does not change" +
		" members, quarantines or voting keys.\n\nExamples:\n  rpp-node cluster restore cluster.backup --data a\n" +
		"  rpp-node cluster restore cluster.backup --digest 5a1e... --yes --data a"
}

var errUnconfirmed = exit.UsageError(errors.New("a restore discards everything that happened after the backup: add --yes to confirm"))

func (c *RestoreCmd) Run(e *cli.Env) error {
	host.LimitGarbage() // The plan needs the backup's state and the present state.
	f, err := c.CheckFlags.Open(e, c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	report, err := f.check()
	if err != nil {
		return err
	}
	r := &backupResult{File: c.File, Bytes: report.Bytes, Digest: report.Digest.String(), Findings: FindingsOf(report)}
	r.Warn(e.Err)
	err = c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs
		client := backupClient(&c.Flags, to)
		client.OtherCluster = c.OtherCluster
		if err := c.confirm(ctx, e, client, report, r); err != nil {
			return err
		}
		got, err := client.Apply(ctx, report)
		f.Notes.Clear()
		if err != nil {
			return err
		}
		return c.print(e, r, got)
	})
	if r.Plan == nil && !c.Yes { // The missing confirmation has the same exit code with and without a cluster.
		_ = output.Line(e.Err, 0, "warning: cannot tell what the restore would discard: %v", err)
		return errUnconfirmed
	}
	return err
}

// confirm shows the plan, and returns an error unless the restore may begin.
func (c *RestoreCmd) confirm(ctx context.Context, e *cli.Env, client backup.Client, report *backup.Report, r *backupResult) error {
	plan, refusal := client.Plan(ctx, report)
	if plan == nil {
		return refusal
	}
	if refusal == nil && !c.Yes {
		refusal = errUnconfirmed
	}
	r.Plan = planResultOf(plan, report)
	if !c.JSON {
		r.Plan.print(e.Out)
	} else if refusal != nil {
		return errors.Join(refusal, output.WriteJSON(e.Out, r))
	}
	return refusal
}

func (c *RestoreCmd) print(e *cli.Env, r *backupResult, got *backup.Restored) error {
	r.Index, r.Jobs, r.Lost, r.Returned = got.Index, got.Jobs, got.Lost, got.Proofs
	if r.Lost > 0 {
		fmt.Fprintf(e.Err, "warning: %s failed with %s, because the proof or the witness is lost. Submit each such job again; "+
			"'rpp-node jobs list --state failed' lists them.\n", output.Count(r.Lost, "job"), fault.CodeLost)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, r)
	}
	if r.Returned > 0 {
		fmt.Fprintf(e.Out, "%s %s restored from the backup\n", output.Count(r.Returned, "proof"), output.Agree(r.Returned, "was", "were"))
	}
	_, err := fmt.Fprintf(e.Out, "restored %s: %s, applied up to index %d\n", r.File, output.Count(r.Jobs, "job"), r.Index)
	return err
}
