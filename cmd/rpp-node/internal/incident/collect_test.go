package incident

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cmd/rpp-node/internal/exit"
)

func TestLogExcerpt(t *testing.T) {
	from := time.Date(2026, 1, 2, 11, 0, 0, 0, time.UTC).UnixMilli()
	for _, form := range []string{
		"time=WHEN level=INFO msg=x\n",
		`{"time":"WHEN","level":"INFO","msg":"time=2026-01-02T11:00:00Z "}` + "\n",
		"Jan 02 10:00:00 host rpp-node[7]: time=WHEN level=INFO\n",
	} {
		at := func(clock string) string { return strings.Replace(form, "WHEN", "2026-01-02T"+clock, 1) }
		want := at("12:00:00.5+01:00") + "\tits stack\n"
		name := fileWith(t, filepath.Join(t.TempDir(), "log"), at("10:00:00Z")+want+at("12:00:00Z"))
		if got, err := logExcerpt(name, from, from+1000); err != nil || string(got) != want {
			t.Errorf("%q, %v, want %q", got, err, want)
		}
	}
	if _, err := logExcerpt(fileWith(t, filepath.Join(t.TempDir(), "log"), "no times\n"), 0, from); !exit.IsUsageError(err) {
		t.Errorf("a file that is no log: %v", err)
	}
}

func TestCollectedPathsGetDistinctNames(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "top")
	fileWith(t, filepath.Join(dir, "a/logs/x"), "1")
	fileWith(t, filepath.Join(dir, "b/logs/x"), "2")
	if err := os.Symlink("b/logs", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	m := &Manifest{}
	for _, path := range []string{"a/logs", "b/logs/", "a/logs/..", "link", "a/logs/x", "b/logs/x"} {
		if err := addPath(m, dir+"/"+path); err != nil {
			t.Fatal(err)
		}
	}
	var names []string
	for _, f := range m.Files {
		names = append(names, f.Name)
	}
	if want := []string{"files/logs/x", "files/logs-2/x", "files/a/logs/x", "files/link/x", "files/x", "files/x-2"}; !slices.Equal(names, want) {
		t.Errorf("%q, want %q", names, want)
	}
}

func fileWith(t *testing.T, name, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}
