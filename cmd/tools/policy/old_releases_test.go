package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const releasesPage = "docs/reference/compatibility.md"

// historyPages may name earlier releases, as may the pages on formats.
var historyPages = []string{releasesPage, "docs/CHANGELOG.md", "docs/operate/upgrading.md", "docs/reference/older-upgrades.md"}

// plonky3Version matches a release of Plonky3, whose numbers overlap with ours. Only Plonky3 has release candidates.
var plonky3Version = regexp.MustCompile(`Plonky3 \d+\.\d+\.\d+|\d+\.\d+\.\d+-rc\.\d+`)

// oldReleases returns a function that reports whether a line has the commit or the version number of any release.
func oldReleases(t *testing.T) func(line string) bool {
	t.Helper()
	listed := regexp.MustCompile("(?m)^- `([0-9a-f]{7,})`: version (\\S+)$")
	var names []string
	for _, release := range listed.FindAllStringSubmatch(readPage(t, releasesPage), -1) {
		names = append(names, release[1][:7], regexp.QuoteMeta(release[2])+`($|[^.\d]|\.$|\.\D)`)
	}
	if len(names) == 0 {
		t.Fatalf("%s lists no release", releasesPage)
	}
	// The delimiters keep a version number from matching inside an IP address.
	release := regexp.MustCompile(`(^|[^.\d])(` + strings.Join(names, "|") + `)`)
	return func(line string) bool {
		return release.MatchString(plonky3Version.ReplaceAllString(line, ""))
	}
}

// The manual describes the present. Only historyPages and the pages on formats name earlier releases.
func TestOnlyUpgradingNamesOldReleases(t *testing.T) {
	pages := []string{"README.md"}
	err := fs.WalkDir(os.DirFS(repository), "docs", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".md" && !slices.Contains(historyPages, name) && path.Dir(name) != "docs/formats" {
			pages = append(pages, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	namesRelease := oldReleases(t)
	for _, name := range pages {
		for i, line := range strings.Split(readPage(t, name), "\n") {
			if namesRelease(line) {
				t.Errorf("%s:%d names an earlier release; move the note to one of %v:\n%s", name, i+1, historyPages, line)
			}
		}
	}
}

func TestOldReleasesAreRecognised(t *testing.T) {
	namesRelease := oldReleases(t)
	for line, want := range map[string]bool{
		"After an upgrade from 0.3.0, finalise.": true,
		"This needs 0.4.0.":                      true,
		"the scheduler of `eebaf464`":            true,
		"release b6e17a1":                        true,
		"--listen 10.0.1.0:7400":                 false,
		"It was measured for release 0.6.0.":     true,
		"from 0.9.0-rc.1":                        false,
		"Plonky3 0.7.0":                          false,
		"Plonky3 0.7.0 needs 0.6.0":              true,
	} {
		if namesRelease(line) != want {
			t.Errorf("%q: recognised as a release: %t, want %t", line, !want, want)
		}
	}
}
