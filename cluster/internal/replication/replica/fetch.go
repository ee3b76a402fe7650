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
	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/cluster/state/fsm"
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
	return rep.fetch(ctx, transfer{kind: kind, digest: digest, size: size, window: newWindow()})
}

// transfer describes the download of an artifact from any holder.
type transfer struct {
	kind   artifact.Kind
	digest fsm.Digest
	size   int64
	window *pacing.Window
	// silent collects the addresses that have not answered, which later transfers then skip. It may be nil.
	silent map[string]bool
}

// errUnavailable marks a failed download for which every holder either lacks the artifact or does not answer.
var errUnavailable = errors.New("no node that answers has a copy")

// errAbsent marks a failed download for which every other voter has answered that it lacks the artifact.
var errAbsent = errors.New("no voter has a copy")

func (rep *Replica) fetch(ctx context.Context, t transfer) error {
	var lacking []string // addresses
	var failure error    // of a holder that has answered and may have the artifact
	for _, address := range rep.suspects.last(rep.Peers.Holders(t.kind == artifact.Key), rep.Now()) {
		if t.silent[address] {
			continue
		}
		began, err := rep.fetchFrom(ctx, address, t)
		switch {
		case err == nil || ctx.Err() != nil:
			return err
		case errors.Is(err, artifact.ErrDigest):
			rep.suspects.add(address, rep.Now())
			rep.Observer.Refused(t.kind.String(), "", "served by "+address)
			rep.Logger.Error("a node served corrupt data; trying the next node", "address", address, "kind", t.kind, "artifact", t.digest)
			failure = fault.New(fault.CodeCorrupt, "%s: %w", address, err)
		case fault.Is(err, fault.CodeNotFound):
			lacking = append(lacking, address)
		case !began && !fault.Is(err, fault.CodeOverload) && !fault.Is(err, fault.CodeCorrupt):
			// This includes refusals, because any node may have taken the address of a dead or removed voter.
			if t.silent != nil && fault.Is(err, fault.CodeUnreachable) {
				t.silent[address] = true
			}
			rep.suspects.add(address, rep.Now())
			rep.Logger.Debug("a holder does not answer", "address", address, "error", err)
		default:
			failure = err
		}
	}
	mayHold := func(address string) bool { return !slices.Contains(lacking, address) }
	switch {
	case failure != nil:
		return failure
	case rep.Machine == nil || slices.ContainsFunc(rep.otherVoters(), mayHold):
		return fault.New(fault.CodeUnreachable, "%s %s: %w", t.kind, t.digest, errUnavailable)
	case t.kind == artifact.Key: // The key cache derives the key again.
		return fault.New(fault.CodeNotFound, "key %s: %w", t.digest, errAbsent)
	}
	return fault.New(fault.CodeFileLost, "%s %s is lost: %w", t.kind, t.digest, errAbsent)
}

// otherVoters returns the addresses of the other members with the role of a voter, including those without a vote.
func (rep *Replica) otherVoters() (addresses []string) {
	if rep.Machine == nil {
		return nil
	}
	rep.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Role == fsm.RoleVoter && m.ID != rep.ID {
				addresses = append(addresses, m.APIAddress)
			}
		}
	})
	return addresses
}

// fetchFrom also reports whether the holder has begun to send the artifact.
func (rep *Replica) fetchFrom(ctx context.Context, address string, t transfer) (began bool, err error) {
	from := download{client: rep.Peers.VoterAt(address), window: t.window}
	if t.kind == artifact.Key {
		from = download{client: rep.Peers.AnyAt(address), window: t.window, untrusted: true}
	}
	ask := func(index int) (*internalv1.ChunkResponse, error) {
		return from.chunk(ctx, &internalv1.ChunkRequest{Digest: t.digest[:], Index: uint32(index)})
	}
	first, err := ask(0)
	if err != nil {
		return false, err
	}
	if t.size != 0 && int64(first.Size) != t.size {
		return true, fault.New(fault.CodeCorrupt, "artifact %s has %d bytes at %s, but the cluster recorded %d bytes: %w", t.digest, first.Size, address, t.size, artifact.ErrDigest)
	}
	w, err := rep.Artifacts.NewWriter(t.kind, artifact.Digest(t.digest), int64(first.Size))
	if err != nil {
		return true, err
	}
	defer w.Abort()
	for i, chunk := 0, first; ; {
		if err := w.WriteChunk(i, chunk.Data); errors.Is(err, artifact.ErrChunk) {
			return true, errors.Join(err, artifact.ErrDigest) // the chunk has the wrong length
		} else if err != nil {
			return true, err
		}
		if i++; i == w.ChunkCount() {
			return true, w.Commit()
		}
		if chunk, err = ask(i); err != nil {
			return true, err
		}
	}
}

// FetchLeased downloads the witness of a grant that did not include it. It asks the leader, which knows the lease.
func (rep *Replica) FetchLeased(ctx context.Context, leader *api.Client, g *internalv1.Grant) ([]byte, error) {
	return rep.FetchUnderLease(ctx, leader, g, g.WitnessDigest)
}

// FetchUnderLease downloads the witness of a grant's job, a blob of its registered circuit, or the proof of one
// of its children. The caller must check the digest.
func (rep *Replica) FetchUnderLease(ctx context.Context, leader *api.Client, g *internalv1.Grant, digest []byte) ([]byte, error) {
	return newDownload(leader).whole(ctx, &internalv1.ChunkRequest{Digest: digest, Job: g.Job, Fence: g.Fence})
}

// readRemote reads an artifact from another voter without storing it, so that a voter with a full disk still serves
// proofs. It returns failure if no voter sends the artifact.
func (rep *Replica) readRemote(ctx context.Context, digest fsm.Digest, failure error) ([]byte, error) {
	for _, address := range rep.suspects.last(rep.Peers.Holders(false), rep.Now()) {
		b, err := newDownload(rep.Peers.VoterAt(address)).whole(ctx, &internalv1.ChunkRequest{Digest: digest[:]})
		if err == nil && fsm.DigestOf(b) == digest {
			return b, nil
		}
	}
	return nil, failure
}

// readRemotePiece asks the other voters for the piece that req names. It returns nil if none of them sends it.
func (rep *Replica) readRemotePiece(ctx context.Context, req *internalv1.ChunkRequest) *internalv1.ChunkResponse {
	piece := &internalv1.ChunkRequest{Digest: req.Digest, Index: req.Index, Offset: req.Offset, Length: req.Length}
	for _, address := range rep.suspects.last(rep.Peers.Holders(false), rep.Now()) {
		resp, err := rep.Peers.VoterAt(address).Peer.Chunk(api.WithStallLimit(ctx, api.StallLimit{After: relayTimeout}), piece)
		if err == nil {
			return resp
		}
		if ctx.Err() == nil && !fault.Is(api.FromError(err), fault.CodeNotFound) {
			rep.suspects.add(address, rep.Now())
		}
	}
	return nil
}

// maxSuspects limits the addresses that suspects remembers.
const maxSuspects = 256

// suspects remembers the addresses that have served wrong bytes or have not answered. They are asked last for a while,
// but are not excluded, because the bytes may have been damaged on a disk or in transit.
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
