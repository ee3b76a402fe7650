package tempfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantNames(t *testing.T, dir string, want ...string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	var got []string
	for _, e := range entries {
		got = append(got, e.Name())
	}
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("the directory has %q, want %q", got, want)
	}
}

func writing(text string) func(*os.File) error {
	return func(f *os.File) error {
		_, err := io.WriteString(f, text)
		return err
	}
}

// createNamed begins a write as on a file system that has no files without a name.
func createNamed(t *testing.T, dir string) *os.File {
	f, err := createLocked(dir+"/", filePrefix, os.Create)
	must(t, err)
	return f
}

func TestAFailedWriteKeepsTheOldFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	must(t, Replace(path, 0o600, writing("old")))
	failure := errors.New("the disk is full")
	err := Replace(path, 0o600, func(f *os.File) error { return errors.Join(writing("new")(f), failure) })
	if b, _ := os.ReadFile(path); !errors.Is(err, failure) || string(b) != "old" {
		t.Errorf("the file has %q after the error %v", b, err)
	}
	must(t, os.Mkdir(filepath.Join(dir, "folder"), 0o700))
	if Replace(filepath.Join(dir, "folder"), 0o600, writing("new")) == nil {
		t.Error("a directory was replaced")
	}
	f, err := Unnamed(dir)
	must(t, err)
	defer f.Close()
	wantNames(t, dir, "file", "folder")
}

// Closing a file releases its lock, as the end of its process does.
func TestAWriteRemovesOnlyAbandonedFiles(t *testing.T) {
	dir := t.TempDir()
	must(t, createNamed(t, dir).Close())
	running := createNamed(t, dir)
	defer running.Close()
	others := []string{".day-1.backup123", ".rpp-write-notes.tmp", "notes.tmp", "rpp-dev-123456"}
	for _, name := range others {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	must(t, Replace(filepath.Join(dir, "another-name"), 0o600, writing("new")))
	wantNames(t, dir, append(others, "another-name", filepath.Base(running.Name()))...)
}

func TestDirRemovesOnlyAbandonedDirectories(t *testing.T) {
	parent := t.TempDir()
	t.Setenv("TMPDIR", parent)
	running, removeRunning, err := Dir("dev")
	must(t, err)
	must(t, os.MkdirAll(newName(parent+"/", "rpp-demo")+"/voter-1", 0o700))
	visited.Clear()
	next, removeNext, err := Dir("console")
	must(t, err)
	wantNames(t, parent, filepath.Base(running), filepath.Base(next))
	removeRunning()
	removeNext()
	wantNames(t, parent)
}

func TestCleaningHarmsNoConcurrentWriter(t *testing.T) {
	dir := t.TempDir()
	var writers sync.WaitGroup
	for range 4 {
		writers.Go(func() {
			for range 50 {
				visited.Clear()
				f, err := createLocked(dir+"/", filePrefix, os.Create)
				if err == nil {
					err = errors.Join(Replace(dir+"/file", 0o600, writing("new")), os.Remove(f.Name()), f.Close())
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	wantNames(t, dir, "file")
}

// A file that has no name while it is written cannot outlive its process.
func TestAnUnfinishedFileHasNoName(t *testing.T) {
	dir := t.TempDir()
	wantNamed := 1
	if f, err := openUnnamed(dir, 0o600); err == nil {
		must(t, f.Close())
		wantNamed = 0
	}
	must(t, Replace(filepath.Join(dir, "file"), 0o600, func(*os.File) error {
		entries, err := os.ReadDir(dir)
		if len(entries) != wantNamed {
			t.Errorf("the directory has %v during the write, want %d entries", entries, wantNamed)
		}
		return err
	}))
	wantNames(t, dir, "file")
}
