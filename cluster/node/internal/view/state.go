package view

import (
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
)

// RotatedAt is when the cluster last rotated a key, as far as this node knows; 0 if never.
func (vw *View) RotatedAt() (ms int64) {
	if vw.Machine != nil {
		vw.Machine.View(func(s *fsm.State) { ms = s.RotatedMS() })
	} else if t := vw.Told(); t != nil {
		ms = t.RotatedMS
	}
	return ms
}

// LogVersion is the version of the log's commands that is in force.
func (vw *View) LogVersion() (v uint32) {
	vw.Machine.View(func(s *fsm.State) { v = s.CommandVersion() })
	return v
}

func MinVersionIn(m *fsm.Machine) (version uint32) {
	m.View(func(s *fsm.State) { version = s.MinCircuitVersion() })
	return version
}

// Told is what a leader has told a node that has no state machine.
type Told struct {
	Keys   []fsm.Key
	Voters []*internalv1.Peer
	// rotatedMS is when the cluster last rotated a key.
	RotatedMS int64
	// recoveredMS is when the cluster was last recovered from a backup.
	RecoveredMS int64
	// revoked are those who were removed.
	Revoked map[fsm.NodeID]struct{}
}

func (vw *View) Keys() (list []fsm.Key) {
	if vw.Machine != nil {
		vw.Machine.View(func(s *fsm.State) { list = WantedKeys(s) })
		return list
	}
	if t := vw.Told(); t != nil {
		return t.Keys
	}
	return nil
}

// WantedKeys are the keys that every node should hold: those of the present epochs, and
// former ones within their grace.
func WantedKeys(s *fsm.State) []fsm.Key {
	list := s.Keys()
	now := s.NowMS()
	return slices.DeleteFunc(list, func(k fsm.Key) bool { return k.GraceUntilMS != 0 && k.GraceUntilMS < now })
}
