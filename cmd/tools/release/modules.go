package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"rpp-node/cmd/tools/licences/judge"
)

// A module that is compiled into the program.
type module struct {
	path, version, sum string
	licences           []string // SPDX identifiers
	texts              []string
}

// modulesOf are the modules that the program itself names, and the standard library, with
// their licences.
func modulesOf(info *debug.BuildInfo) ([]module, error) {
	version := strings.TrimPrefix(info.GoVersion, "go")
	root, err := goOutput("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	std, err := readModule("std", version, "", strings.TrimSpace(string(root)))
	if err != nil {
		return nil, err
	}
	found := []module{std}
	dirs, err := moduleDirs(info.Deps)
	if err != nil {
		return nil, err
	}
	for _, d := range info.Deps {
		m, err := readModule(d.Path, d.Version, d.Sum, dirs[d.Path])
		if err != nil {
			return nil, err
		}
		found = append(found, m)
	}
	return found, nil
}

func readModule(path, version, sum, dir string) (module, error) {
	m := module{path: path, version: version, sum: sum}
	if !filepath.IsAbs(dir) {
		return m, fmt.Errorf("%s %s: the source is not in the module cache: run 'go mod download'", path, version)
	}
	var err1, err2 error
	m.licences, err1 = judge.Licences(os.DirFS(dir))
	m.texts, err2 = judge.Texts(os.DirFS(dir))
	if err := errors.Join(err1, err2); err != nil {
		return m, fmt.Errorf("%s %s: %w", path, version, err)
	}
	return m, nil
}

// moduleDirs says where the source of modules lies.
func moduleDirs(deps []*debug.Module) (map[string]string, error) {
	dirs := map[string]string{}
	if len(deps) == 0 {
		return dirs, nil
	}
	args := []string{"list", "-m", "-json=Path,Version,Dir"}
	for _, d := range deps {
		args = append(args, d.Path)
	}
	out, err := goOutput(args...)
	if err != nil {
		return nil, err
	}
	for dec := json.NewDecoder(bytes.NewReader(out)); ; {
		var m struct{ Path, Version, Dir string }
		if err := dec.Decode(&m); err == io.EOF {
			break
		} else if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		dirs[m.Path] = m.Dir
	}
	for _, d := range deps {
		if d.Replace != nil {
			return nil, fmt.Errorf("%s is replaced by %s: a release must not contain replaced modules", d.Path, d.Replace.Path)
		}
	}
	return dirs, nil
}

func goOutput(args ...string) ([]byte, error) {
	out, err := exec.Command("go", args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return nil, fmt.Errorf("go %s: %w\n%s", args[0], err, exit.Stderr)
	}
	return out, err
}

// copyright passes on the licences of all that is compiled in, each text once.
func copyright(modules []module) []byte {
	users := map[string][]string{}
	var texts []string
	for _, m := range modules {
		for _, text := range m.texts {
			if users[text] == nil {
				texts = append(texts, text)
			}
			users[text] = append(users[text], m.path+" "+m.version)
		}
	}
	slices.SortStableFunc(texts, func(a, b string) int { return strings.Compare(users[a][0], users[b][0]) })
	var b bytes.Buffer
	b.WriteString("rpp-node comes under the Apache License 2.0, which Debian has in\n/usr/share/common-licenses/Apache-2.0. It contains the modules below.\n")
	for _, text := range texts {
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s\n", strings.Repeat("=", 80), strings.Join(slices.Compact(users[text]), "\n"), strings.TrimSpace(text))
	}
	return b.Bytes()
}
