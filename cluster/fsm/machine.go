package fsm

import (
	"errors"
	"fmt"
	"io"
	"sync"

	"rpp-node/cluster/fault"
)

// ErrOrder says that an entry came out of turn.
var ErrOrder = errors.New("entries out of order")

// Machine applies a log to a state, lets others read it meanwhile, and makes snapshots.
// All methods are safe for concurrent use.
type Machine struct {
	onFatal func(error)

	mu          sync.RWMutex
	state       *State                   // mu
	fatal       error                    // mu; once set, nothing is applied any more
	subscribers map[*Subscriber]struct{} // mu
}

// NewMachine is a machine of a cluster whose log is empty. onFatal is called once, when
// the node must stop because it cannot follow the log; it is called from Apply.
func NewMachine(cluster string, onFatal func(error)) *Machine {
	return &Machine{onFatal: onFatal, state: New(cluster), subscribers: map[*Subscriber]struct{}{}}
}

// Apply applies the entry at an index of the log and returns a Result. Indexes grow, with
// gaps where the log has entries of other kinds.
//
// An entry that cannot be read is passed over: Unreadable is its result. Whoever runs the
// version in force can read whatever counts, so it is unreadable for all of them, whatever
// their release. What puts a later version in force stops this machine.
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

// UnreadableError says that an entry was passed over, which changed nothing but the index.
type UnreadableError struct {
	Index uint64
	Err   error
}

func (u *UnreadableError) Error() string {
	return fmt.Sprintf("log entry %d was skipped: %v", u.Index, u.Err)
}
func (u *UnreadableError) Unwrap() error { return u.Err }

// checkCanApply asks whether the entry at an index may be applied. The lock is held.
func (m *Machine) checkCanApply(index uint64, c Command) error {
	if m.fatal != nil {
		return m.fatal
	}
	if index <= m.state.applied {
		return fmt.Errorf("%w: %d after %d", ErrOrder, index, m.state.applied)
	}
	if f, ok := c.(*Finalise); ok && f.Version > CommandVersion && m.state.CheckLogVersion(f) == nil {
		return fmt.Errorf("entry %d: %w", index, f.unsupportedError())
	}
	return nil
}

// stop ends the machine with the first fatal error, and returns that.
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

// Err is what stopped the machine, or nil.
func (m *Machine) Err() error {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.fatal
}

// SetVoters takes over the voters of Raft's configuration, which the entry at that index
// named. After the restore of a backup it corrects what the backup says, so the index may
// be below the one applied.
func (m *Machine) SetVoters(index uint64, voters []NodeID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fatal == nil {
		SetVoters(m.state, index, voters)
		m.publish([]Event{{Index: m.state.applied, Kind: VotersChanged}})
	}
}

// Viewer is a state that can be read: a Machine, for those who need no more of it.
type Viewer interface{ View(read func(*State)) }

// View lets read see the state, which stays as it is meanwhile. It must be brief, keep
// nothing of the state itself, and call nothing that waits: Apply waits for it.
func (m *Machine) View(read func(*State)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	read(m.state)
}

// Snapshot is the state as it is now. It is cheap; writing it is not, and needs no lock.
// A machine that was stopped has none, since the log has gone on without it.
func (m *Machine) Snapshot() (io.WriterTo, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.fatal != nil {
		return nil, m.fatal
	}
	return m.state.Snapshot(), nil
}

// Restore replaces the state by a snapshot of the same cluster. If it fails, the state
// stays. The receipts of every released proof are verified, on all cores: a snapshot comes
// from one node, which must not have more to say with it than with a command.
func (m *Machine) Restore(r io.Reader) error {
	state, err := ReadSnapshot(r)
	if err != nil {
		return err
	}
	if err := state.checkReceipts(); err != nil {
		return fmt.Errorf("%w: %w", ErrSnapshot, err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.fatal != nil:
		return m.fatal
	case state.cluster != m.state.cluster:
		return fault.New(fault.CodeWrongCluster, "the snapshot belongs to cluster %s, but this is cluster %s", state.cluster, m.state.cluster)
	}
	m.state = state
	m.publish([]Event{{Index: state.applied, Kind: Resync}})
	return nil
}
