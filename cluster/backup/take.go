package backup

import (
	"bytes"
	"context"
	"errors"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

// maxStreamBytes bounds the state, or a blob, that a cluster sends.
const maxStreamBytes = 256 << 20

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
	got, err := c.download(ctx, &rppv1.BackupRequest{Contents: uint32(contents)})
	if err != nil {
		return nil, err
	}
	d := &Draft{fetch: c.fetch}
	d.state, err = raft.ReadBackup(bytes.NewReader(got.data))
	if err != nil {
		return nil, err
	}
	s, err := decodeState(d.state.State)
	if errors.Is(err, ErrNewer) && c.WithoutProofs {
		d.Unreadable = err
		d.state.Announce(raft.Unannounced)
		return d, nil
	} else if err != nil {
		return nil, err
	}
	d.plan(s, contents)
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
		got, err := c.download(ctx, &rppv1.BackupRequest{CircuitBlob: item.Digest[:]})
		if !unavailable(err) {
			return got.data, err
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

// download receives the state or a blob of a circuit from the leader.
func (c Client) download(ctx context.Context, req *rppv1.BackupRequest) (got received, err error) {
	err = c.Operator.Stream(c.limited(ctx), rppv1connect.ClusterServiceBackupProcedure, func(ctx context.Context) error {
		stream, err := c.Operator.Cluster.Backup(ctx, req)
		if err == nil {
			got, err = receive(stream, req.CircuitBlob)
		}
		return err
	})
	return got, err
}

// received is the content of a stream, and the name of its sender.
type received struct {
	data  []byte
	voter string
}

// chunk is a message of Backup or BackupVoter.
type chunk[M any] interface {
	*M
	GetData() []byte
	GetDigest() []byte
	GetVoter() string
}

// receive reads a stream, and checks the digest in its last message. That digest must equal want, unless want is empty.
func receive[M any, C chunk[M]](stream *connect.ServerStreamForClient[M], want []byte) (received, error) {
	defer stream.Close()
	var got received
	var digest []byte
	for stream.Receive() {
		m := C(stream.Msg())
		if len(got.data)+len(m.GetData()) > maxStreamBytes {
			return received{}, fault.New(fault.CodeTooBig, "the backup is larger than the limit of %d bytes", maxStreamBytes)
		}
		got.data = append(got.data, m.GetData()...)
		digest, got.voter = m.GetDigest(), m.GetVoter()
	}
	if err := stream.Err(); err != nil {
		return received{}, err
	}
	if len(digest) != len(fsm.Digest{}) {
		return received{}, fault.New(fault.CodeUnreachable, "the backup stream ended before it was complete")
	}
	if fsm.DigestOf(got.data) != fsm.Digest(digest) || len(want) > 0 && !bytes.Equal(digest, want) {
		return received{}, fault.New(fault.CodeBackup, "the backup does not match its digest: it was damaged in transit")
	}
	return got, nil
}
