package backup

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"strings"

	"connectrpc.com/connect"
	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/backup"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/node"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// Sizes of backups.
const (
	maxBackupBytes    = 256 << 20
	backupChunkBytes  = 256 << 10
	backupDigestBytes = 32
)

// Cmd writes the replicated state to a file.
type Cmd struct {
	remote.Flags
	Out    string `short:"o" help:"File to write." required:"" type:"output"`
	Proofs bool   `help:"Take the released proofs along, so that 'cluster restore' and 'rpp-node recover' bring them back too."`
}

func (c *Cmd) Help() string {
	return "The file holds jobs, members, keys' fingerprints and releases, and with --proofs the proofs; never witnesses or\n" +
		"private keys. Its digest is checked before it is written. With root.sealed and its passphrase it brings a cluster\n" +
		"back that has lost every voter ('rpp-node recover').\n\n" +
		"Examples:\n  rpp-node cluster backup -o cluster.backup --data a\n  rpp-node cluster backup --proofs -o cluster.backup --data a"
}

// backupResult is what backup and restore print.
type backupResult struct {
	File     string `json:"file" type:"path"`
	Bytes    int    `json:"bytes"`
	Digest   string `json:"digest"`
	Index    uint64 `json:"index,omitempty"`
	Jobs     uint32 `json:"jobs,omitempty"`
	Proofs   *int   `json:"proofs,omitempty"` // taken along, with --proofs
	Lacks    *int   `json:"proofs_missing,omitempty"`
	Returned int    `json:"proofs_restored,omitempty"` // that the cluster no longer had
	Lost     uint32 `json:"jobs_lost,omitempty"`
}

func (c *Cmd) Run(e *cli.Env) error {
	run := c.CallLong
	if c.Proofs {
		run = c.CallUnbounded // there may be many
	}
	return run(func(ctx context.Context, to *node.Caller) error {
		b, digest, err := fetchBackup(ctx, to)
		if err != nil {
			return err
		}
		if sum := blake3.Sum256(b); !bytes.Equal(sum[:], digest) {
			return fault.New(fault.CodeBackup, "the backup is not what its digest says: it was damaged on the way")
		}
		r := backupResult{File: c.Out, Bytes: len(b), Digest: hex.EncodeToString(digest)}
		if c.Proofs {
			err = fileio.WriteStream(c.Out, func(w io.Writer) error { return withProofs(ctx, e, to, w, b, &r) })
		} else {
			err = fileio.Write(c.Out, b)
		}
		if err != nil {
			return err
		}
		if c.JSON {
			return output.WriteJSON(e.Out, &r)
		}
		fmt.Fprintf(e.Out, "wrote %s: %d bytes, digest %s\n", r.File, r.Bytes, r.Digest)
		if c.Proofs {
			fmt.Fprintf(e.Out, "%d proofs are in it", *r.Proofs)
			if *r.Lacks > 0 {
				fmt.Fprintf(e.Out, ", %d were not to be had", *r.Lacks)
			}
			fmt.Fprintln(e.Out)
		}
		return nil
	})
}

// withProofs writes a backup and, behind it, the proofs that it says are released.
func withProofs(ctx context.Context, e *cli.Env, from *node.Caller, w io.Writer, state []byte, r *backupResult) error {
	f, err := backup.Open(bytes.NewReader(state))
	if err != nil {
		return err
	}
	s, err := fsm.ReadSnapshot(bytes.NewReader(f.State))
	if err != nil {
		return fault.New(fault.CodeBackup, "%w", err)
	}
	if _, err := w.Write(state); err != nil {
		return err
	}
	out, err := backup.NewWriter(w)
	if err != nil {
		return err
	}
	r.Proofs, r.Lacks = new(int), new(int)
	progress := terminal.NewNotes(nil)
	if terminal.Is(e.Err) {
		progress = terminal.NewNotes(e.Err)
	}
	defer progress.Clear()
	for page := uint64(0); ; {
		jobs, next := s.Jobs(fsm.Filter{State: fsm.Released}, page, 0)
		for _, j := range jobs {
			proof, err := from.FetchFile(ctx, j.ID[:], j.Release.ProofDigest[:])
			if err != nil {
				if k := fault.Of(api.FromError(err)).Kind; k != fault.NotFound && k != fault.Corrupt && k != fault.Rejected {
					return err
				}
				*r.Lacks++ // forgotten meanwhile, lost on every voter, or no proof
				continue
			}
			if err := out.Add(proof); err != nil {
				return err
			}
			*r.Proofs++
			r.Bytes += len(proof)
			progress.Say(fmt.Sprintf("%d proofs", *r.Proofs))
		}
		if page = next; page == 0 {
			return out.Close()
		}
	}
}

func fetchBackup(ctx context.Context, from *node.Caller) (b, digest []byte, err error) {
	stream, err := from.Cluster.Backup(ctx, connect.NewRequest(&rppv1.BackupRequest{}))
	if err != nil {
		return nil, nil, err
	}
	defer stream.Close()
	for stream.Receive() {
		m := stream.Msg()
		if len(b)+len(m.Data) > maxBackupBytes {
			return nil, nil, fault.New(fault.CodeTooBig, "a backup of more than %d bytes", maxBackupBytes)
		}
		b, digest = append(b, m.Data...), m.Digest
	}
	if err := stream.Err(); err != nil {
		return nil, nil, err
	}
	if len(digest) != backupDigestBytes {
		return nil, nil, fault.New(fault.CodeUnreachable, "the backup ended early")
	}
	return b, digest, nil
}

// RestoreCmd puts a backup in place of the replicated state.
type RestoreCmd struct {
	remote.Flags
	File   string `arg:"" help:"File of 'cluster backup'." type:"path"`
	Digest string `help:"What 'cluster backup' printed. Whoever can write to the file can change it, digest and all, but not this." placeholder:"HEX"`
	Yes    bool   `help:"Do it: whatever happened after the backup is forgotten."`
}

func (c *RestoreCmd) Help() string {
	return "Proofs that the cluster has deleted come back if the backup was made with --proofs. A job whose proof or witness is\n" +
		"gone fails with C410-lost and can be submitted again. Members, quarantine and voting keys stay as they are.\n\n" +
		"Examples:\n  rpp-node cluster restore cluster.backup --yes --data a\n  rpp-node cluster restore cluster.backup --digest 5a1e... --yes --data a"
}

func (c *RestoreCmd) Run(e *cli.Env) error {
	if !c.Yes {
		return exit.UsageError(fmt.Errorf("restore forgets whatever happened after the backup: say --yes if that is wanted"))
	}
	f, close, err := Open(c.File)
	if err != nil {
		return err
	}
	defer close()
	b := f.Restorable
	if sum := blake3.Sum256(b); c.Digest != "" && !strings.EqualFold(strings.TrimSpace(c.Digest), hex.EncodeToString(sum[:])) {
		return fault.New(fault.CodeBackup, "%s is another backup than the one with digest %s: its own is %x", c.File, c.Digest, sum)
	}
	return c.CallUnbounded(func(ctx context.Context, to *node.Caller) error { // there may be many proofs
		digest := blake3.Sum256(b)
		r := backupResult{File: c.File, Bytes: len(b), Digest: hex.EncodeToString(digest[:])}
		if r.Returned, err = c.returnProofs(ctx, e, to, f); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, max(c.Timeout, remote.LongTimeout))
		defer cancel()
		resp, err := sendBackup(ctx, to, b, digest[:])
		if err != nil {
			return err
		}
		if r.Index, r.Jobs, r.Lost = resp.Index, resp.Jobs, resp.Lost; r.Lost > 0 {
			fmt.Fprintf(e.Err, "warning: %d jobs have lost their proof or witness and have failed with %s. Submit them again to have them proved; "+
				"'rpp-node validator proofs list --state failed' lists them.\n", r.Lost, fault.CodeLost)
		}
		if c.JSON {
			return output.WriteJSON(e.Out, &r)
		}
		if r.Returned > 0 {
			fmt.Fprintf(e.Out, "%d proofs are back from the backup\n", r.Returned)
		}
		_, err = fmt.Fprintf(e.Out, "restored %s: %d jobs, applied up to index %d\n", r.File, r.Jobs, r.Index)
		return err
	})
}

// returnProofs sends the leader the proofs of a backup that it lacks, and counts them.
func (c *RestoreCmd) returnProofs(ctx context.Context, e *cli.Env, to *node.Caller, f *backup.File) (count int, _ error) {
	offer := func(digest [32]byte, proof []byte) (stored bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, max(c.Timeout, remote.LongTimeout))
		defer cancel()
		resp, err := to.Cluster.RestoreProof(ctx, connect.NewRequest(&rppv1.RestoreProofRequest{Digest: digest[:], ProofFile: proof}))
		return err == nil && resp.Msg.Stored, err
	}
	for {
		digest, proof, err := f.Proof()
		if err != nil {
			if err != io.EOF { // the state has its own digest, and is sound
				fmt.Fprintf(e.Err, "warning: %s: the remaining proofs cannot be read: %v\n", c.File, err)
			}
			return count, nil
		}
		stored, err := offer(digest, nil)
		if err == nil && !stored {
			_, err = offer(digest, proof)
			count++
		}
		if fault.Is(err, fault.CodeVersion) {
			fmt.Fprintln(e.Err, "warning: the cluster runs an earlier release, which restores no proofs. Restore again after the upgrade.")
			return 0, nil
		}
		if err != nil {
			return count, err
		}
	}
}

// Open opens a backup file. The caller ends reading with close.
func Open(name string) (f *backup.File, close func() error, err error) {
	r, err := os.Open(name)
	if err != nil {
		return nil, nil, exit.UsageError(err)
	}
	if f, err = backup.Open(r); err != nil {
		r.Close()
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return f, r.Close, nil
}

func sendBackup(ctx context.Context, to *node.Caller, b, digest []byte) (*rppv1.RestoreResponse, error) {
	stream := to.Cluster.Restore(ctx)
	m := &rppv1.RestoreRequest{Digest: digest, Size: uint64(len(b))}
	for first := true; first || len(b) > 0; first = false {
		n := min(len(b), backupChunkBytes)
		m.Data, b = b[:n], b[n:]
		if err := stream.Send(m); err != nil {
			break // why is told on closing
		}
		m = &rppv1.RestoreRequest{}
	}
	resp, err := stream.CloseAndReceive()
	if err != nil {
		return nil, err
	}
	return resp.Msg, nil
}
