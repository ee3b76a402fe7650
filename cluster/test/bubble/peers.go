package bubble

import (
	"context"
	"errors"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/leader"
	"rpp-node/cluster/release"
	"rpp-node/store/artifact"
)

const (
	receiptTimeout = 3 * time.Second
	fetchTimeout   = 500 * time.Millisecond
	repairPause    = 2 * time.Second
)

// voters asks voters for receipts, this one included, as cluster/node does.
type voters struct{ l *life }

func (l *life) receipts() leader.Voters {
	var v leader.Voters = voters{l}
	if l.c.plant.Voters != nil {
		v = l.c.plant.Voters(l.c, v)
	}
	return v
}

func (v voters) Receipt(ctx context.Context, voter fsm.NodeID, ask release.Ask) (fsm.Receipt, error) {
	if voter == v.l.id {
		return v.l.receipt(ctx, ask)
	}
	peer := v.l.c.voterByID(voter)
	if peer == nil {
		return fsm.Receipt{}, fault.New(fault.CodeNoMember, "voter %s", voter)
	}
	ctx, cancel := context.WithTimeout(ctx, receiptTimeout)
	defer cancel()
	r, err := call(ctx, v.l.host, peer.name, func(ctx context.Context) (fsm.Receipt, error) {
		l := peer.current.Load()
		if l == nil {
			return fsm.Receipt{}, errNoAnswer
		}
		return l.receipt(ctx, ask)
	})
	if err != nil {
		return r, err
	}
	v.l.machine.View(func(s *fsm.State) { err = release.CheckReceipt(s, ask, r) })
	return r, err
}

// receipt gives release.Voter this voter's disk and the bubble's verifier.
func (l *life) receipt(ctx context.Context, ask release.Ask) (fsm.Receipt, error) {
	if err := ask.Check(); err != nil {
		return fsm.Receipt{}, err
	}
	judge := verify
	if l.c.plant.Verify != nil {
		judge = l.c.plant.Verify(l.name, judge)
	}
	store := func() error { return l.artifacts.PutChecked(artifact.Proof, artifact.Digest(ask.Digest), ask.File) }
	r, err := release.Voter{ID: l.id, Key: l.key, Build: buildName}.Receipt(ctx, l.machine.Machine, ask, store, func(j *fsm.Job) error {
		if err := judge(j.ID, ask.File); err != nil {
			return &release.Rejection{Code: "V1-bubble", Reason: err.Error()}
		}
		return nil
	})
	if err == nil {
		l.c.oracle.signed(l.name, ask.Job, ask.File, r)
	}
	return r, err
}

// witnesses reads witnesses for grants: from this voter's store, or another's.
type witnesses struct{ l *life }

func (w witnesses) Witness(ctx context.Context, digest fsm.Digest) ([]byte, error) {
	if err := w.l.fetch(ctx, artifact.Witness, digest); err != nil {
		return nil, err
	}
	return w.l.artifacts.Get(artifact.Digest(digest))
}

// fetch makes sure that an artifact is here.
func (l *life) fetch(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error {
	_, err := l.artifacts.Get(artifact.Digest(digest))
	for _, v := range l.c.voters {
		if !errors.Is(err, artifact.ErrNotFound) || v.id == l.id {
			continue
		}
		attempt, cancel := context.WithTimeout(ctx, fetchTimeout)
		b, askErr := call(attempt, l.host, v.name, func(context.Context) ([]byte, error) {
			peer := v.current.Load()
			if peer == nil {
				return nil, errNoAnswer
			}
			return peer.artifacts.Get(artifact.Digest(digest))
		})
		cancel()
		if askErr == nil && fsm.Digest(blake3.Sum256(b)) == digest {
			_, err = l.artifacts.Put(kind, b)
		}
	}
	return err
}

// repairs gets what the state refers to and this voter lacks.
func (l *life) repairs(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(repairPause):
		}
		for d, kind := range l.referenced() {
			if have, err := l.artifacts.Has(d); err != nil || have || ctx.Err() != nil {
				continue
			}
			_ = l.fetch(ctx, kind, fsm.Digest(d)) // again in the next round
		}
	}
}

func (l *life) referenced() map[artifact.Digest]artifact.Kind {
	set := map[artifact.Digest]artifact.Kind{}
	l.machine.View(func(s *fsm.State) {
		s.References(func(k fsm.ArtifactKind, d fsm.Digest) {
			switch k {
			case fsm.WitnessArtifact:
				set[artifact.Digest(d)] = artifact.Witness
			case fsm.ProofArtifact:
				set[artifact.Digest(d)] = artifact.Proof
			}
		})
	})
	return set
}

// reference proves jobs that devices disagree about.
type reference struct{}

func (reference) Prove(_ context.Context, j *fsm.Job) (fsm.Digest, error) {
	return blake3.Sum256(prove(j.ID)), nil
}

func (reference) Audit(context.Context, *fsm.Job) (*internalv1.Journal, error) {
	return nil, errors.New("no proof is split here")
}
