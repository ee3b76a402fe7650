package backups

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// staleResult says what a backup of one voter's copy contains, and so what it may lack.
type staleResult struct {
	Voter      string    `json:"voter"`
	Term       uint64    `json:"log_term"`
	Index      uint64    `json:"log_index"`
	Taken      time.Time `json:"backup_of"` // by the cluster's clock
	LeftOut    int       `json:"proofs_left_out"`
	Unfinished []Job     `json:"unfinished"`
}

// runStale writes the copy of the voter in the data directory, or else of the voter that answers.
func (c *BackupCmd) runStale(e *cli.Env) error {
	voter := c.LocalVoter()
	if voter != "" && host.Stopped(c.DataDir()) {
		return c.fromStopped(e)
	}
	// A voter's directory may have no valid operator, and none can be admitted without a leader.
	return c.ReadOnly().CallMany(func(ctx context.Context, to *caller.Caller) error {
		draft, err := c.client(to).BeginStale(ctx, voter)
		switch {
		case fault.Is(err, fault.CodeUnreachable):
			return withRemedy(err, "check the address, or stop the voter, and run 'rpp-node cluster backup --stale' on its machine, with its data directory in --data")
		case err != nil:
			return err
		}
		return c.save(ctx, e, draft)
	})
}

func (c *BackupCmd) fromStopped(e *cli.Env) error {
	ctx, stop := cli.SignalContext()
	defer stop()
	voter, err := backup.OpenStopped(identity.OS, c.DataDir())
	if err != nil {
		return err
	}
	defer voter.Close()
	if voter.Unreadable != nil {
		_ = output.Line(e.Err, 0, "warning: cannot read all files of voter %s: %v", voter.Name, voter.Unreadable)
	}
	draft, err := voter.Begin(!c.WithoutProofs)
	if err != nil {
		return err
	}
	return remote.ContextError(ctx, c.save(ctx, e, draft))
}

// suggestStale adds the way out to the error of a backup that has found no leader.
func suggestStale(err error) error {
	if !fault.Is(err, fault.CodeNoLeader) && !fault.Is(err, fault.CodeNoQuorum) && !fault.Is(err, fault.CodeUnreachable) {
		return err
	}
	return withRemedy(err, fault.Of(err).Remedy+"; if a majority of the voters is lost, add --stale "+
		"to write the copy of one running or stopped voter")
}

func withRemedy(err error, remedy string) error {
	e := *fault.Of(err)
	e.Remedy = remedy
	return &e
}

func staleResultOf(d *backup.Draft) *staleResult {
	if d.Stale == nil {
		return nil
	}
	return &staleResult{
		Voter: d.Stale.Voter, Term: d.Stale.Term, Index: d.Stale.Index, Taken: time.UnixMilli(d.TakenMS).UTC(),
		LeftOut: d.LeftOut, Unfinished: JobsOf(d.Stale.Unfinished),
	}
}

func (r *staleResult) print(w io.Writer) {
	_ = output.Line(w, 0, "this is the copy of voter %s as of %s, up to log term %d, index %d", r.Voter, r.Taken.Format(time.RFC3339), r.Term, r.Index)
	fmt.Fprintln(w, "it may lack whatever the other voters accepted after that, and may contain changes that were never confirmed")
	fmt.Fprintln(w, "if several voters survive, recover from the copy with the highest term, and among those the highest index")
	if len(r.Unfinished) == 0 {
		return
	}
	fmt.Fprintf(w, "it lacks the witnesses of %s; 'rpp-node recover --survivor DIR' takes them from a stopped voter:\n",
		output.Count(len(r.Unfinished), "unfinished job"))
	var lines []string
	for _, j := range r.Unfinished {
		lines = append(lines, j.ID+" of "+strings.Join(j.Tenants, ", "))
	}
	printJobs(w, lines)
}
