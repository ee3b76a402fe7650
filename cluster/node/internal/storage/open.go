package storage

import (
	"errors"
	"fmt"
	"math"
	"syscall"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/internal/replication/diskwatch"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/store"
	"rpp-node/store/artifact"
	"rpp-node/store/audit"
	"rpp-node/store/keycache"
	"rpp-node/store/raftlog"
)

// Stores holds the open stores. OpenData, OpenRaft and WatchDisks set the fields, in that order.
type Stores struct {
	Self  *self.Self
	Tasks *lifecycle.Group
	// Progress is store.Options.Progress for each store.
	Progress func()

	Data      *store.DB
	Artifacts *artifact.Store
	KeyIndex  *keycache.Cache
	Audit     *audit.Log
	RaftLog   *raftlog.Log // nil on a worker
	Disks     *diskwatch.Watch

	raftDB *store.DB
}

// OpenData opens the data store, with the artifacts, the index of keys and the audit log in it.
func (st *Stores) OpenData() (err error) {
	settings := st.Self.Config.Store
	st.Data, err = st.database(store.Options{Dir: st.Self.Dir.Data(), BallastBytes: int64(settings.Ballast), CacheBytes: int64(settings.Cache)})
	if err != nil {
		return err
	}
	seal, made, err := secrets.OpenSealer(st.Self.Disk, st.Self.Dir, st.Self.Rand)
	if err != nil {
		return err
	}
	quota := quotaBytes(st.Self.Config.Store.Quota)
	st.Artifacts, err = artifact.New(st.Data, artifact.Options{QuotaBytes: quota, Now: st.Self.Now, Rand: st.Self.Rand, Sealer: seal})
	if err != nil {
		return err
	}
	if made {
		if err := dropWitnesses(st.Artifacts); err != nil {
			return err
		}
	}
	if st.KeyIndex, err = keycache.New(st.Data, st.Artifacts); err != nil {
		return err
	}
	st.Audit, err = audit.New(st.Data, st.Self.Now)
	return err
}

// dropWitnesses deletes the witnesses that were encrypted with a lost store key. They cannot be read any more, and
// the witnesses that are still needed are fetched again.
func dropWitnesses(a *artifact.Store) error {
	var list []artifact.Digest
	err := a.List(func(i artifact.Info) error {
		if i.Kind == artifact.Witness {
			list = append(list, i.Digest)
		}
		return nil
	})
	for _, d := range list {
		err = errors.Join(err, a.DropWitness(d))
	}
	return err
}

// OpenRaft opens the store of a voter's Raft log.
func (st *Stores) OpenRaft() (err error) {
	st.raftDB, err = st.database(store.Options{
		Dir: st.Self.Dir.Raft(), BallastOf: st.Data, StopOnCorruption: true, ReuseLogs: true,
		CacheBytes: min(int64(st.Self.Config.Store.Cache), raftCacheBytes),
	})
	if err != nil {
		return err
	}
	st.RaftLog, err = raftlog.Open(st.raftDB)
	return err
}

// CheckRaftLog returns an error if a voter has lost its Raft log. The voter would not remember its votes and the
// entries that it has acknowledged, while the other voters still rely on them. A majority that includes this voter
// could lose committed entries.
func (st *Stores) CheckRaftLog() error {
	last, err := st.RaftLog.LastIndex()
	if err != nil {
		return err
	}
	snapshots, err := st.RaftLog.List()
	if err != nil {
		return err
	}
	if st.Self.Membership().Logged && last == 0 && len(snapshots) == 0 {
		return fault.New(fault.CodeLogLost, "the Raft log of %s is missing from %s", st.Self.Name, st.Self.Dir.Raft())
	}
	return nil
}

// Close closes the stores that are open.
func (st *Stores) Close() (err error) {
	for _, db := range []*store.DB{st.raftDB, st.Data} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	return err
}

// database opens one of the node's stores. Corruption stops the Raft store permanently. In the data store, only
// the damaged artifact is quarantined, when it is read.
func (st *Stores) database(o store.Options) (*store.DB, error) {
	s := st.Self.Config.Store
	o.FS = st.Self.Stores
	o.Log = st.Self.Log
	o.Headroom = headroom(s)
	o.Progress = st.Progress
	o.OnFault = func(f store.Fault) {
		st.Self.Log.Error("store", "dir", o.Dir, "kind", f.Kind, "stopped", f.Stopped, "error", f.Err)
		if f.Stopped {
			st.Tasks.Fail(Explain(fmt.Errorf("store %s: %w", o.Dir, f.Err)))
		}
	}
	return store.Open(o)
}

// headroom converts the settings, in which zero means no limit. A store would replace a zero by its default.
func headroom(s config.Store) store.Headroom {
	return store.Headroom{MinFreeBytes: max(uint64(s.MinFree), 1), MinFreeFraction: max(s.MinFreeShare, math.SmallestNonzeroFloat64)}
}

// Explain adds an error code with a remedy to an error about a corrupt store or a full disk. A voter must not continue
// with less data than it has acknowledged, so the store is never truncated or repaired in place.
func Explain(err error) error {
	switch {
	case store.IsCorruption(err):
		return fault.New(fault.CodeStore, "%w", err)
	case errors.Is(err, store.ErrDiskFull) || errors.Is(err, syscall.ENOSPC):
		full := fault.New(fault.CodeDiskFull, "%w", err)
		full.Remedy = "free space on the disk of the data directory, but delete no file in that directory; then start the node again"
		return full
	}
	return err
}
