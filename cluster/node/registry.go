package node

import (
	"errors"
	"slices"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/store/artifact"
)

// told is what a leader has told a node that has no state machine.
type told struct {
	keys   []fsm.Key
	voters []*internalv1.Peer
	// rotatedMS is when the cluster last rotated a key.
	rotatedMS int64
	// recoveredMS is when the cluster was last recovered from a backup.
	recoveredMS int64
	// revoked are those who were removed.
	revoked map[fsm.NodeID]struct{}
}

// registry tells which keys the cluster has agreed on.
type registry struct{ n *Node }

func (r registry) Keys() (list []fsm.Key) {
	if r.n.machine != nil {
		r.n.machine.View(func(s *fsm.State) { list = wantedKeys(s) })
		return list
	}
	if t := r.n.known.Load(); t != nil {
		return t.keys
	}
	return nil
}

// wantedKeys are the keys that every node should hold: those of the present epochs, and
// former ones within their grace.
func wantedKeys(s *fsm.State) []fsm.Key {
	list := s.Keys()
	now := s.NowMS()
	return slices.DeleteFunc(list, func(k fsm.Key) bool { return k.GraceUntilMS != 0 && k.GraceUntilMS < now })
}

// artifactError is a store's error as users see it.
func artifactError(err error) error {
	switch {
	case errors.Is(err, artifact.ErrNotFound):
		return fault.New(fault.CodeNotFound, "%w", err)
	case errors.Is(err, artifact.ErrCorrupt):
		return fault.New(fault.CodeCorrupt, "%w", err)
	}
	return err
}
