package overwrite

import (
	"errors"
	"os"
	"testing"
)

func TestCheck(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	err := errors.Join(
		os.MkdirAll("d/e", 0o700), os.WriteFile("a", nil, 0o600), os.WriteFile("d/a", []byte{1}, 0o600), os.WriteFile("d/e/a", []byte{1}, 0o600),
		os.Link("a", "hard"), os.Symlink("a", "soft"), os.Symlink("d/e", "deep"), os.Symlink("d/a", "inward"),
		os.Symlink("new", "dangling"), os.Symlink("loop", "loop"), os.WriteFile("d/empty", nil, 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		first, out        string
		asInput, asOutput bool // whether out is refused if first has that role
	}{
		{"a", "a", true, true},
		{"a", dir + "//d/../a", true, true},
		{"a", "hard", true, true},
		{"a", "soft", true, true},
		{"soft", "a", true, true},
		{"d/a", "deep/../a", true, true},
		{"a", "deep/../a", false, false},
		{"new", "./new", false, true},
		{"new", "dangling", false, true},
		{"d/new", "deep/../new", false, true},
		{"new", "deep/../new", false, false},
		{"missing/new", "missing/./new", false, true},
		{"d", "deep/a", true, false},
		{"d", "inward", true, false},
		{"d", "d/new", false, false},
		{"d", "d/empty", false, false},
		{"d", "a", false, false},
		{"a", "loop", false, false},
		{os.DevNull, os.DevNull, false, false},
	} {
		first, out := File{Path: c.first, Tree: true}, File{Path: c.out}
		files := Files{Inputs: []File{first}, Outputs: []File{out}}
		if err := files.Check(); (err != nil) != c.asInput {
			t.Errorf("input %s, output %s: %v", c.first, c.out, err)
		}
		files.MayReplace = func(o, i File) bool {
			return o.Path == out.Path && o.Role == out.Role && i.Path == first.Path && i.Role == first.Role
		}
		if err := files.Check(); err != nil {
			t.Errorf("%s may replace %s: %v", c.out, c.first, err)
		}
		files.Outputs, files.Inputs = []File{first, out}, nil
		if err := files.Check(); (err != nil) != c.asOutput {
			t.Errorf("outputs %s and %s: %v", c.first, c.out, err)
		}
	}
}
