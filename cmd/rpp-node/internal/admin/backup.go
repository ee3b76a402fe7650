package admin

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
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/backup"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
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

// backupCmd writes the replicated state to a file.
type backupCmd struct {
	remote.Flags
	Out    string `short:"o" help:"File to write the backup to." required:"" type:"output"`
	Proofs bool   `help:"Include the released proofs, so that 'cluster restore' and 'rpp-node recover' can restore them too."`
}

func (c *backupCmd) Help() string {
	return "The backup contains the jobs, the members, the fingerprints of the keys and the records of released " +
		"proofs. It contains the tenants' registered circuits, unencrypted. It contains the heads of histories, and " +
		"the proofs that unfinished aggregations need. With --proofs, it also contains all other " +
		"proofs. It never contains witnesses or private keys. The " +
		"command checks the backup's digest before it writes the file.\n\nIf every voter is lost, 'rpp-node " +
		"recover' rebuilds the cluster from a backup, root.sealed and its passphrase.\n\nExamples:\n  rpp-node " +
		"cluster backup -o cluster.backup --data a\n  rpp-node cluster backup --proofs -o cluster.backup --data a"
}

// backupResult is what backup and restore print.
type backupResult struct {
	File     string `json:"file" type:"path"`
	Bytes    int    `json:"bytes"`
	Digest   string `json:"digest"`
	Index    uint64 `json:"index,omitempty"`
	Jobs     uint32 `json:"jobs,omitempty"`
	Proofs   *int   `json:"proofs,omitempty"` // taken along, with --proofs or for aggregations
	Lacks    *int   `json:"proofs_missing,omitempty"`
	Returned int    `json:"proofs_restored,omitempty"` // that the cluster no longer had
	Lost     uint32 `json:"jobs_lost,omitempty"`
}

func (c *backupCmd) Run(e *cli.Env) error {
	return c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs and circuits
		b, digest, err := c.fetch(ctx, to, &rppv1.BackupRequest{})
		if err != nil {
			return err
		}
		s, err := stateOf(b)
		if err != nil && c.Proofs {
			return err
		}
		r := backupResult{File: c.Out, Bytes: len(b), Digest: hex.EncodeToString(digest)}
		if err != nil { // the cluster runs a newer version
			fmt.Fprintf(e.Err, "warning: this program cannot read the state, so the backup contains no registered circuits and no heads of histories: %v\n", err)
		}
		withArtifacts := func(w io.Writer) error { return c.withArtifacts(ctx, e, to, w, b, s, &r) }
		switch {
		case s != nil && len(s.Circuits("")) > 0: // a tenant's circuit can be a secret
			err = fileio.WritePrivate(c.Out, withArtifacts)
		case c.Proofs || s != nil && len(s.NeededProofs()) > 0:
			err = fileio.WriteStream(c.Out, withArtifacts)
		default:
			err = fileio.Write(c.Out, b)
		}
		if err != nil {
			return err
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
		return nil
	})
}

// stateOf decodes the replicated state of a backup.
func stateOf(b []byte) (*fsm.State, error) {
	f, err := backup.Open(bytes.NewReader(b))
	if err != nil {
		return nil, err
	}
	s, err := fsm.ReadSnapshot(bytes.NewReader(f.State))
	if err != nil {
		return nil, fault.New(fault.CodeBackup, "%w", err)
	}
	return s, nil
}

// withArtifacts writes a backup and, behind it, its registered circuits and its proofs.
func (c *backupCmd) withArtifacts(ctx context.Context, e *cli.Env, from *caller.Caller, w io.Writer, state []byte, s *fsm.State, r *backupResult) error {
	if _, err := w.Write(state); err != nil {
		return err
	}
	out, err := backup.NewWriter(w)
	if err != nil {
		return err
	}
	if err := c.addCircuits(ctx, e, from, out, s, r); err != nil {
		return err
	}
	jobs := c.jobsWithProofs(s)
	if !c.Proofs && len(jobs) == 0 {
		return out.Close()
	}
	r.Proofs, r.Lacks = new(int), new(int)
	progress := terminal.NewNotes(nil)
	if terminal.Is(e.Err) {
		progress = terminal.NewNotes(e.Err)
	}
	defer progress.Clear()
	for _, j := range jobs {
		proof, err := from.FetchFile(ctx, j.ID[:], j.Release.ProofDigest[:])
		if err != nil {
			if k := fault.Of(api.FromError(err)).Kind; k != fault.NotFound && k != fault.Corrupt && k != fault.Rejected {
				return err
			}
			*r.Lacks++ // forgotten meanwhile, lost on every voter, or no proof
			warnOfHeads(e.Err, s, j.ID)
			continue
		}
		if err := out.Add(proof); err != nil {
			return err
		}
		*r.Proofs++
		r.Bytes += len(proof)
		progress.Say(output.Count(*r.Proofs, "proof"))
	}
	return out.Close()
}

// warnOfHeads names the histories whose head is a job that the backup lacks.
func warnOfHeads(w io.Writer, s *fsm.State, lacking fsm.JobID) {
	for _, h := range s.Histories("") {
		if h.Head == lacking {
			fmt.Fprintf(w, "warning: the head of history %q of tenant %q is unavailable, so this backup cannot restore that history\n", h.Name, h.Tenant)
		}
	}
}

// jobsWithProofs lists the jobs whose proofs go into the backup. Without --proofs, these are the jobs that
// unfinished aggregations and histories need.
func (c *backupCmd) jobsWithProofs(s *fsm.State) (all []*fsm.Job) {
	if !c.Proofs {
		return s.NeededProofs()
	}
	for page := uint64(0); ; {
		jobs, next := s.Jobs(fsm.Filter{State: fsm.Released}, page, 0)
		if all, page = append(all, jobs...), next; page == 0 {
			return all
		}
	}
}

// fetch downloads the state or a blob of a circuit, and checks its digest.
func (c *backupCmd) fetch(ctx context.Context, from *caller.Caller, req *rppv1.BackupRequest) (b, digest []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, max(c.Timeout, remote.LongTimeout))
	defer cancel()
	err = from.Stream(ctx, rppv1connect.ClusterServiceBackupProcedure, func(ctx context.Context) (err error) {
		b, digest, err = receiveBackup(ctx, from, req)
		return err
	})
	return b, digest, err
}

func receiveBackup(ctx context.Context, from *caller.Caller, req *rppv1.BackupRequest) (b, digest []byte, err error) {
	stream, err := from.Cluster.Backup(ctx, connect.NewRequest(req))
	if err != nil {
		return nil, nil, err
	}
	defer stream.Close()
	for stream.Receive() {
		m := stream.Msg()
		if len(b)+len(m.Data) > maxBackupBytes {
			return nil, nil, fault.New(fault.CodeTooBig, "the backup is larger than the limit of %d bytes", maxBackupBytes)
		}
		b, digest = append(b, m.Data...), m.Digest
	}
	if err := stream.Err(); err != nil {
		return nil, nil, err
	}
	if len(digest) != backupDigestBytes {
		return nil, nil, fault.New(fault.CodeUnreachable, "the backup stream ended before it was complete")
	}
	if sum := blake3.Sum256(b); !bytes.Equal(sum[:], digest) {
		return nil, nil, fault.New(fault.CodeBackup, "the backup does not match its digest: it was damaged in transit")
	}
	return b, digest, nil
}

// restoreCmd is 'rpp-node cluster restore', which replaces the replicated state with a backup.
type restoreCmd struct {
	remote.Flags
	File   string `arg:"" help:"Backup file, written by 'cluster backup'." type:"path"`
	Digest string `help:"Restore only if the backup has this digest, which 'cluster backup' printed. This detects tampering, because an attacker can also change the digest that is stored inside the file." placeholder:"HEX"`
	Yes    bool   `help:"Confirm that everything that happened after the backup will be discarded. The command does nothing without this flag."`
}

func (c *restoreCmd) Help() string {
	return "Proofs that the cluster has deleted are restored if the backup was made with --proofs. A job whose proof " +
		"or witness no longer exists fails with C410-lost, and can be submitted again. The restore does not change" +
		" members, quarantines or voting keys.\n\nExamples:\n  rpp-node cluster restore cluster.backup --yes " +
		"--data a\n  rpp-node cluster restore cluster.backup --digest 5a1e... --yes --data a"
}

func (c *restoreCmd) Run(e *cli.Env) error {
	if !c.Yes {
		return exit.UsageError(fmt.Errorf("a restore discards everything that happened after the backup: add --yes to confirm"))
	}
	f, close, err := OpenBackup(c.File)
	if err != nil {
		return err
	}
	defer close()
	b := f.Restorable
	if sum := blake3.Sum256(b); c.Digest != "" && !strings.EqualFold(strings.TrimSpace(c.Digest), hex.EncodeToString(sum[:])) {
		return fault.New(fault.CodeBackup, "%s is not the expected backup: --digest is %s, but the file's digest is %x", c.File, c.Digest, sum)
	}
	return c.CallMany(func(ctx context.Context, to *caller.Caller) error { // there may be many proofs
		digest := blake3.Sum256(b)
		r := backupResult{File: c.File, Bytes: len(b), Digest: hex.EncodeToString(digest[:])}
		if r.Returned, err = c.returnProofs(ctx, e, to, f); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, max(c.Timeout, remote.LongTimeout))
		defer cancel()
		var resp *rppv1.RestoreResponse
		err = to.Stream(ctx, rppv1connect.ClusterServiceRestoreProcedure, func(ctx context.Context) (err error) {
			resp, err = sendBackup(ctx, to, b, digest[:])
			return err
		})
		if err != nil {
			return err
		}
		if r.Index, r.Jobs, r.Lost = resp.Index, resp.Jobs, resp.Lost; r.Lost > 0 {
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

// returnProofs sends the leader the proofs and circuits of a backup that it lacks, and counts the proofs.
func (c *restoreCmd) returnProofs(ctx context.Context, e *cli.Env, to *caller.Caller, f *backup.File) (count int, _ error) {
	circuits := map[fsm.Digest]bool{}
	if s, err := stateOf(f.Restorable); err == nil { // otherwise the leader refuses the restore, or is newer
		circuits = circuitBlobs(s)
	}
	offer := func(digest [32]byte, proof []byte) (stored bool, err error) {
		ctx, cancel := context.WithTimeout(ctx, max(c.Timeout, remote.LongTimeout))
		defer cancel()
		resp, err := to.Cluster.RestoreProof(ctx, connect.NewRequest(&rppv1.RestoreProofRequest{Digest: digest[:], ProofFile: proof, CircuitBlob: circuits[digest]}))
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
			if !circuits[digest] {
				count++
			}
		}
		if fault.Is(err, fault.CodeVersion) {
			fmt.Fprintln(e.Err, "warning: the cluster runs an older version that cannot restore proofs. Restore again after the upgrade.")
			return 0, nil
		}
		if err != nil {
			return count, err
		}
	}
}

// OpenBackup opens a backup file. The caller must call close when it has finished reading.
func OpenBackup(name string) (f *backup.File, close func() error, err error) {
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

func sendBackup(ctx context.Context, to *caller.Caller, b, digest []byte) (*rppv1.RestoreResponse, error) {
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
