package node

import (
	"io"

	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/state/fsm"
)

// observedMachine is the state machine as Raft drives it. It keeps the trust record and the audit log in step with
// the state, so a removal is on this voter's disk before its caller gets an answer.
type observedMachine struct {
	commit.Machine
	node *Node
}

func (m observedMachine) Apply(index uint64, data []byte) any {
	result := m.Machine.Apply(index, data)
	if r, ok := result.(fsm.Result); ok {
		m.node.commit.AuditEntry(index, data, &r)
		if r.TrustChanged || !m.node.view.TrustIsDerived() {
			m.node.view.DeriveTrust(0)
		}
	}
	return result
}

func (m observedMachine) Snapshot() (io.WriterTo, error) {
	m.node.recorder.Flush() // A restart does not replay the entries before a snapshot.
	return m.Machine.Snapshot()
}

func (m observedMachine) Restore(r io.Reader) error {
	if err := m.Machine.Restore(r); err != nil {
		return err
	}
	m.node.view.DeriveTrust(0)
	m.View(func(s *fsm.State) {
		if event := s.LastRestore(); event != nil {
			m.node.recorder.RecordEntry(event)
		}
	})
	return nil
}
