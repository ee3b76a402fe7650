package bubble

import (
	"context"

	"rpp-node/cluster/internal/replication/raft"
)

// Log is the log of commands, as far as a node uses it to commit them.
type Log interface {
	Apply(ctx context.Context, command []byte) (index uint64, result any, err error)
}

// Stable is where Raft keeps its term and its vote.
type Stable interface {
	Set(key, value []byte) error
	Get(key []byte) ([]byte, error)
	SetUint64(key []byte, value uint64) error
	GetUint64(key []byte) (uint64, error)
}

// recordingRaft is Raft as package commit uses it. It applies through the voter's Log, which may
// have a planted bug, and notes the entry and its index in the answer that the context carries.
type recordingRaft struct {
	*raft.Node
	log Log
}

// answerKey is the context key of the *answer that recordingRaft fills in.
type answerKey struct{}

func (r recordingRaft) Apply(ctx context.Context, command []byte) (uint64, any, error) {
	index, result, err := r.log.Apply(ctx, command)
	if a, ok := ctx.Value(answerKey{}).(*answer); ok {
		a.entry, a.index = command, 0
		if err == nil {
			a.index = index
		}
	}
	return index, result, err
}
