package tempfile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Replace puts a new file at path, which write fills. perm is reduced by the umask. When Replace returns nil, the file
// survives a power cut. Otherwise path has the old file or the new one, whole. A symbolic link at path is replaced.
func Replace(path string, perm fs.FileMode, write func(*os.File) error) error {
	// The temporary file lies beside its target, so a key never visits a shared directory.
	dir, _ := filepath.Split(path) // Dir would remove a .. that follows a link.
	dir = cmp.Or(dir, "./")
	f, name, err := create(dir, perm)
	if err != nil {
		return err
	}
	defer f.Close() // Sync has reported the errors of the writes. The lock must last until the name is gone.
	if err = write(f); err == nil {
		err = f.Sync()
	}
	if err == nil && name == "" {
		name = newName(dir, filePrefix) // A link cannot replace a file.
		err = link(f, name)
	}
	if err == nil {
		err = os.Rename(name, path)
	}
	if err != nil {
		_ = os.Remove(name) // If the name exists and stays, the next writer removes it.
		return err
	}
	return syncDir(dir)
}

// Unnamed returns a private file in dir that ceases to exist when it is closed.
func Unnamed(dir string) (*os.File, error) {
	f, name, err := create(dir+"/", 0o600)
	if err == nil && name != "" {
		if err := os.Remove(name); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return f, err
}

// Dir makes a private directory in $TMPDIR, and returns a function that deletes it. purpose is one word in lower case,
// which becomes part of the name.
func Dir(purpose string) (path string, remove func(), err error) {
	parent := filepath.Clean(os.TempDir()) + "/"
	removeAbandoned(parent)
	f, err := createLocked(parent, "rpp-"+purpose, func(name string) (*os.File, error) {
		if err := os.Mkdir(name, 0o700); err != nil {
			return nil, err
		}
		f, err := os.Open(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, errTaken
		}
		return f, err
	})
	if err != nil {
		return "", nil, err
	}
	return f.Name(), func() {
		_ = os.RemoveAll(f.Name()) // The next process removes what stays.
		_ = f.Close()
	}, nil
}

// create returns a locked file in dir, which ends with a slash. The name is empty if the file has none.
func create(dir string, perm fs.FileMode) (f *os.File, name string, err error) {
	removeAbandoned(dir)
	if f, err = openUnnamed(dir, perm); err == nil {
		lock(f)
		return f, "", nil
	}
	f, err = createLocked(dir, filePrefix, func(name string) (*os.File, error) {
		return os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_EXCL, perm)
	})
	if err != nil {
		return nil, "", err
	}
	return f, f.Name(), nil
}

// syncDir makes a rename durable, unless the directory may not be read or its file system cannot do that.
func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err == nil {
		err = errors.Join(f.Sync(), f.Close())
	}
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}
