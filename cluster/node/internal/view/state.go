package view

import (
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
)

// Told holds the information that the leader has sent to a node without a state machine.
type Told struct {
	Keys   []fsm.Key
	Voters []*internalv1.Peer
	// RotatedMS is the time of the cluster's last key rotation.
	RotatedMS int64
}

// RotatedAt returns the time of the cluster's last key rotation that this node knows, or 0 if there was none.
func (vw *View) RotatedAt() (ms int64) {
	if vw.Machine != nil {
		vw.Machine.View(func(s *fsm.State) { ms = s.RotatedMS() })
	} else if t := vw.Told(); t != nil {
		ms = t.RotatedMS
	}
	return ms
}

// LogVersion returns the version of the log's commands that the cluster currently uses.
func (vw *View) LogVersion() (v uint32) {
	vw.Machine.View(func(s *fsm.State) { v = s.LogVersion() })
	return v
}

// MinVersionIn returns the minimum circuit version in the replicated state.
func MinVersionIn(m *fsm.Machine) (version uint32) {
	m.View(func(s *fsm.State) { version = s.MinCircuitVersion() })
	return version
}

// Keys lists the proving keys that this node should hold.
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

// WantedKeys lists the keys that every node should hold: the keys of the current epochs, and older keys within
// their grace period.
func WantedKeys(s *fsm.State) []fsm.Key {
	list := s.Keys()
	now := s.NowMS()
	return slices.DeleteFunc(list, func(k fsm.Key) bool { return k.GraceUntilMS != 0 && k.GraceUntilMS < now })
}
