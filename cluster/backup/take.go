package backup

import (
	"bytes"
	"context"
	"errors"
	"io"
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
}

func (c Client) limited(ctx context.Context) context.Context {
	return api.WithStallLimit(ctx, api.StallLimit{After: c.Timeout, Name: c.TimeoutName})
}

// Draft is a backup whose state has been downloaded, but whose other files have not.
type Draft struct {
	// Unreadable is set if the cluster runs a later release. The backup then consists of the state alone.
	Unreadable error
	// Secret is true if the backup contains, or may contain, details of tenants' circuits.
	Secret bool

	client Client
	state  *raft.Backup
	items  []*Item
}

// Written describes a backup that has been written.
type Written struct {
	Digest  fsm.Digest
	Bytes   int64 // of the state and the other files, without their headers
	Items   []*Item
	Omitted []*Item // deleted meanwhile, or lost on every voter
}

// Begin downloads the state. With allProofs, the backup gets all released proofs, and not only those that histories
// and unfinished aggregations need.
func (c Client) Begin(ctx context.Context, allProofs bool) (*Draft, error) {
	contents := raft.NeededFiles
	if allProofs {
		contents = raft.AllFiles
	}
	b, err := c.download(ctx, &rppv1.BackupRequest{Contents: uint32(contents)})
	if err != nil {
		return nil, err
	}
	d := &Draft{client: c}
	d.state, err = raft.ReadBackup(bytes.NewReader(b))
	if err != nil {
		return nil, err
	}
	s, err := decodeState(d.state.State)
	if errors.Is(err, ErrNewer) && !allProofs {
		d.Unreadable, d.Secret = err, true
		d.state.Announce(raft.Unannounced)
		return d, nil
	} else if err != nil {
		return nil, err
	}
	d.Secret = len(s.Circuits("")) > 0
	d.plan(s, contents)
	return d, nil
}

// plan chooses the files that follow the state, and announces them. The leader has normally written the same
// announcement, so that its audit record has the digest of the file. A leader of an earlier release has not.
func (d *Draft) plan(s *fsm.State, contents raft.Contents) {
	d.items = inventoryOf(s).wanted(contents)
	if contents == raft.NeededFiles && len(d.items) == 0 {
		contents = raft.Unannounced
	}
	d.state.Announce(contents)
}

// Write downloads the other files, and writes the backup. If it fails, no check accepts what it has written to w.
func (d *Draft) Write(ctx context.Context, w io.Writer, progress Progress) (*Written, error) {
	return d.write(w, progress, func(item *Item) ([]byte, error) { return d.client.fetch(ctx, item) })
}

// write gets each item from fetch, which returns no bytes for an unavailable item.
func (d *Draft) write(w io.Writer, progress Progress, fetch func(*Item) ([]byte, error)) (*Written, error) {
	if _, err := w.Write(d.state.Bytes); err != nil {
		return nil, err
	}
	out := &Written{Digest: fsm.DigestOf(d.state.Bytes), Bytes: int64(len(d.state.Bytes))}
	if d.state.Contents == raft.Unannounced {
		return out, nil
	}
	section, err := NewWriter(w)
	if err != nil {
		return nil, err
	}
	done, total := int64(0), totalBytes(d.items)
	for _, item := range d.items {
		progress.tell("writing", done, total)
		done += item.Bytes
		b, err := fetch(item)
		if err != nil {
			return nil, err
		}
		if b == nil {
			out.Omitted = append(out.Omitted, item)
			continue
		}
		if err := section.Add(b); err != nil {
			return nil, err
		}
		out.Items = append(out.Items, item)
		out.Bytes += int64(len(b))
	}
	out.Digest = digestOf(out.Digest, len(out.Omitted))
	return out, section.Close()
}

// fetch downloads an item. It returns no bytes if the cluster no longer has the item.
func (c Client) fetch(ctx context.Context, item *Item) ([]byte, error) {
	if len(item.Circuits) > 0 {
		b, err := c.download(ctx, &rppv1.BackupRequest{CircuitBlob: item.Digest[:]})
		if !unavailable(err) {
			return b, err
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

// download receives the state or a blob of a circuit, and checks its digest.
func (c Client) download(ctx context.Context, req *rppv1.BackupRequest) (b []byte, err error) {
	ctx = c.limited(ctx)
	err = c.Operator.Stream(ctx, rppv1connect.ClusterServiceBackupProcedure, func(ctx context.Context) (err error) {
		b, err = c.receive(ctx, req)
		return err
	})
	return b, err
}

func (c Client) receive(ctx context.Context, req *rppv1.BackupRequest) ([]byte, error) {
	stream, err := c.Operator.Cluster.Backup(ctx, connect.NewRequest(req))
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	var b, digest []byte
	for stream.Receive() {
		m := stream.Msg()
		if len(b)+len(m.Data) > maxStreamBytes {
			return nil, fault.New(fault.CodeTooBig, "the backup is larger than the limit of %d bytes", maxStreamBytes)
		}
		b, digest = append(b, m.Data...), m.Digest
	}
	if err := stream.Err(); err != nil {
		return nil, err
	}
	if len(digest) != len(fsm.Digest{}) {
		return nil, fault.New(fault.CodeUnreachable, "the backup stream ended before it was complete")
	}
	if fsm.DigestOf(b) != fsm.Digest(digest) || len(req.CircuitBlob) > 0 && !bytes.Equal(digest, req.CircuitBlob) {
		return nil, fault.New(fault.CodeBackup, "the backup does not match its digest: it was damaged in transit")
	}
	return b, nil
}
