package backup

import (
	"bufio"
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// Client takes and restores the backups of a running cluster.
type Client struct {
	Operator *caller.Caller
	Timeout  time.Duration // for which the transfer of the state, or of one other file, may make no progress

	TimeoutName string // as in api.StallLimit
	// OtherCluster lets a restore discard jobs for the backup of another cluster with the same name.
	OtherCluster bool
	// WithoutProofs makes backups that have only the proofs that histories and unfinished aggregations need.
	WithoutProofs bool
}

func (c Client) limited(ctx context.Context) context.Context {
	return api.WithStallLimit(ctx, api.StallLimit{After: c.Timeout, Name: c.TimeoutName})
}

// Begin downloads the state.
func (c Client) Begin(ctx context.Context) (*Draft, error) {
	contents := contentsOf(!c.WithoutProofs)
	var d *Draft
	err := c.download(ctx, &rppv1.BackupRequest{Contents: uint32(contents)}, func(from *incoming) (err error) {
		d, err = c.readDraft(bufio.NewReader(from), contents)
		return err
	})
	return d, err
}

func (c Client) readDraft(r *bufio.Reader, contents raft.Contents) (*Draft, error) {
	start, _ := r.Peek(raft.BackupHeaderBytes + fsm.SnapshotVersionBytes) // The readers below report a shorter stream.
	newer := checkVersion(start[min(len(start), raft.BackupHeaderBytes):])
	if newer != nil && c.WithoutProofs {
		encoded, err := raft.ReadBackup(r)
		if err != nil {
			return nil, err
		}
		encoded.Announce(raft.Unannounced)
		return &Draft{Unreadable: newer, header: encoded.BackupHeader, undecoded: encoded.State}, nil
	}
	got, err := Decode(r, fsm.Records{})
	if err != nil {
		return nil, err
	}
	d := &Draft{header: got.BackupHeader, fetch: c.fetch}
	d.plan(got.State, contents)
	return d, nil
}

// Record tells the cluster that a backup from Begin is stored, for the metric of the last backup. It does nothing for a
// backup without proofs, which must not silence the alert, or if the cluster's log version records no backups.
func (c Client) Record(ctx context.Context, d *Draft) error {
	if c.WithoutProofs {
		return nil
	}
	_, err := c.Operator.Cluster.RecordBackup(ctx, &rppv1.RecordBackupRequest{TakenMs: d.TakenMS, AllProofs: true})
	if fault.Is(err, fault.CodeNotFinalised) {
		return nil
	}
	return err
}

// fetch downloads an item. It returns no bytes if the cluster no longer has the item.
func (c Client) fetch(ctx context.Context, item *Item) ([]byte, error) {
	if len(item.Circuits) > 0 {
		var blob []byte
		err := c.download(ctx, &rppv1.BackupRequest{CircuitBlob: item.Digest[:]}, fileInto(&blob))
		if !unavailable(err) {
			return blob, err
		}
	}
	for _, job := range item.Jobs {
		b, err := c.Operator.FetchFile(ctx, job[:], item.Digest[:])
		if !unavailable(err) {
			return b, err
		}
	}
	return nil, nil
}

func unavailable(err error) bool {
	if err == nil {
		return false
	}
	kind := fault.Of(api.FromError(err)).Kind
	return kind == fault.NotFound || kind == fault.Corrupt || kind == fault.Rejected
}

// download passes the state or a blob of a circuit from the leader to read. Each attempt calls read again.
func (c Client) download(ctx context.Context, req *rppv1.BackupRequest, read func(*incoming) error) error {
	return c.Operator.Stream(c.limited(ctx), rppv1connect.ClusterServiceBackupProcedure, func(ctx context.Context) error {
		stream, err := c.Operator.Cluster.Backup(ctx, req)
		if err != nil {
			return err
		}
		return receive(stream, req.CircuitBlob, read)
	})
}
