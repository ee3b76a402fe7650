package backup

import (
	"context"
	"errors"
	"io/fs"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
	"rpp-node/store/artifact"
	"rpp-node/store/raftlog"
)

// Stopped is the data directory of a voter that is not running. Reading it changes no file, and the voter cannot start
// until Close.
type Stopped struct {
	Name    string
	Cluster string
	Roots   []fsm.RootKey // empty if they cannot be read
	// Unreadable says why some of the voter's files are unavailable. It is nil if all can be read.
	Unreadable error

	dir       datadir.Dir
	data      *store.DB // nil if the store cannot be opened
	artifacts *artifact.Reader
}

// OpenStopped opens the data directory of a stopped voter.
func OpenStopped(disk identity.FS, data string) (*Stopped, error) {
	m, err := datadir.ReadMembership(disk, data)
	if errors.Is(err, datadir.ErrNotMember) {
		return nil, fault.New(fault.CodeField, "%s is not the data directory of a voter", data)
	} else if err != nil {
		return nil, err
	}
	if m.Role != identity.Voter.String() {
		return nil, fault.New(fault.CodeField, "%s has the role %s, but only a voter has a copy of the cluster's data", data, m.Role)
	}
	v := &Stopped{Name: m.Name, Cluster: m.Cluster, dir: datadir.Dir(data)}
	roots, err := identity.OpenDir(disk, v.dir.Identity()).Roots()
	v.Roots, v.Unreadable = identity.RootKeys(roots), err // The state may have recorded the roots too.
	v.data, err = store.OpenReadOnly(v.dir.Data(), nil)
	if store.IsCorruption(err) || errors.Is(err, fs.ErrNotExist) { // The log is still worth a backup.
		v.Unreadable = errors.Join(v.Unreadable, err)
		return v, nil
	} else if err != nil {
		return nil, v.explain(err)
	}
	sealer, err := secrets.ReadSealer(disk, v.dir)
	v.artifacts, v.Unreadable = artifact.NewReader(v.data, sealer), errors.Join(v.Unreadable, err)
	return v, nil
}

// Dir returns the voter's data directory.
func (v *Stopped) Dir() string { return string(v.dir) }

// Close lets the voter start again.
func (v *Stopped) Close() error {
	if v.data == nil {
		return nil
	}
	return v.data.Close()
}

// Begin is like Client.BeginStale. The Draft can be written until Close.
func (v *Stopped) Begin(allProofs bool) (*Draft, error) {
	state, err := v.replay()
	if err != nil {
		return nil, v.explain(err)
	}
	d, err := state.Draft(v.Name, allProofs)
	if err != nil {
		return nil, err
	}
	d.fetch = func(ctx context.Context, item *Item) ([]byte, error) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		return v.File(item.Digest)
	}
	return d, nil
}

// Beyond counts what the voter has and a backup lacks. It counts nothing unless the voter's log ends after the backup,
// because the backup otherwise lacks only what has expired. Call it before the report's state is changed.
func (v *Stopped) Beyond(r *Report) (Loss, error) {
	state, err := v.replay()
	if err != nil {
		return Loss{}, v.explain(err)
	}
	if !state.end.After(r.file.Position) {
		return Loss{}, nil
	}
	return lossOf(r.State, state.State, false), nil
}

func (v *Stopped) replay() (_ *VoterState, err error) {
	db, err := store.OpenReadOnly(v.dir.Raft(), nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	log, err := raftlog.OpenReadOnly(db)
	if err != nil {
		return nil, err
	}
	return Replay(v.Cluster, v.Roots, log)
}

// File returns a proof, a circuit's file or a witness. It returns no bytes if the voter has no intact copy.
func (v *Stopped) File(digest fsm.Digest) ([]byte, error) {
	if v.artifacts == nil {
		return nil, nil
	}
	b, err := v.artifacts.Get(artifact.Digest(digest))
	if IsAbsent(err) {
		return nil, nil
	}
	return b, err
}

// IsAbsent reports whether an error of an artifact store means that it has no usable copy of a file.
func IsAbsent(err error) bool {
	return errors.Is(err, artifact.ErrNotFound) || errors.Is(err, artifact.ErrCorrupt) || errors.Is(err, artifact.ErrStoreKey)
}

// explain gives an error of a store its code and its remedy.
func (v *Stopped) explain(err error) error {
	code, remedy := fault.CodeStore, useAnotherVoter
	switch {
	case errors.Is(err, store.ErrInUse):
		code, remedy = fault.CodeField, "stop the voter first"
	case errors.Is(err, fs.ErrNotExist):
		code = fault.CodeLogLost
	case !store.IsCorruption(err):
		return err
	}
	refusal := fault.New(code, "cannot read voter %s: %w", v.Name, err)
	refusal.Remedy = remedy
	return refusal
}
