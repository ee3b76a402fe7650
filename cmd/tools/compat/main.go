// Command compat checks that programs which follow the user documentation keep working:
//
//	go run ./cmd/tools/compat
//
// It fails if a Go name in public/go.txt is gone or has another signature, or if a page for users shows a name that
// this list lacks. It also fails if a JSON field of the last release is gone, unless package intended lists the change.
//
// With packages as arguments, such as prover/p3, it prints their exported names in the format of the list.
package main

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"rpp-node/cmd/tools/compat/intended"
)

// listPage names the releases, each as an item "- `COMMIT`" below the heading "Releases".
const listPage = "docs/reference/compatibility.md"

func main() {
	run := check
	if len(os.Args) > 1 {
		run = func() error { return printNames(os.Args[1:]) }
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "compat:", err)
		os.Exit(1)
	}
}

func printNames(packages []string) error {
	today, err := load(".", packages)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(today.declared)) {
		if slices.Contains(packages, packageOf(name)) {
			fmt.Println(name, today.declared[name])
		}
	}
	return nil
}

func check() error {
	list, err := os.ReadFile(publicList)
	if err != nil {
		return err
	}
	listed := parseNames(string(list))
	today, err := load(".", listed.packages())
	if err != nil {
		return err
	}
	found, err := unlisted(os.DirFS("."), listed, today.declared)
	if err != nil {
		return err
	}
	found = append(found, changed(listed, today.declared)...)

	release, err := newestRelease()
	if err != nil {
		return err
	}
	old, err := loadCommit(release)
	if err != nil {
		return fmt.Errorf("release %s: %w", release, err)
	}
	found = append(found, slices.DeleteFunc(gone(old.output, today.output), intended.Break)...)

	slices.Sort(found)
	found = slices.Compact(found)
	for _, difference := range found {
		fmt.Println(difference)
	}
	fmt.Printf("compat release=%s names=%d fields=%d differences=%d\n", release, len(listed), len(old.output), len(found))
	if len(found) > 0 {
		return fmt.Errorf("undo these changes, or update %s for a Go name and cmd/tools/compat/intended for a JSON field; a break needs its upgrade step in the changelog", publicList)
	}
	return nil
}

func newestRelease() (string, error) {
	page, err := os.ReadFile(listPage)
	if err != nil {
		return "", err
	}
	releases := items(string(page), "## Releases")
	if len(releases) == 0 {
		return "", fmt.Errorf("%s lists no release", listPage)
	}
	return releases[len(releases)-1], nil
}
