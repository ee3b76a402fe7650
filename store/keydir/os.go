package keydir

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"rpp-node/store/tempfile"
)

// OS is the folder at that path. It is made, with its parents, by the first write; until
// then it reads as empty. No operation follows a link that leads out of the folder.
func OS(path string) FS { return osFolder(path) }

type osFolder string

func (d osFolder) Open(name string) (io.ReadCloser, int64, error) {
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return nil, 0, err
	}
	defer root.Close()
	info, err := root.Lstat(name)
	if err != nil {
		return nil, 0, err
	}
	if !info.Mode().IsRegular() { // opening a pipe would wait for its writer
		return nil, 0, fmt.Errorf("%s: not a regular file; remove it", filepath.Join(string(d), name))
	}
	f, err := root.Open(name)
	if err != nil {
		return nil, 0, err
	}
	if info, err = f.Stat(); err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}

func (d osFolder) WriteAtomic(name string, parts ...[]byte) error {
	if name != filepath.Base(name) {
		return fmt.Errorf("%s: not a name in the folder %s", name, string(d))
	}
	if err := os.MkdirAll(string(d), 0o755); err != nil {
		return err
	}
	return tempfile.Replace(filepath.Join(string(d), name), 0o644, func(f *os.File) error {
		for _, part := range parts {
			if _, err := f.Write(part); err != nil {
				return err
			}
		}
		return nil
	})
}

func (d osFolder) Names(limit int) ([]string, error) {
	f, err := os.Open(string(d))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	names, err := f.Readdirnames(limit + 1)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if len(names) > limit {
		return nil, fmt.Errorf("%w: more than %d in %s; check that this is a key directory", ErrTooMany, limit, string(d))
	}
	slices.Sort(names)
	return names, nil
}

// Rename and Remove are not synced: undone by a power cut, the same file is found, and
// dealt with, again.

func (d osFolder) Rename(oldName, newName string) error {
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return err
	}
	defer root.Close()
	return root.Rename(oldName, newName)
}

func (d osFolder) Remove(name string) error {
	root, err := os.OpenRoot(string(d))
	if err != nil {
		return err
	}
	defer root.Close()
	return root.Remove(name)
}
