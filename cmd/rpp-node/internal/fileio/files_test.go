package fileio

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"rpp-node/prover/platform/testenv"
)

// Outputs go into what lies at their path: only a file is replaced.
func TestWriteFile(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	write := func(name, text string) {
		t.Helper()
		if err := Write(at(name), []byte(text)); err != nil {
			t.Error(err)
		}
	}
	read := func(name, want string) {
		t.Helper()
		if b, err := os.ReadFile(at(name)); err != nil || string(b) != want {
			t.Errorf("%s holds %q, %v, want %q", name, b, err, want)
		}
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	must(os.WriteFile(at("file"), []byte("old, and longer"), 0o600))
	open, err := os.Open(at("file"))
	must(err)
	defer open.Close()
	write("file", "new")
	read("file", "new")
	if b, err := io.ReadAll(open); err != nil || string(b) != "old, and longer" {
		t.Errorf("who has the old file open reads %q, %v", b, err)
	}
	if info, err := os.Stat(at("file")); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("permissions are %v, %v", info.Mode(), err)
	}

	must(os.Mkdir(at("far"), 0o700))
	must(os.Symlink("far/away", at("link")))
	must(os.Symlink("link", at("link to it")))
	for _, text := range []string{"made", "replaced"} {
		write("link to it", text)
		read("far/away", text)
	}
	for _, link := range []string{"link", "link to it"} {
		if info, err := os.Lstat(at(link)); err != nil || info.Mode()&os.ModeSymlink == 0 {
			t.Errorf("%s is %v, %v", link, info.Mode(), err)
		}
	}

	must(syscall.Mkfifo(at("pipe"), 0o600))
	got := make(chan string)
	go func() {
		b, _ := os.ReadFile(at("pipe"))
		got <- string(b)
	}()
	write("pipe", "through")
	if text := <-got; text != "through" {
		t.Errorf("the reader of the pipe got %q", text)
	}

	t.Run("device", func(t *testing.T) {
		if err := syscall.Mknod(at("null"), syscall.S_IFCHR|0o666, 1<<8|3); err != nil {
			testenv.SkipMissing(t, "cannot create a device file: %v", err)
		}
		write("null", "gone")
		if info, err := os.Stat(at("null")); err != nil || info.Mode()&os.ModeCharDevice == 0 {
			t.Errorf("the device is %v, %v", info.Mode(), err)
		}
	})

	must(os.Symlink("loop", at("loop")))
	for name, want := range map[string]error{"far": nil, "loop": syscall.ELOOP, "none/file": os.ErrNotExist} {
		err := Write(at(name), nil)
		if early := CheckOutput(at(name)); err == nil || early == nil || want != nil && !(errors.Is(err, want) && errors.Is(early, want)) {
			t.Errorf("%s: %v, and before: %v; want %v", name, err, early, want)
		}
	}
	left, err := filepath.Glob(at(".*"))
	if err != nil || len(left) > 0 {
		t.Errorf("left behind: %q, %v", left, err)
	}
}
