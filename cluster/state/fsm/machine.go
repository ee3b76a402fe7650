package fsm

import (
	"errors"
	"fmt"
	"io"
	"sync"

	"rpp-node/cluster/fault"
)

// ErrOrder means that the index of an entry is not above the applied index.
var ErrOrder = errors.New("entries out of order")

// Machine connects a State to Raft. It applies log entries, serves concurrent readers, sends events to subscribers, and
// takes and restores snapshots. All methods are safe for concurrent use.
//
// A machine stops permanently if an entry is out of order, or enables a log version (a version of the commands and
// their rules) that this program does not support. A stopped machine can still be read, but it refuses Apply, Snapshot
// and Restore, and ignores SetVoters.
type Machine struct {
	onFatal func(error)

	mu          sync.RWMutex // guards the fields below
	state       *State
	fatal       error                          // the error that stopped the machine; nil while it runs
	subscribers map[JobID]map[*Subscriber]bool // by jobFilter
}

// NewMachine returns a machine for a cluster whose log is empty. If the machine stops, Apply calls onFatal once,
// without holding the machine's lock. The node must then shut down, because it cannot follow the log.
func NewMachine(cluster string, onFatal func(error)) *Machine {
	return &Machine{onFatal: onFatal, state: New(cluster), subscribers: map[JobID]map[*Subscriber]bool{}}
}

// Apply applies the log entry at index, and returns a Result. Indexes must increase. They have gaps where Raft's log
// has entries that are not commands.
//
// An entry that cannot be decoded is skipped, and its Result has an UnreadableError. This cannot make voters diverge:
// every voter can decode every command of the enabled log version, so the entry takes effect on no voter. An entry that
// enables an unsupported log version stops the machine instead.
func (m *Machine) Apply(index uint64, data []byte) any {
	c, decodeErr := decode(data)
	m.mu.Lock()
	if err := m.checkCanApply(index, c); err != nil {
		m.mu.Unlock()
		return Result{Err: m.stop(err)}
	}
	defer m.mu.Unlock()
	if decodeErr != nil {
		m.state.applied = index
		return Result{Err: &UnreadableError{index, decodeErr}}
	}
	result := Apply(m.state, index, c)
	m.publish(result.Events)
	return result
}

// UnreadableError means that an entry could not be decoded and was skipped. Only the applied index has changed.
type UnreadableError struct {
	Index uint64
	Err   error
}

func (u *UnreadableError) Error() string {
	return fmt.Sprintf("log entry %d was skipped: %v", u.Index, u.Err)
}
func (u *UnreadableError) Unwrap() error { return u.Err }

// checkCanApply returns an error if the machine has stopped, or must stop at this entry. c is nil if the entry could
// not be decoded. The caller must hold m.mu.
func (m *Machine) checkCanApply(index uint64, c Command) error {
	if m.fatal != nil {
		return m.fatal
	}
	if index <= m.state.applied {
		return fmt.Errorf("%w: %d after %d", ErrOrder, index, m.state.applied)
	}
	// Finalise enables a log version. If CheckLogVersion refuses the command, the version is enabled on no voter, and
	// this machine can continue.
	if f, ok := c.(*Finalise); ok && f.Version > CommandVersion && m.state.CheckLogVersion(f) == nil {
		return fmt.Errorf("entry %d: %w", index, f.unsupportedError())
	}
	return nil
}

// stop stops the machine with err, unless it has already stopped. It returns the first fatal error. The caller must not
// hold m.mu.
func (m *Machine) stop(err error) error {
	m.mu.Lock()
	first := m.fatal == nil
	if first {
		m.fatal = err
	}
	err = m.fatal
	m.mu.Unlock()
	if first {
		m.onFatal(err)
	}
	return err
}

// Err returns the error that stopped the machine, or nil.
func (m *Machine) Err() error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.fatal
}

// SetVoters records the voters of the Raft configuration at the given log index. After a backup has been restored, the
// call replaces the backup's voters, so the index may be below the applied index.
func (m *Machine) SetVoters(index uint64, voters []NodeID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fatal == nil {
		SetVoters(m.state, index, voters)
		m.publish([]Event{{Index: m.state.applied, Kind: VotersChanged}})
	}
}

// Viewer is the read-only part of a Machine.
type Viewer interface{ View(read func(*State)) }

// View calls read with the state, which does not change during the call. read must be brief and must not block, because
// Apply waits for it. It must not modify the state, or keep a reference to the state.
func (m *Machine) View(read func(*State)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	read(m.state)
}

// Snapshot captures the current state. Capturing is cheap. Writing the result is expensive, but needs no lock. A
// stopped machine returns its error, because its state has fallen behind the log.
func (m *Machine) Snapshot() (io.WriterTo, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.fatal != nil {
		return nil, m.fatal
	}
	return m.state.Snapshot(), nil
}

// Records returns the jobs of the present state.
func (m *Machine) Records() (known Records) {
	m.View(func(s *State) { known = s.Records() })
	return known
}

// CheckSnapshot returns an error unless a snapshot that another node has sent may be given to Restore.
func (m *Machine) CheckSnapshot(r io.Reader) error {
	state, err := ReadSnapshotBeside(r, m.Records())
	if err != nil {
		return err
	}
	return m.CheckForeign(state)
}

// CheckForeign checks a decoded state that this machine has not computed, and that is to replace its state. The state
// comes from a single node or a file, which could otherwise pass off a proof as verified by a quorum. Only the receipts
// that the present state lacks are verified.
func (m *Machine) CheckForeign(state *State) error {
	var err error
	m.View(func(present *State) { err = present.checkSameName(state) })
	if err != nil {
		return err
	}
	if err := CheckDecoded(state, m.Records()); err != nil {
		return fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	return nil
}

func (s *State) checkSameName(other *State) error {
	if other.cluster != s.cluster {
		return fault.New(fault.CodeWrongCluster, "the state belongs to cluster %q, but this is cluster %q", other.cluster, s.cluster)
	}
	return nil
}

// Restore replaces the state with a snapshot of the same cluster. If it fails, the state is unchanged. It verifies no
// receipts, so the snapshot must be this node's own, or must have passed CheckSnapshot or CheckForeign.
func (m *Machine) Restore(r io.Reader) error {
	state, err := ReadSnapshotBeside(r, m.Records())
	if err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fatal != nil {
		return m.fatal
	}
	if err := m.state.checkSameName(state); err != nil {
		return err
	}
	m.state = state
	m.publish([]Event{{Index: state.applied, Kind: Resync}})
	return nil
}
