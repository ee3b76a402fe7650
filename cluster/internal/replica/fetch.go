package replica

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/peerapi"
	"rpp-node/store/artifact"
)

// Fetch downloads an artifact from another node. The request names no lease, which voters do not need.
func (rep *Replica) Fetch(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error {
	return rep.FetchSized(ctx, kind, digest, 0)
}

// FetchSized asks one holder after another for the whole artifact, until the bytes match the digest. size is 0 if
// it is unknown. Only a whole artifact can be checked, so bytes from two holders are never mixed. A holder that
// serves wrong bytes therefore costs only one attempt.
func (rep *Replica) FetchSized(ctx context.Context, kind artifact.Kind, digest fsm.Digest, size int64) error {
	err := error(fault.New(fault.CodeUnreachable, "no other node is known"))
	for _, address := range rep.suspects.last(rep.Peers.Holders(), rep.Now()) {
		failed := rep.fetchFrom(ctx, address, kind, digest, size)
		if failed == nil {
			return nil
		}
		err = failed
		if errors.Is(failed, artifact.ErrDigest) {
			rep.suspects.add(address, rep.Now())
			rep.Observer.Refused(kind.String(), "", "served by "+address)
			rep.Logger.Error("a node served corrupt data; trying the next node", "address", address, "kind", kind, "artifact", digest)
			err = fault.New(fault.CodeCorrupt, "%s: %w", address, failed)
		}
		if ctx.Err() != nil {
			break
		}
	}
	return err
}

func (rep *Replica) fetchFrom(ctx context.Context, address string, kind artifact.Kind, digest fsm.Digest, size int64) error {
	client := rep.Peers.VoterAt(address)
	if kind == artifact.Key {
		client = rep.Peers.AnyAt(address)
	}
	from := rep.newDownload(client)
	ask := func(index int) (*internalv1.ChunkResponse, error) {
		return from.chunk(ctx, &internalv1.ChunkRequest{Digest: digest[:], Index: uint32(index)})
	}
	first, err := ask(0)
	if err != nil {
		return err
	}
	if size != 0 && int64(first.Size) != size {
		return fault.New(fault.CodeCorrupt, "artifact %s has %d bytes at %s, but the cluster recorded %d bytes: %w", digest, first.Size, address, size, artifact.ErrDigest)
	}
	w, err := rep.Artifacts.NewWriter(kind, artifact.Digest(digest), int64(first.Size))
	if err != nil {
		return err
	}
	defer w.Abort()
	for i, chunk := 0, first; ; {
		if err := w.WriteChunk(i, chunk.Data); errors.Is(err, artifact.ErrChunk) {
			return errors.Join(err, artifact.ErrDigest) // the chunk has the wrong length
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

// FetchLeased downloads the witness of a grant that did not include it. It asks the leader, which knows the lease.
func (rep *Replica) FetchLeased(ctx context.Context, leader *peerapi.Client, g *internalv1.Grant) ([]byte, error) {
	return rep.FetchUnderLease(ctx, leader, g, g.WitnessDigest)
}

// FetchUnderLease downloads the witness of a grant's job, a blob of its registered circuit, or the proof of one
// of its children. The caller must check the digest.
func (rep *Replica) FetchUnderLease(ctx context.Context, leader *peerapi.Client, g *internalv1.Grant, digest []byte) ([]byte, error) {
	req := &internalv1.ChunkRequest{Digest: digest, Job: g.Job, Fence: g.Fence}
	from := rep.newDownload(leader)
	var b []byte
	for count := uint32(1); req.Index < count; req.Index++ {
		resp, err := from.chunk(ctx, req)
		if err != nil {
			return nil, err
		}
		if resp.Size > witnessBytes {
			return nil, fault.New(fault.CodeTooBig, "the witness has %d bytes, but the limit is %d", resp.Size, witnessBytes)
		}
		if count = resp.Count; b == nil {
			b = make([]byte, 0, resp.Size)
		}
		b = append(b, resp.Data...)
		if uint64(len(b)) > resp.Size {
			return nil, fault.New(fault.CodeCorrupt, "the witness is longer than its declared size")
		}
	}
	return b, nil
}

// maxSuspects limits the addresses that suspects remembers.
const maxSuspects = 256

// suspects remembers the addresses that have served wrong bytes. They are asked last for a while, but are not
// excluded, because the bytes may have been damaged on a disk or in transit.
type suspects struct {
	mu sync.Mutex
	at map[string]time.Time
}

func (w *suspects) add(address string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.at == nil || len(w.at) >= maxSuspects {
		w.at = map[string]time.Time{}
	}
	w.at[address] = now
}

// last moves the suspect addresses to the end of the list.
func (w *suspects) last(list []string, now time.Time) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	slices.SortStableFunc(list, func(a, b string) int { return w.rank(a, now) - w.rank(b, now) })
	return list
}

func (w *suspects) rank(address string, now time.Time) int {
	if at, ok := w.at[address]; ok && now.Sub(at) < suspectPause {
		return 1
	}
	return 0
}
