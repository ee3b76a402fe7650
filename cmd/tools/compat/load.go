package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"go/token"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/tools/go/packages"

	"rpp-node/cmd/tools/internal/typecheck"
)

// module is the path that every package begins with.
const module = "rpp-node/"

// program is the command whose JSON output is looked at.
const program = "cmd/rpp-node"

// tree is what is compared of a commit.
type tree struct {
	declared names           // the exported names of the packages that other modules can import
	output   map[string]bool // fields of JSON
}

// load type-checks the program and further packages of the tree in a directory. Those that it lacks are left out.
func load(dir string, further []string) (*tree, error) {
	patterns := []string{"./" + program + "/..."}
	for _, n := range further {
		if _, err := os.Stat(filepath.Join(dir, filepath.FromSlash(n))); err == nil {
			patterns = append(patterns, "./"+n)
		}
	}
	list, err := packages.Load(&packages.Config{Mode: typecheck.LoadMode, Dir: dir, Env: append(os.Environ(), "CGO_ENABLED=0")}, patterns...)
	if err != nil {
		return nil, err
	}
	t := &tree{declared: names{}, output: map[string]bool{}}
	files := token.NewFileSet()
	for p := range packages.Postorder(list) {
		name, isOurs := strings.CutPrefix(p.PkgPath, module)
		isCommand := strings.HasPrefix(name+"/", program+"/")
		if err := typecheck.Package(files, p, isCommand); err != nil {
			return nil, fmt.Errorf("%s: %w", p.PkgPath, err)
		}
		if isCommand {
			maps.Copy(t.output, output(p))
		} else if isOurs && !strings.Contains(name+"/", "/internal/") {
			for member, signature := range declarations(p.Types) {
				t.declared[name+"."+member] = signature
			}
		}
		p.Syntax, p.TypesInfo = nil, nil // Importers need only the types.
	}
	return t, nil
}

// loadCommit loads a commit of this repository from a copy of its files.
func loadCommit(commit string) (*tree, error) {
	dir, err := os.MkdirTemp("", "compat-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := checkOut(".", commit, dir); err != nil {
		return nil, err
	}
	return load(dir, nil)
}

// checkOut copies the files of a commit of the repository at root to a directory.
func checkOut(root, commit, dir string) error {
	var archive, complaint bytes.Buffer
	git := exec.Command("git", "archive", "--format=tar", commit)
	git.Dir = root
	git.Stdout, git.Stderr = &archive, &complaint
	if err := git.Run(); err != nil {
		return fmt.Errorf("git archive: %w: %s; if this is a shallow clone, run 'git fetch --unshallow' to get the release's commit", err, bytes.TrimSpace(complaint.Bytes()))
	}
	return extract(&archive, dir)
}

// extract writes the Go files of an archive, and what the go command needs beside them.
func extract(r io.Reader, dir string) error {
	for t := tar.NewReader(r); ; {
		h, err := t.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if h.Typeflag != tar.TypeReg || strings.Contains(h.Name, "testdata/") || strings.HasSuffix(h.Name, "_test.go") || !filepath.IsLocal(h.Name) {
			continue
		}
		path := filepath.Join(dir, filepath.FromSlash(h.Name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		b, err := io.ReadAll(t)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path, b, 0o644); err != nil {
			return err
		}
	}
}
