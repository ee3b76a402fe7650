// Command compat compares the exported Go API and the JSON output of this checkout with those of a
// released commit. It fails if a program that was written for that release would no longer compile,
// or would no longer find a JSON field:
//
//	go run ./cmd/tools/compat [RELEASE...]
//
// docs/reference/compatibility.md lists the releases, and the packages whose API must stay compatible.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// listPage names packages and releases, each as an item "- `NAME`" below its heading.
const listPage = "docs/reference/compatibility.md"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "compat:", err)
		os.Exit(1)
	}
}

func run(releases []string) error {
	page, err := os.ReadFile(listPage)
	if err != nil {
		return err
	}
	packages := items(string(page), "## Go packages")
	if len(releases) == 0 {
		releases = items(string(page), "## Releases")
	}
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
	broken := 0
	for _, release := range releases {
		old, err := loadCommit(release, packages)
		if err != nil {
			return fmt.Errorf("release %s: %w", release, err)
		}
		found := append(breaks(old.packages, today.packages), gone(old.output, today.output)...)
		slices.Sort(found)
		for _, b := range found {
			fmt.Printf("%s: %s\n", release, b)
		}
		broken += len(found)
		fmt.Printf("compat release=%s packages=%d fields=%d breaks=%d\n", release, len(old.packages), len(old.output), len(found))
	}
	if broken > 0 {
		return fmt.Errorf("%d incompatible changes: add new names instead, and keep each old name as a deprecated forwarder", broken)
	}
	return nil
}
