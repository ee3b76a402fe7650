package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

// blobs gets keys from whoever has them.
type blobs struct{ n *Node }

func (b blobs) Fetch(ctx context.Context, blob [32]byte, size int64) error {
	return b.n.fetchSized(ctx, artifact.Key, blob, size)
}

// fetch gets an artifact that this node lacks from another one. Voters name no lease.
func (n *Node) fetch(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error {
	return n.fetchSized(ctx, kind, digest, 0)
}

// fetchSized asks one holder after the other for the whole artifact, until one has given what
// the digest says. Only the whole can be checked, so bytes of two holders are never mixed: one
// that serves wrong ones costs an attempt, not the artifact. size is 0 if it is not known.
func (n *Node) fetchSized(ctx context.Context, kind artifact.Kind, digest fsm.Digest, size int64) error {
	err := error(fault.New(fault.CodeUnreachable, "no other node is known"))
	for _, address := range n.wrong.last(n.holders(), n.cfg.Now()) {
		failed := n.fetchFrom(ctx, address, kind, digest, size)
		if failed == nil {
			return nil
		}
		err = failed
		if errors.Is(failed, artifact.ErrDigest) {
			n.wrong.add(address, n.cfg.Now())
			n.refused(kind.String(), "", "served by "+address)
			n.log.Error("a node serves wrong bytes: the next one is asked", "address", address, "kind", kind, "artifact", digest)
			err = fault.New(fault.CodeCorrupt, "%s: %w", address, failed)
		}
		if ctx.Err() != nil {
			break
		}
	}
	return err
}

func (n *Node) fetchFrom(ctx context.Context, address string, kind artifact.Kind, digest fsm.Digest, size int64) error {
	client := n.peers.voterAt(n, address)
	if kind == artifact.Key {
		client = n.peers.anyAt(n, address)
	}
	from := n.download(client)
	ask := func(index int) (*internalv1.ChunkResponse, error) {
		return from.chunk(ctx, &internalv1.ChunkRequest{Digest: digest[:], Index: uint32(index)})
	}
	first, err := ask(0)
	if err != nil {
		return err
	}
	if size != 0 && int64(first.Size) != size {
		return fault.New(fault.CodeCorrupt, "artifact %s has %d bytes at %s, the cluster agreed on %d: %w", digest, first.Size, address, size, artifact.ErrDigest)
	}
	w, err := n.artifacts.NewWriter(kind, artifact.Digest(digest), int64(first.Size))
	if err != nil {
		return err
	}
	defer w.Abort()
	for i, chunk := 0, first; ; {
		if err := w.WriteChunk(i, chunk.Data); errors.Is(err, artifact.ErrChunk) {
			return errors.Join(err, artifact.ErrDigest) // a chunk of another length
		} else if err != nil {
			return err
		}
		if i++; i == w.ChunkCount() {
			return w.Commit()
		}
		if chunk, err = ask(i); err != nil {
			return err
		}
	}
}

// holders lists the addresses of nodes to ask for bytes: the leader, the other voters, then
// whoever else is a member; of a node that has no state machine to ask, whom gossip names.
func (n *Node) holders() []string {
	list := addresses(n.voterAddresses())
	if n.machine != nil {
		n.machine.View(func(s *fsm.State) {
			for _, m := range s.Members() {
				if m.Role == fsm.RoleWorker {
					list.add(m.APIAddress)
				}
			}
		})
	} else {
		known := len(list)
		for _, m := range n.gossip.Members() {
			if m.Liveness == "alive" && len(list) < known+hintsMax {
				list.add(m.Meta.APIAddress)
			}
		}
	}
	own := n.APIAddress()
	return slices.DeleteFunc(list, func(a string) bool { return a == own })
}

// wrongBytes remembers which addresses served bytes that were not what was asked for. They
// are asked last for a while: the bytes may have been damaged on a disk or on the way.
type wrongBytes struct {
	mu sync.Mutex
	at map[string]time.Time
}

func (w *wrongBytes) add(address string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at == nil || len(w.at) >= maxPeers {
		w.at = map[string]time.Time{}
	}
	w.at[address] = now
}

// last puts those addresses behind the others.
func (w *wrongBytes) last(list []string, now time.Time) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	slices.SortStableFunc(list, func(a, b string) int { return w.rank(a, now) - w.rank(b, now) })
	return list
}

func (w *wrongBytes) rank(address string, now time.Time) int {
	if at, ok := w.at[address]; ok && now.Sub(at) < wrongBytesPause {
		return 1
	}
	return 0
}
