package replica

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

// Fetch gets an artifact that this node lacks from another one. Voters name no lease.
func (rep *Replica) Fetch(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error {
	return rep.FetchSized(ctx, kind, digest, 0)
}

// FetchSized asks one holder after the other for the whole artifact, until one has given what
// the digest says. Only the whole can be checked, so bytes of two holders are never mixed: one
// that serves wrong ones costs an attempt, not the artifact. size is 0 if it is not known.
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
			rep.Logger.Error("a node serves wrong bytes: the next one is asked", "address", address, "kind", kind, "artifact", digest)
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
		return fault.New(fault.CodeCorrupt, "artifact %s has %d bytes at %s, the cluster agreed on %d: %w", digest, first.Size, address, size, artifact.ErrDigest)
	}
	w, err := rep.Artifacts.NewWriter(kind, artifact.Digest(digest), int64(first.Size))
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

// suspects remembers which addresses served bytes that were not what was asked for. They
// are asked last for a while: the bytes may have been damaged on a disk or on the way.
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

// last puts those addresses behind the others.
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

// FetchLeased gets the witness of a grant that came without: from the leader, who knows of the
// lease.
func (rep *Replica) FetchLeased(ctx context.Context, leader *api.Client, g *internalv1.Grant) ([]byte, error) {
	req := &internalv1.ChunkRequest{Digest: g.WitnessDigest, Job: g.Job, Fence: g.Fence}
	from := rep.newDownload(leader)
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

// maxSuspects limits the addresses that suspects remembers.
const maxSuspects = 256
