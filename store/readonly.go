package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"syscall"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// ErrInUse means that another process has opened the store for writing.
var ErrInUse = errors.New("another process has opened it")

// OpenReadOnly opens an existing store without changing any of its files, so it also works on a full or read-only
// disk. The writes of a crashed process are replayed in memory. Every write fails, and no other process can open the
// store for writing until it is closed.
func OpenReadOnly(dir string, log *slog.Logger) (*DB, error) {
	o, err := Options{FS: readOnlyFS{vfs.Default}, Dir: dir, Log: log}.withDefaults()
	if err != nil {
		return nil, err
	}
	f := newFaults(o)
	g := &gate{FS: o.FS, faults: f, ballast: newBallast(o.FS, o.Dir, 0)}
	db := &DB{fs: o.FS, dir: o.Dir, gate: g, faults: f, closing: make(chan struct{})}
	if err := db.openReadOnly(o); err != nil {
		return nil, fmt.Errorf("store %s: %w", o.Dir, typed(err))
	}
	return db, nil
}

func (db *DB) openReadOnly(o Options) (err error) {
	if exists, err := readFormat(o.FS, o.Dir); err != nil {
		return err
	} else if !exists {
		return fs.ErrNotExist
	}
	if db.lock, err = pebble.LockDirectory(o.Dir, o.FS); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, db.lock.Close())
		}
	}()
	if err := checkWAL(o.FS, o.Dir); err != nil {
		return err
	}
	if _, err := checkedManifestLog(o.FS, o.Dir); err != nil {
		return err
	}
	options := pebbleOptions(o, db.gate, db.lock, true)
	options.ReadOnly = true
	db.pdb, err = openPebble(o.Dir, options)
	if err != nil && refused(err) {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	return err
}

// readOnlyFS is the operating system's file system without the calls that change it.
type readOnlyFS struct{ vfs.FS }

func (readOnlyFS) Link(string, string) error          { return syscall.EROFS }
func (readOnlyFS) Rename(string, string) error        { return syscall.EROFS }
func (readOnlyFS) Remove(string) error                { return syscall.EROFS }
func (readOnlyFS) RemoveAll(string) error             { return syscall.EROFS }
func (readOnlyFS) MkdirAll(string, os.FileMode) error { return syscall.EROFS }

func (readOnlyFS) Create(string, vfs.DiskWriteCategory) (vfs.File, error) { return nil, syscall.EROFS }

func (readOnlyFS) OpenReadWrite(string, vfs.DiskWriteCategory, ...vfs.OpenOption) (vfs.File, error) {
	return nil, syscall.EROFS
}

func (readOnlyFS) ReuseForWrite(string, string, vfs.DiskWriteCategory) (vfs.File, error) {
	return nil, syscall.EROFS
}

// Lock takes a shared lock. Pebble's own lock would create or truncate the file.
func (readOnlyFS) Lock(name string) (io.Closer, error) {
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) { // A copy of the folder may lack the empty file.
		return io.NopCloser(nil), nil
	} else if err != nil {
		return nil, err
	}
	err = syscall.FcntlFlock(f.Fd(), syscall.F_SETLK, &syscall.Flock_t{Type: syscall.F_RDLCK})
	if errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EACCES) {
		err = ErrInUse
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
