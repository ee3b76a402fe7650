package backup

import (
	"context"
	"io"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

const (
	// chunkBytes is the size of one message of a restore.
	chunkBytes = 256 << 10
	// installedBytesPerSecond is the lowest expected speed at which a cluster verifies and installs a state.
	installedBytesPerSecond = 512 << 10
)

// Restored is the outcome of a restore.
type Restored struct {
	*rppv1.RestoreResponse
	Proofs int // that the cluster no longer had
}

// Plan downloads the cluster's present state, and says what restoring a backup would do. It changes no job. If the
// restore would be refused, the error says why, and a plan is returned too if one could be made.
func (c Client) Plan(ctx context.Context, r *Report) (*RestorePlan, error) {
	if r.refusal != nil {
		return nil, r.refusal
	}
	if theirs, ours := r.State.Cluster(), c.Operator.Identity.Cluster; theirs != ours {
		return nil, fault.New(fault.CodeBackup, "the backup belongs to cluster %q, but this is cluster %q", theirs, ours)
	}
	var present *fsm.State
	err := c.download(ctx, &rppv1.BackupRequest{Preview: true}, func(from *incoming) error {
		got, err := Decode(from, r.State.Records())
		if err == nil {
			present = got.State
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	roots := present.Roots() // The leader has just recorded them, unless the log version is too old for that.
	if len(roots) == 0 {
		roots = c.Operator.Roots
	}
	p := NewRestorePlan(r.State, present, roots)
	if err := p.predict(r, present); err != nil {
		return nil, err
	}
	return p, p.CheckOrigin(c.OtherCluster)
}

// Restore calls Plan and then Apply.
func (c Client) Restore(ctx context.Context, r *Report) (*Restored, error) {
	if _, err := c.Plan(ctx, r); err != nil {
		return nil, err
	}
	return c.Apply(ctx, r)
}

// Apply sends a cluster the intact files that it lacks, and then replaces its state. Call Plan first, because the leader
// checks the origin of the backup only after the uploads.
func (c Client) Apply(ctx context.Context, r *Report) (*Restored, error) {
	out := &Restored{}
	err := r.EachIntact(func(item *Item) error {
		sent, err := c.supply(ctx, r, item)
		if sent && item.IsProof() {
			out.Proofs++
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if c.Timeout > 0 { // The cluster sends nothing while its voters verify and install the state.
		c.Timeout += time.Duration(r.file.StateBytes/installedBytesPerSecond) * time.Second
	}
	ctx = c.limited(ctx)
	err = c.Operator.Stream(ctx, rppv1connect.ClusterServiceRestoreProcedure, func(ctx context.Context) (err error) {
		out.RestoreResponse, err = c.sendState(ctx, r.file)
		return err
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// supply uploads an item, unless the cluster has it.
func (c Client) supply(ctx context.Context, r *Report, item *Item) (sent bool, _ error) {
	if stored, err := c.offer(ctx, item, nil); stored || err != nil {
		return false, err
	}
	b, err := r.Read(item)
	if err != nil {
		return false, err
	}
	return c.offer(ctx, item, b)
}

// offer uploads the bytes of an item. Without bytes, it only asks whether the cluster has the item.
func (c Client) offer(ctx context.Context, item *Item, b []byte) (stored bool, _ error) {
	ctx = c.limited(ctx)
	req := &rppv1.RestoreProofRequest{Digest: item.Digest[:], ProofFile: b, CircuitBlob: !item.IsProof()}
	resp, err := c.Operator.Cluster.RestoreProof(ctx, req)
	return err == nil && resp.Stored, err
}

func (c Client) sendState(ctx context.Context, f *File) (*rppv1.RestoreResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := c.Operator.Cluster.Restore(ctx)
	if err != nil {
		return nil, err
	}
	state := f.Restorable()
	m := &rppv1.RestoreRequest{Digest: f.digest[:], Size: uint64(state.Size()), OtherCluster: c.OtherCluster}
	for left := state.Size(); left > 0; left -= chunkBytes {
		m.Data = make([]byte, min(left, chunkBytes))
		if _, err := io.ReadFull(state, m.Data); err != nil {
			return nil, damaged("reading the state again: %w", err)
		}
		if err := stream.Send(m); err != nil {
			break // CloseAndReceive returns the reason.
		}
		m = &rppv1.RestoreRequest{}
	}
	return stream.CloseAndReceive()
}
