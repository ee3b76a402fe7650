// Command compat compares the exported Go API and the JSON output of this checkout with those of the
// last release. It fails if a program that was written for that release would no longer compile,
// or would no longer find a JSON field, unless package intended lists the change:
//
//	go run ./cmd/tools/compat
//
// docs/reference/compatibility.md lists the releases, and the packages that are compared.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"rpp-node/cmd/tools/compat/intended"
)

// listPage names packages and releases, each as an item "- `NAME`" below its heading.
const listPage = "docs/reference/compatibility.md"

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "compat:", err)
		os.Exit(1)
	}
}

func run() error {
	page, err := os.ReadFile(listPage)
	if err != nil {
		return err
	}
	packages, releases := items(string(page), "## Go packages"), items(string(page), "## Releases")
	if len(packages) == 0 || len(releases) == 0 {
		return fmt.Errorf("%s lists %d packages and %d releases", listPage, len(packages), len(releases))
	}
	here, err := filepath.Abs(".")
	if err != nil {
		return err
	}
	today, err := load(here, packages)
	if err != nil {
		return err
	}
	release := releases[len(releases)-1]
	old, err := loadCommit(release, packages)
	if err != nil {
		return fmt.Errorf("release %s: %w", release, err)
	}
	found := append(breaks(old.packages, today.packages), gone(old.output, today.output)...)
	found = slices.DeleteFunc(found, intended.Break)
	slices.Sort(found)
	for _, b := range found {
		fmt.Println(b)
	}
	fmt.Printf("compat release=%s packages=%d fields=%d breaks=%d\n", release, len(old.packages), len(old.output), len(found))
	if len(found) > 0 {
		return fmt.Errorf("%d incompatible changes: undo them, or list them in cmd/tools/compat/intended and in the changelog", len(found))
	}
	return nil
}
