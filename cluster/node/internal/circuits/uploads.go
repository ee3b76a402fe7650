package circuits

import (
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

const (
	// A stored piece is protected by its pin for pieceLifetime, with a margin for the registration. After pieceRenewal,
	// the leader stores it again.
	pieceLifetime = artifact.DefaultPin * 5 / 6
	pieceRenewal  = artifact.DefaultPin / 2
	// renewalsMax bounds the pieces that one call stores again. It lets an upload last for more than eight hours.
	renewalsMax = 16
)

// uploads are the values that tenants have recently begun to send in pieces. Only the leader knows them, so a tenant
// begins again with a new leader. The budget of registrations bounds their number.
type uploads struct {
	mu  sync.Mutex
	all map[uploadKey]*upload
}

type uploadKey struct {
	tenant string
	values fsm.Digest
}

type upload struct {
	pieces fsm.Pieces
	bytes  uint64
	usedAt time.Time // guarded by uploads.mu; when it began, or its latest piece arrived

	mu     sync.Mutex
	stored []stamp // guarded by mu; by index, and zero for a piece that has not arrived
}

// stamp says when a piece was stored, and on a quorum of which voters.
type stamp struct {
	at     time.Time
	voters []fsm.NodeID
}

func (u *upload) expired(now time.Time) bool { return now.Sub(u.usedAt).Abs() > pieceLifetime }

// begin returns the upload of a circuit's values. If there is none, it creates one unless admit refuses that.
func (us *uploads) begin(key uploadKey, blobs fsm.CircuitBlobs, now time.Time, admit func() error) (*upload, error) {
	us.mu.Lock()
	defer us.mu.Unlock()
	maps.DeleteFunc(us.all, func(_ uploadKey, u *upload) bool { return u.expired(now) })
	if u := us.all[key]; u != nil {
		if u.bytes != blobs.ValuesBytes {
			return nil, fault.New(fault.CodeCircuit, "the pieces were announced with %d bytes, but the circuit needs %d", u.bytes, blobs.ValuesBytes)
		}
		return u, nil
	}
	if err := admit(); err != nil {
		return nil, err
	}
	if us.all == nil {
		us.all = map[uploadKey]*upload{}
	}
	us.all[key] = &upload{pieces: blobs.Pieces, bytes: blobs.ValuesBytes, usedAt: now, stored: make([]stamp, blobs.Pieces.Count())}
	return us.all[key], nil
}

// find returns the upload for which a piece has arrived, or nil.
func (us *uploads) find(key uploadKey, now time.Time) *upload {
	us.mu.Lock()
	defer us.mu.Unlock()
	u := us.all[key]
	if u == nil || u.expired(now) {
		return nil
	}
	u.usedAt = now
	return u
}

func (u *upload) record(index int, s stamp) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.stored[index] = s
}

func (u *upload) stamps() []stamp {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.stored)
}

// missing returns the pieces that a quorum of the present voters may lack. has says whether this voter has a blob.
func (u *upload) missing(now stamp, has func(fsm.Digest) bool) (indices []uint32) {
	for i, s := range u.stamps() {
		if now.at.Sub(s.at).Abs() > pieceLifetime || !slices.Equal(s.voters, now.voters) || !has(u.pieces.At(i)) {
			indices = append(indices, uint32(i))
		}
	}
	return indices
}

// ageing returns the pieces that should be stored again.
func (u *upload) ageing(now time.Time) (indices []int) {
	for i, s := range u.stamps() {
		if !s.at.IsZero() && now.Sub(s.at) > pieceRenewal && len(indices) < renewalsMax {
			indices = append(indices, i)
		}
	}
	return indices
}
