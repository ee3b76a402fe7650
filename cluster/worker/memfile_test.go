package worker

import (
	"bytes"
	"errors"
	"io"
	"os"
	"syscall"
	"testing"
)

// mappedContents reads a memory file as a device does.
func mappedContents(t testing.TB, file *os.File, padding int64) []byte {
	t.Helper()
	info, err := file.Stat()
	if err != nil {
		t.Fatal(err)
	}
	// Unlike Fd, Control is synchronised with the worker, which closes the file later.
	raw, err := file.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	var mapped []byte
	controlErr := raw.Control(func(fd uintptr) {
		mapped, err = syscall.Mmap(int(fd), 0, int(info.Size()-padding), syscall.PROT_READ, syscall.MAP_SHARED)
	})
	if err := errors.Join(controlErr, err); err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(mapped)
	return bytes.Clone(mapped)
}

func TestMemoryFile(t *testing.T) {
	page := os.Getpagesize()
	for _, size := range []int{2, page - 1, page, 3*page + 1} {
		want := bytes.Repeat([]byte("witness"), size)[:size]
		f, err := newMemoryFile(int64(size))
		if err != nil {
			t.Fatal(err)
		}
		_, first := f.Write(want[:1])
		_, second := f.Write(want[1:])
		if err := errors.Join(first, second, f.seal()); err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(io.NewSectionReader(f, 0, 1<<20)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d bytes: a helper gets %d bytes (%v)", size, len(got), err)
		}
		if got := mappedContents(t, f.File, f.padding); !bytes.Equal(got, want) {
			t.Errorf("%d bytes: a device gets %d bytes", size, len(got))
		}
		if err := f.Truncate(1); err == nil {
			t.Errorf("%d bytes: a device can shorten the sealed file", size)
		}
		if _, err := f.Write([]byte{1}); err == nil {
			t.Errorf("%d bytes: the sealed file grows", size)
		}
		if info, err := f.Stat(); err != nil || info.Sys().(*syscall.Stat_t).Nlink != 0 {
			t.Errorf("%d bytes: the file has a name (%v)", size, err)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
		if _, err := f.ReadAt(make([]byte, 1), 0); !errors.Is(err, os.ErrClosed) {
			t.Errorf("%d bytes: reading after Close gives %v", size, err)
		}
	}
}
