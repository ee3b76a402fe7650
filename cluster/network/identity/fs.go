package identity

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"rpp-node/store/tempfile"
)

// FS is what an identity directory needs of a disk. An error about a file that is not
// there wraps fs.ErrNotExist.
type FS interface {
	// Read returns a regular file and its permissions, or fails if it has more bytes
	// than limit.
	Read(path string, limit int) ([]byte, fs.FileMode, error)

	// WriteAtomic replaces a file, whose folder it makes (0700) if need be. When it
	// returns nil, that survives a power cut. When it fails, the file is the old or the
	// new one, whole.
	WriteAtomic(path string, data []byte, perm fs.FileMode) error
}

// OS is the disk of this machine.
var OS FS = osFS{}

type osFS struct{}

func (osFS) Read(path string, limit int) ([]byte, fs.FileMode, error) {
	info, err := statWithinDir(path)
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would wait for its writer
		return nil, 0, fmt.Errorf("%s: not a regular file", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	if info, err = f.Stat(); err != nil {
		return nil, 0, err
	}
	data, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, 0, err
	}
	if len(data) > limit {
		return nil, 0, fmt.Errorf("%s: more than %d bytes", path, limit)
	}
	return data, info.Mode().Perm(), nil
}

// statWithinDir follows a symbolic link only if it stays within its directory, as the links of a mounted secret do.
func statWithinDir(path string) (fs.FileInfo, error) {
	info, err := os.Lstat(path)
	if err != nil || info.Mode()&fs.ModeSymlink == 0 {
		return info, err
	}
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	if target, err := dir.Stat(filepath.Base(path)); err == nil {
		return target, nil
	}
	return info, nil
}

func (osFS) WriteAtomic(path string, data []byte, perm fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return tempfile.Replace(path, perm, func(f *os.File) error {
		if err := errors.Join(f.Chmod(perm), keepOwner(f, path)); err != nil {
			return err
		}
		_, err := f.Write(data)
		return err
	})
}

// keepOwner gives a file that root writes to the owner of the file that it replaces, who could not read it otherwise.
func keepOwner(f *os.File, replaced string) error {
	if old, err := os.Lstat(replaced); err == nil && os.Geteuid() == 0 {
		if s, ok := old.Sys().(*syscall.Stat_t); ok && s.Uid != 0 {
			return f.Chown(int(s.Uid), int(s.Gid))
		}
	}
	return nil
}
