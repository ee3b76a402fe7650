package commit

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// Raft is the part of raft.Node that this package uses.
type Raft interface {
	Apply(ctx context.Context, command []byte) (index uint64, result any, err error)
	Barrier(ctx context.Context) error
	ReadBarrier(ctx context.Context) error
	CatchUp(ctx context.Context, reported uint64) error
	CommitIndex() uint64
	Term() uint64
	Leadership() <-chan bool
	Servers() []raft.Server
}

// Voters lists the voters of Raft's latest configuration.
func (l *Log) Voters() []fsm.NodeID {
	var ids []string
	for _, s := range l.Raft.Servers() {
		if s.Voter {
			ids = append(ids, s.ID)
		}
	}
	return nodeIDs(ids)
}

// ForLeader returns the log as the leader's logic uses it.
func (l *Log) ForLeader() leader.Raft { return leaderLog{l.Raft, l} }

type leaderLog struct {
	Raft
	log *Log
}

// Apply commits a command, after it has corrected the replicated clock if necessary.
func (r leaderLog) Apply(ctx context.Context, command []byte) (any, error) {
	return r.log.apply(ctx, command)
}

// Voters lists the voters of Raft's latest configuration.
func (r leaderLog) Voters() []fsm.NodeID { return r.log.Voters() }

// Machine adapts the state machine for Raft.
type Machine struct {
	*fsm.Machine
	Logger *slog.Logger
	// Configured, if it is set, is called whenever the log has a configuration. After the first
	// call this node may vote.
	Configured func()
}

// Apply executes a command. It halts Raft if the state machine has failed.
func (m Machine) Apply(index uint64, data []byte) any {
	r := m.Machine.Apply(index, data)
	if err := m.Machine.Err(); err != nil {
		return raft.Halt{Err: err}
	}
	if u := (*fsm.UnreadableError)(nil); errors.As(r.(fsm.Result).Err, &u) {
		m.Logger.Error("the log has an entry that no voter can read", "index", u.Index, "error", u.Err)
	}
	return r
}

// SetVoters passes Raft's configuration to the state machine.
func (m Machine) SetVoters(index uint64, ids []string) {
	m.Machine.SetVoters(index, nodeIDs(ids))
	if m.Configured != nil {
		m.Configured()
	}
}

// Liveness tells Raft's autopilot which voters gossip knows to be alive.
type Liveness struct{ Gossip *gossip.Gossip }

// Alive reports whether a server is alive, and since when that has been so.
func (g Liveness) Alive(server string) (bool, time.Time) {
	id, err := identity.ParseNodeID(server)
	if err != nil {
		return false, time.Time{}
	}
	return g.Gossip.Alive(gossip.ID(id))
}

func nodeIDs(ids []string) []fsm.NodeID {
	list := make([]fsm.NodeID, 0, len(ids))
	for _, s := range ids {
		if id, err := identity.ParseNodeID(s); err == nil {
			list = append(list, fsm.NodeID(id))
		}
	}
	return list
}
