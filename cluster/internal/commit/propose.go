package commit

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

// Log is a voter's access to the replicated log.
type Log struct {
	Machine *fsm.Machine
	Name    string
	Now     func() time.Time
	Logger  *slog.Logger
	Peers   Peers
	View    View

	// FirstMinVersion is the minimum circuit version of a cluster that this node founds.
	FirstMinVersion uint32

	Raft Raft

	paused       sync.RWMutex    // held for writing while a backup replaces the state
	restrictions restrictionLock // see Retire; taken before paused
}

// Propose commits a command for a caller and returns what the state machine answered.
func (l *Log) Propose(ctx context.Context, caller api.Caller, c fsm.Command) (*fsm.Result, error) {
	r, err := l.ProposeAs(ctx, Actor(caller), c)
	if r != nil || !fault.Is(err, fault.CodeNotFinalised) {
		return r, err
	}
	// The founder's operator can call before the new cluster has enabled its first log version.
	if err := l.Founded(ctx); err != nil {
		return nil, err
	}
	return l.ProposeAs(ctx, Actor(caller), c)
}

// ProposeAs is like Propose, but takes the name of the actor.
func (l *Log) ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error) {
	*c.Stamp() = fsm.Header{NowMS: l.Now().UnixMilli(), Actor: who}
	data, err := fsm.Encode(c)
	if err != nil {
		return nil, err
	}
	var refused *fault.Error
	l.Machine.View(func(s *fsm.State) { refused = s.Allows(c) })
	if refused != nil {
		return nil, refused
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	result, err := l.apply(ctx, data)
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return nil, fault.New(fault.CodeNoLeader, "%w", err)
	case errors.Is(err, raft.ErrUncertain):
		return nil, fault.New(fault.CodeNoQuorum, "%w", err)
	case err != nil:
		return nil, err
	}
	r, ok := result.(fsm.Result)
	if !ok {
		return nil, fault.New(fault.CodeInternal, "the state machine returned a result of the unexpected type %T", result)
	}
	return &r, r.Err
}

// Actor returns the name of a caller in commands and in the audit log.
func Actor(c api.Caller) string { return c.Identity.URI() }

// Try proposes a command on the leader's own behalf. It returns nil if the command failed.
func (l *Log) Try(ctx context.Context, c fsm.Command) *fsm.Result {
	r, err := l.ProposeAs(ctx, l.Name, c)
	if err != nil {
		l.Logger.Debug("upkeep", "error", err)
		return nil
	}
	return r
}

// Pause waits for the commands in progress, and holds back new commands until Resume.
func (l *Log) Pause() { l.paused.Lock() }

// Resume ends a Pause.
func (l *Log) Resume() { l.paused.Unlock() }
