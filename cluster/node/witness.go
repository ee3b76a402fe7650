package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// storeWitness stores a witness on this node and returns when the disk has synced. The digest
// is one that this node has computed.
func (n *Node) storeWitness(digest fsm.Digest, b []byte) error {
	if err := n.admit(int64(len(b))); err != nil {
		return n.diskError(err)
	}
	return n.diskError(n.artifacts.PutChecked(artifact.Witness, artifact.Digest(digest), b))
}

// admit says whether there is space for a witness of that size, and for the proofs of all
// jobs that have been accepted: what is accepted must be able to end.
func (n *Node) admit(bytes int64) error {
	live := 0
	n.machine.View(func(s *fsm.State) { live = s.Counters().Live })
	return n.data.Admit(bytes + int64(live+1)*owedProofBytes)
}

// diskError is a full disk as users see it.
func (n *Node) diskError(err error) error {
	if errors.Is(err, store.ErrDiskFull) || errors.Is(err, artifact.ErrQuota) {
		return fault.New(fault.CodeDiskFull, "node %s: %w", n.member.Name, err).After(5 * time.Second)
	}
	return err
}

func (n *Node) storeOn(ctx context.Context, voter fsm.NodeID, job fsm.JobID, digest fsm.Digest, b []byte) error {
	ctx, cancel := context.WithTimeout(ctx, replicateTimeout)
	defer cancel()
	if voter == n.id {
		return n.storeWitness(digest, b)
	}
	c, ok := n.peers.of(n, voter)
	if !ok {
		return fault.New(fault.CodeNoMember, "voter %s has no address", voter)
	}
	_, err := c.Peer.StoreWitness(ctx, connect.NewRequest(&internalv1.StoreWitnessRequest{Witness: b, Digest: digest[:], Job: job[:]}))
	if err != nil {
		return api.FromError(err)
	}
	return nil
}

// witnesses reads witnesses for grants: from this node's store, or another voter's.
type witnesses struct{ n *Node }

func (w witnesses) Witness(ctx context.Context, digest fsm.Digest) ([]byte, error) {
	b, err := w.n.artifacts.Get(artifact.Digest(digest))
	if err == nil {
		return b, nil
	}
	if !errors.Is(err, artifact.ErrNotFound) && !errors.Is(err, artifact.ErrCorrupt) {
		return nil, err
	}
	if err := w.n.fetch(ctx, artifact.Witness, digest); err != nil {
		return nil, fmt.Errorf("witness %s: %w", digest, err)
	}
	b, err = w.n.artifacts.Get(artifact.Digest(digest))
	return b, artifactError(err)
}

// Fetch gets the witness of a grant that came without: from the leader, who knows of the
// lease.
func (w witnesses) Fetch(ctx context.Context, g *internalv1.Grant) ([]byte, error) {
	req := &internalv1.ChunkRequest{Digest: g.WitnessDigest, Job: g.Job, Fence: g.Fence}
	from := w.n.download(w.n.cluster)
	var b []byte
	for count := uint32(1); req.Index < count; req.Index++ {
		resp, err := from.chunk(ctx, req)
		if err != nil {
			return nil, err
		}
		if resp.Size > witnessBytes {
			return nil, fault.New(fault.CodeTooBig, "a witness of %d bytes, at most %d", resp.Size, witnessBytes)
		}
		count = resp.Count
		b = append(b, resp.Data...)
		if uint64(len(b)) > resp.Size {
			return nil, fault.New(fault.CodeCorrupt, "a witness with more bytes than its size says")
		}
	}
	return b, nil
}
