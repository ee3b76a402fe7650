package signer

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Leaves is the count of one key's leaves, held by this process until Close.
type Leaves struct {
	disk disk
	path string    // of the file
	lock io.Closer // on a file beside it

	mu     sync.Mutex
	now    record // what the file holds; guarded by mu
	failed error  // of the first write that failed; guarded by mu
}

// disk is the file system, which tests replace by one that crashes.
type disk struct {
	vfs.FS
	birthOf func(vfs.File) (birth, error)
}

var local = disk{vfs.Default, birthOf}

// Open takes the count of key from the folder dir.
func Open(dir string, key [32]byte) (*Leaves, error) { return open(local, dir, key) }

// Begin makes the count of a key that has spent no leaf from first on, in a folder that is
// there. A count that can't be trusted is replaced, but never by a lower one.
func Begin(dir string, key [32]byte, first uint32) (*Leaves, error) {
	return begin(local, dir, key, first)
}

// Resume takes the count of key, or makes it, so that no leaf below next can be spent: somebody
// whom no restored disk can mislead knows that those may have signed. A count that can't be
// trusted is replaced, by one that is as high at least.
func Resume(dir string, key [32]byte, next uint32) (*Leaves, error) {
	return resume(local, dir, key, next)
}

func resume(d disk, dir string, key [32]byte, next uint32) (*Leaves, error) {
	l, err := hold(d, dir, key)
	if err != nil {
		return nil, err
	}
	old, err := l.read(key)
	first := max(old.next, uint64(next))
	switch {
	case err == nil:
		if l.now = old; old.next < first {
			err = l.write(first)
		}
	case errors.Is(err, ErrMissing), errors.Is(err, ErrMoved), errors.Is(err, ErrDamaged):
		l.now = record{key: key}
		if err = l.write(first); err == nil {
			err = l.syncFolder(d.PathDir(dir))
		}
	}
	if err != nil {
		return nil, errors.Join(l.error(err), l.Close())
	}
	return l, nil
}

func open(d disk, dir string, key [32]byte) (*Leaves, error) {
	l, err := hold(d, dir, key)
	if err != nil {
		return nil, err
	}
	if l.now, err = l.read(key); err != nil {
		return nil, errors.Join(l.error(err), l.Close())
	}
	return l, nil
}

func begin(d disk, dir string, key [32]byte, first uint32) (*Leaves, error) {
	l, err := hold(d, dir, key)
	if err != nil {
		return nil, err
	}
	old, err := l.read(key)
	switch {
	case err == nil:
		err = ErrExists
	case errors.Is(err, ErrMoved) && old.next > uint64(first):
		err = fmt.Errorf("%w: the existing counter already records leaves up to %d", ErrSpent, old.next-1)
	case errors.Is(err, ErrMissing), errors.Is(err, ErrMoved), errors.Is(err, ErrDamaged):
		l.now.key = key
		if err = l.write(uint64(first)); err == nil {
			err = l.syncFolder(d.PathDir(dir)) // the folder may be as new as the file
		}
	}
	if err != nil {
		return nil, errors.Join(l.error(err), l.Close())
	}
	return l, nil
}

// hold locks the count of key.
func hold(d disk, dir string, key [32]byte) (*Leaves, error) {
	l := &Leaves{disk: d, path: d.PathJoin(dir, hex.EncodeToString(key[:])+".leaves")}
	var err error
	if l.lock, err = d.Lock(l.path + ".lock"); err != nil {
		if p := (*os.PathError)(nil); !errors.As(err, &p) { // the file is there, but not the lock
			err = fmt.Errorf("%w (%w)", ErrLocked, err)
		}
		return nil, l.error(err)
	}
	return l, nil
}

func (l *Leaves) error(err error) error { return fmt.Errorf("signer: %s: %w", l.path, err) }

// Close lets other processes have the count.
func (l *Leaves) Close() error { return l.lock.Close() }

// Next is the first leaf that can be spent.
func (l *Leaves) Next() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now.next
}

// Spend marks leaf as spent, and all below it. When it returns nil, that survives a power
// cut, and the leaf may sign one message.
func (l *Leaves) Spend(leaf uint32) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed != nil {
		return l.error(fmt.Errorf("%w: %w", ErrFailed, l.failed))
	}
	if uint64(leaf) < l.now.next {
		return l.error(fmt.Errorf("%w: leaf %d; the next unused leaf is %d", ErrSpent, leaf, l.now.next))
	}
	if err := l.write(uint64(leaf) + 1); err != nil {
		l.failed = err
		return l.error(err)
	}
	return nil
}

// read reads the file. With ErrMoved it returns what the file says.
func (l *Leaves) read(key [32]byte) (record, error) {
	f, err := l.disk.Open(l.path)
	if errors.Is(err, fs.ErrNotExist) {
		return record{}, ErrMissing
	}
	if err != nil {
		return record{}, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, recordSize+1))
	if err != nil {
		return record{}, err
	}
	r, err := decode(b)
	if err != nil {
		return record{}, err
	}
	if r.key != key {
		return record{}, fmt.Errorf("%w: the counter belongs to another key", ErrDamaged)
	}
	is, err := l.disk.birthOf(f)
	if err == nil && is != r.birth {
		err = ErrMoved
	}
	return r, err
}

// write replaces the file by a new one that says next. Then it voids the old one, to which
// there may be links.
func (l *Leaves) write(next uint64) error {
	r, temp := record{key: l.now.key, next: next}, l.path+".tmp"
	f, err := l.create(temp, &r.birth)
	if err != nil {
		return err
	}
	_, err = f.Write(r.encode())
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	var old vfs.File
	if l.now.birth != (birth{}) {
		if was, err := l.read(l.now.key); err != nil || was != l.now {
			return errors.Join(ErrMoved, err) // under our eyes
		}
		if old, err = l.disk.OpenReadWrite(l.path, vfs.WriteCategoryUnspecified); err != nil {
			return err
		}
		defer old.Close()
	}
	if err := l.disk.Rename(temp, l.path); err != nil {
		return err
	}
	if err := l.syncFolder(l.disk.PathDir(l.path)); err != nil {
		return err
	}
	l.now = r
	if old != nil {
		_, err = old.WriteAt(make([]byte, recordSize), 0)
	}
	return err
}

// create makes an empty file that was not made at the same moment as the last: the clocks
// of file systems go by ticks of some milliseconds.
func (l *Leaves) create(name string, b *birth) (vfs.File, error) {
	for range 100 {
		f, err := l.disk.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return nil, err
		}
		if *b, err = l.disk.birthOf(f); err != nil {
			return nil, errors.Join(err, f.Close())
		}
		if b.nanoseconds != l.now.birth.nanoseconds {
			return f, nil
		}
		if err := f.Close(); err != nil {
			return nil, err
		}
		time.Sleep(time.Millisecond)
	}
	return nil, fmt.Errorf("%w: the clock of the file system does not advance", ErrBirth)
}

func (l *Leaves) syncFolder(dir string) error {
	f, err := l.disk.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
