package fileio

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/store/tempfile"
)

// Input is an open file whose first bytes are known before the rest is read.
type Input struct {
	io.Reader // from the first byte; it can seek if the file is regular
	name      string
	Head      []byte      // the first HeadBytes, or all of a shorter file
	size      int64       // -1 for a pipe or a device
	at        io.ReaderAt // nil if size is -1
	Close     func()
}

// HeadBytes is how much of a file is read to check its header.
const HeadBytes = 4096

// Open opens a file, or standard input if name is -. A file that is missing, unreadable or a
// directory is a usage error; an I/O failure is not.
func Open(name string) (*Input, error) {
	f, in := os.Stdin, &Input{name: "standard input", size: -1, Close: func() {}}
	if name != "-" {
		var err error
		if f, err = os.Open(name); err != nil {
			return nil, exit.UsageError(err)
		}
		in.name, in.Close = name, func() { _ = f.Close() } // The file was only read.
	}
	var err error
	if in.Head, err = io.ReadAll(io.LimitReader(f, HeadBytes)); err != nil {
		in.Close()
		if errors.Is(err, syscall.EISDIR) {
			err = exit.UsageError(fmt.Errorf("%s: is a directory, not a file", in.name))
		}
		return nil, err
	}
	if len(in.Head) < HeadBytes {
		whole := bytes.NewReader(in.Head)
		in.Reader, in.at, in.size = whole, whole, whole.Size()
		return in, nil
	}
	in.Reader = io.MultiReader(bytes.NewReader(in.Head), f)
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Size() >= HeadBytes { // Files of /proc have size 0.
		if start, err := f.Seek(-HeadBytes, io.SeekCurrent); err == nil {
			in.Reader, in.size = f, info.Size()-start
			in.at = io.NewSectionReader(f, start, in.size)
		}
	}
	return in, nil
}

// ReadAll reads the whole file. It refuses a regular file of more than limit bytes without reading it.
func (in *Input) ReadAll(limit int64) ([]byte, error) {
	s := &stream{source: in}
	var err error
	if in.size <= limit {
		// One more byte finds the end of a regular file, unless the file has grown.
		if err = s.fill(in.size + 1); err == nil {
			err = s.fillGradually(limit + 1)
		}
	}
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", in.name, err)
	case max(in.size, int64(len(s.kept))) > limit:
		return nil, exit.UsageError(fmt.Errorf("%s: larger than the limit of %d bytes", in.name, limit))
	}
	return s.kept, nil
}

// Read reads a file of at most limit bytes, - being standard input.
func Read(name string, limit int64) ([]byte, error) {
	return ReadChecked(name, limit, func([]byte) error { return nil })
}

// ReadChecked is Read for a format with a large limit. If the file is longer than HeadBytes,
// check sees its first bytes before the rest is read. Shorter files are left to their decoders.
func ReadChecked(name string, limit int64, check func(head []byte) error) ([]byte, error) {
	in, err := Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if len(in.Head) == HeadBytes && in.size <= limit {
		if err := check(in.Head); err != nil {
			return nil, fmt.Errorf("%s: %w", in.name, err)
		}
	}
	return in.ReadAll(limit)
}

// ReadJSON is Read for a JSON format with a large limit. It refuses a file whose first bytes
// are not JSON or name another format, with an error that wraps invalid. format may be empty.
func ReadJSON(name string, limit int64, format string, invalid error) ([]byte, error) {
	return ReadChecked(name, limit, func(head []byte) error {
		named, err := plaintext.FormatInHead(head)
		if err != nil {
			return fmt.Errorf("%w: %w", invalid, err)
		}
		if format != "" && named != "" && !strings.EqualFold(strings.TrimSpace(named), format) {
			return fmt.Errorf("%w: format: found %s, expected %q", invalid, plaintext.Quote(named), format)
		}
		return nil
	})
}

// ReadText is like Read, for text files that users write. It accepts the encodings that common
// editors use.
func ReadText(name string, limit int64) ([]byte, error) {
	b, err := Read(name, limit)
	if err != nil {
		return nil, err
	}
	if b, err = plaintext.UTF8(b); err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s: %w", name, err))
	}
	return b, nil
}

// Write writes a file, or standard output if name is -. It replaces a regular file atomically, even
// behind a symbolic link, and writes directly to a device or a pipe.
func Write(name string, b []byte) error {
	return WriteStream(name, writing(b))
}

// WriteStream is like Write, for data that may not fit in memory. It may call write more than once.
func WriteStream(name string, write func(io.Writer) error) error {
	return output{write: write}.to(name)
}

// WritePrivate is like Write, for secrets and tenants' data. Only the owner can read the file, whatever mode it had.
func WritePrivate(name string, b []byte) error { return WritePrivateStream(name, writing(b)) }

// WritePrivateStream is WritePrivate for data that may not fit in memory.
func WritePrivateStream(name string, write func(io.Writer) error) error {
	return output{write: write, private: true}.to(name)
}

func writing(b []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	}
}

const privateMode, publicMode = 0o600, 0o644

// output is the contents of a file that is about to be written.
type output struct {
	write   func(io.Writer) error
	private bool
}

func (o output) to(name string) error {
	if err := o.put(name); err != nil {
		return fmt.Errorf("writing %s: %w", name, err)
	}
	return nil
}

func (o output) put(name string) error {
	if fd, ok := overwrite.Descriptor(name); ok {
		own, err := syscall.Dup(fd) // whoever has the other goes on with it
		if err != nil {
			return err
		}
		f := os.NewFile(uintptr(own), name)
		_ = o.restrict(f) // The file may belong to another user, who has opened it for this output.
		return errors.Join(o.write(f), f.Close())
	}
	old, err := os.Stat(name)
	if err == nil && old.IsDir() {
		return exit.UsageError(errors.New("is a directory, not a file"))
	}
	if err == nil && !old.Mode().IsRegular() {
		return o.writeInPlace(name, false)
	}
	if name, err = overwrite.BehindLinks(name); err != nil {
		return err
	}
	err = o.replace(name, old)
	if old != nil && (errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EBUSY)) {
		// The file may be written though its directory may not, or is a mount of its own, as
		// containers have them: it cannot be replaced.
		return o.writeInPlace(name, true)
	}
	return err
}

// replace puts a new file in place of old, which is nil if there is none.
func (o output) replace(name string, old fs.FileInfo) error {
	if o.private {
		return tempfile.Replace(name, privateMode, func(f *os.File) error { return o.write(f) })
	}
	return tempfile.Replace(name, publicMode, func(f *os.File) error {
		if old != nil {
			_ = f.Chmod(old.Mode().Perm()) // It fails only on a file system without modes.
		}
		return o.write(f)
	})
}

// writeInPlace writes into what lies at a path.
func (o output) writeInPlace(name string, truncate bool) error {
	f, err := os.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if err = o.restrict(f); err == nil && truncate {
		err = f.Truncate(0)
	}
	if err == nil {
		err = o.write(f)
	}
	return errors.Join(err, f.Close())
}

// restrict takes the permissions of other users from a regular file that gets private contents.
func (o output) restrict(f *os.File) error {
	info, err := f.Stat()
	if err != nil || !o.private || !info.Mode().IsRegular() || info.Mode().Perm() == privateMode {
		return err
	}
	return f.Chmod(privateMode)
}

// CheckOutput checks that a file can be written, so that a command can fail before it does minutes
// of work.
func CheckOutput(name string) error {
	if _, ok := overwrite.Descriptor(name); ok {
		return nil
	}
	info, err := os.Stat(name)
	if err == nil && info.IsDir() {
		return exit.UsageError(fmt.Errorf("%s: is a directory, not a file", name))
	}
	if name, err = overwrite.BehindLinks(name); err == nil {
		_, err = os.Stat(filepath.Dir(name))
	}
	if err != nil {
		return exit.UsageError(err)
	}
	return nil
}
