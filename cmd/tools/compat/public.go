package main

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// publicList has a line "PACKAGE.NAME SIGNATURE" for each public Go name.
const publicList = "cmd/tools/compat/public/go.txt"

// names maps "PACKAGE.NAME" to a signature. PACKAGE is the path below the module.
type names map[string]string

func parseNames(list string) names {
	listed := names{}
	for line := range strings.Lines(list) {
		name, signature, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name != "" && name != "#" {
			listed[name] = signature
		}
	}
	return listed
}

func packageOf(name string) string {
	pkg, _, _ := strings.Cut(name, ".")
	return pkg
}

// packages returns the packages that have a name.
func (n names) packages() (paths []string) {
	for name := range n {
		paths = append(paths, packageOf(name))
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// changed reports each listed name that is gone or has another signature.
func changed(listed, declared names) (found []string) {
	for name, was := range listed {
		switch is, ok := declared[name]; {
		case !ok:
			found = append(found, fmt.Sprintf("%s is gone", name))
		case is != was:
			found = append(found, fmt.Sprintf("%s has changed from %q to %q", name, was, is))
		}
	}
	return found
}

// notForUsers are the pages and folders for people who change this repository, and the history.
var notForUsers = []string{"docs/internals", "docs/formats", "docs/chain/circuits/changing.md", "docs/CHANGELOG.md"}

// qualifiedName matches a name such as p3.Compile or ledger.Variant.OpenBlock. It takes a message's name such as
// rpp.v1.Job whole, which is then no Go name.
var qualifiedName = regexp.MustCompile(`\b[a-z][a-z0-9.]*(\.[A-Z]\w*){1,2}`)

// unlisted reports each declared name that a page for users shows with its package, but that the list lacks.
func unlisted(repository fs.FS, listed, declared names) (found []string, err error) {
	missing := map[string]string{}
	for name := range declared {
		missing[path.Base(name)] = name
	}
	for name := range listed { // Several packages can have the same name.
		delete(missing, path.Base(name))
	}
	visit := func(page string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notForUsers, page):
			return fs.SkipDir
		case path.Ext(page) != ".md" || slices.Contains(notForUsers, page):
			return nil
		}
		text, err := fs.ReadFile(repository, page)
		for _, shown := range qualifiedName.FindAllString(string(text), -1) {
			if name, ok := missing[shown]; ok {
				found = append(found, fmt.Sprintf("%s shows a name that the list lacks: %s %s", page, name, declared[name]))
			}
		}
		return err
	}
	for _, root := range []string{"README.md", "docs"} {
		if err := fs.WalkDir(repository, root, visit); err != nil {
			return nil, err
		}
	}
	return found, nil
}
