package bootstrap

import (
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/audit"
	"rpp-node/store/raftlog"
)

// ReadAnchor returns the latest anchor of a voter's audit log, from the voter's own copy of the replicated log.
// The node must be stopped. The result is zero for a worker, which has no copy of the log.
func ReadAnchor(disk identity.FS, data string, log *slog.Logger) (anchor audit.Head, err error) {
	l := datadir.Dir(data)
	if _, err := os.Stat(l.Raft()); errors.Is(err, fs.ErrNotExist) {
		return anchor, nil
	}
	m, err := datadir.ReadMembership(disk, data)
	if err != nil {
		return anchor, err
	}
	own, err := identity.OpenDir(disk, l.Identity()).Load(m.Cluster)
	if err != nil {
		return anchor, err
	}
	id := fsm.NodeID(own.Identity().ID)
	db, err := store.Open(store.Options{Dir: l.Raft(), Log: log, StopOnCorruption: true})
	if err != nil {
		return anchor, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	entries, err := raftlog.Open(db)
	if err != nil {
		return anchor, err
	}
	err = raft.Replay(entries, entries, func(state io.Reader) error {
		s, err := fsm.ReadSnapshot(state)
		if err == nil {
			if m, ok := s.Member(id); ok {
				anchor = audit.Head{Sequence: m.AuditSequence, Digest: audit.Digest(m.AuditHead)}
			}
		}
		return err
	}, func(command []byte) {
		c, err := fsm.Decode(command)
		if a, ok := c.(*fsm.AuditAnchor); err == nil && ok && a.NodeID == id && a.Sequence > anchor.Sequence {
			anchor = audit.Head{Sequence: a.Sequence, Digest: audit.Digest(a.Head)}
		}
	})
	return anchor, err
}
