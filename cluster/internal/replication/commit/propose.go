package commit

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// Log is a voter's access to the replicated log.
type Log struct {
	Machine *fsm.Machine
	ID      fsm.NodeID
	Name    string
	Now     func() time.Time
	Logger  *slog.Logger
	Peers   Peers
	View    View

	// FirstMinVersion is the minimum circuit version of a cluster that this node founds.
	FirstMinVersion uint32
	// FirstSettings returns the commands that store the other first settings of such a cluster. It may be nil.
	FirstSettings func() []fsm.Command

	Raft  Raft
	Audit Audit

	unwrapped    unwrappedCalls
	paused       rwLock // held exclusively while a backup replaces the state
	restrictions rwLock // shared by retirements, and exclusive for a drain or a quarantine; taken before paused
}

// ProposeAs commits a command that needs no audit record, and returns the state machine's result.
func (l *Log) ProposeAs(ctx context.Context, who string, c fsm.Command) (*fsm.Result, error) {
	*c.CommandHeader() = fsm.Header{NowMS: l.Now().UnixMilli(), Actor: who}
	return l.propose(ctx, c)
}

func (l *Log) propose(ctx context.Context, c fsm.Command) (*fsm.Result, error) {
	data, err := fsm.Encode(c)
	if err != nil {
		return nil, err
	}
	var refused *fault.Error
	l.Machine.View(func(s *fsm.State) { refused = s.CheckLogVersion(c) })
	if refused != nil {
		return nil, refused
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(applyTimeout))
	defer cancel()
	result, err := l.apply(ctx, data)
	if errors.Is(err, raft.ErrUncertain) { // Raft uses another code if this node's disk has failed.
		return nil, fault.New(fault.CodeNoQuorum, "%w", fault.Of(err).Err)
	}
	if err != nil {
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

// Pause waits for the commands in progress, and holds back new commands until resume is called.
func (l *Log) Pause(ctx context.Context) (resume func(), _ error) {
	return l.paused.acquire(ctx, exclusive)
}
