package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Files beside Pebble's are for values that are too large for it: it writes each to its
// log, to a table, and again with every merge of tables. They stop with the store at a
// fault, and a full disk costs the ballast first, as with Pebble's own. What is in them is
// for their owner to check.
const filesName = "files"

func (db *DB) filesDir() string { return db.fs.PathJoin(db.dir, filesName) }

func (db *DB) filePath(name string) string { return db.fs.PathJoin(db.filesDir(), name) }

// MakeFiles makes the folder of the files, if it is not there, and lists them. The other
// calls need the folder.
func (db *DB) MakeFiles() (names []string, err error) {
	err = db.guard(func() error {
		if err := makeDir(db.gate, db.filesDir()); err != nil {
			return err
		}
		names, err = db.fs.List(db.filesDir())
		return err
	})
	return names, err
}

// WriteFile makes a file and returns when the disk has synced it and its name. If it fails,
// the file may be there, whole or not.
func (db *DB) WriteFile(name string, b []byte) error {
	return db.guard(func() error {
		f, err := db.gate.OpenReadWrite(db.filePath(name), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		_, err = f.WriteAt(b, 0) // Write may change b, by Pebble's rules, and others read it
		return db.finish(f, err)
	})
}

// finish syncs and closes a file that was written without an error, and syncs its name.
func (db *DB) finish(f vfs.File, err error) error {
	if err == nil {
		err = f.SyncData()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return syncDir(db.gate, db.filesDir())
}

// A File is being written: in any order, from several goroutines. It must end with Finish
// or Close.
type File struct {
	db *DB
	f  vfs.File
}

// CreateFile begins a file.
func (db *DB) CreateFile(name string) (*File, error) {
	out := &File{db: db}
	err := db.guard(func() (err error) {
		out.f, err = db.gate.OpenReadWrite(db.filePath(name), vfs.WriteCategoryUnspecified)
		return err
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// WriteAt writes at an offset.
func (f *File) WriteAt(p []byte, off int64) error {
	return f.db.guard(func() error {
		_, err := f.f.WriteAt(p, off)
		return err
	})
}

// Finish returns when the disk has synced the file and its name, as WriteFile does.
func (f *File) Finish() error {
	return f.db.guard(func() error { return f.db.finish(f.f, nil) })
}

// Close ends a file that nobody will read.
func (f *File) Close() error { return typed(f.f.Close()) }

// ReadFile fills p with what a file has at an offset. ErrNotFound if there is no such file;
// ErrCorrupt if it ends before, or if the disk cannot read it any more.
func (db *DB) ReadFile(name string, p []byte, off int64) error {
	if err := db.enter(); err != nil {
		return err
	}
	defer db.inflight.Done()
	f, err := db.fs.Open(db.filePath(name))
	if errors.Is(err, fs.ErrNotExist) {
		return ErrNotFound
	}
	if err != nil {
		return typed(err)
	}
	defer f.Close()
	n, err := f.ReadAt(p, off)
	switch {
	case n == len(p):
		return nil
	case err == nil, errors.Is(err, io.EOF), errors.Is(err, syscall.EIO):
		return fmt.Errorf("%w: %s: read %d of %d bytes at offset %d: %v", ErrCorrupt, name, n, len(p), off, err)
	}
	return typed(err)
}

// RemoveFile deletes a file. After a crash it may be back.
func (db *DB) RemoveFile(name string) error {
	return db.guard(func() error {
		if err := db.gate.Remove(db.filePath(name)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	})
}
