package store

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// openFreeBytes is the free space below which Open releases the ballast. It suffices for the first flush.
const openFreeBytes = 4 * defaultMemTableBytes

// Space is what the disk below a DB has. Both are zero if the file system cannot say.
type Space struct {
	FreeBytes, TotalBytes uint64
	// KeptBytes are kept free: with less than that, Admit refuses everything.
	KeptBytes uint64
}

// Space asks the file system.
func (db *DB) Space() (Space, error) {
	u, err := db.fs.GetDiskUsage(db.dir)
	if errors.Is(err, vfs.ErrUnsupported) {
		return Space{}, nil
	}
	if err != nil {
		return Space{}, typed(err)
	}
	keep := max(db.headroom.MinFreeBytes, uint64(db.headroom.MinFreeFraction*float64(u.TotalBytes)))
	return Space{FreeBytes: u.AvailBytes, TotalBytes: u.TotalBytes, KeptBytes: keep}, nil
}

// Admit returns ErrDiskFull if writing this many more bytes would use the disk's
// headroom. Nothing is reserved. Raft's own writes are not checked here, because the
// headroom and the ballast exist for them.
func (db *DB) Admit(bytes int64) error { return db.admit(bytes, 1) }

// AdmitOwed is Admit for data that was promised before space ran short, and must be written to
// keep the promise. Such data may use half of the headroom.
func (db *DB) AdmitOwed(bytes int64) error { return db.admit(bytes, 2) }

// admit checks that a write leaves the headroom, divided by divisor, free.
func (db *DB) admit(bytes int64, divisor uint64) error {
	s, err := db.Space()
	if err != nil || s.TotalBytes == 0 {
		return err
	}
	keep := s.KeptBytes / divisor
	if want := uint64(max(bytes, 0)); s.FreeBytes < keep || s.FreeBytes-keep < want {
		return fmt.Errorf("%w: %d bytes are free, %d bytes must stay free, and %d bytes are requested", ErrDiskFull, s.FreeBytes, keep, want)
	}
	return nil
}

// prepareBallast makes an existing ballast available to the writes of Open. On a nearly full disk, it releases the
// ballast at once, because a sync that fails for lack of space cannot be repeated.
func (db *DB) prepareBallast(log *slog.Logger) {
	db.gate.ballast.adopt()
	if s, err := db.Space(); err == nil && s.TotalBytes > 0 && s.FreeBytes < openFreeBytes && db.gate.ballast.release() {
		log.Warn("store: deleted the ballast file because the disk is full", "dir", db.dir, "free_bytes", s.FreeBytes)
	}
}

// Missing reports whether the folder of this DB has been deleted or moved, or its volume has been unmounted.
// Writes to files that are still open succeed nevertheless.
func (db *DB) Missing() bool {
	_, err := db.fs.Stat(db.fs.PathJoin(db.dir, formatName))
	return errors.Is(err, fs.ErrNotExist)
}

// ReleaseBallast deletes the ballast, if there is one. A full disk does the same.
func (db *DB) ReleaseBallast() { db.gate.ballast.release() }

// RestoreBallast makes the ballast again; ErrDiskFull if that would take the headroom.
func (db *DB) RestoreBallast() error {
	if err := db.enter(); err != nil {
		return err
	}
	defer db.inflight.Done()
	return typed(db.gate.ballast.restore(db.Admit))
}

// BallastHeld says whether the ballast is there.
func (db *DB) BallastHeld() bool { return db.gate.ballast.isHeld() }
