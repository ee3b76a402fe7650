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

const repository = "../../.."

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestCatalogAgreesWithTheManual(t *testing.T) {
	manual := page(read(t, path.Join(repository, manualPage)))
	names, cells, tables := map[string]bool{}, map[cell]bool{}, map[string]bool{}
	beyondSystem := func(need string) bool { return need != needLinux }
	for _, m := range catalog(splitOptions{}) {
		if names[m.Name] || len(m.Figures) == 0 || (m.Default && (len(m.unmetNeeds()) > 0 || slices.ContainsFunc(m.Needs, beyondSystem))) {
			t.Errorf("%s needs a name of its own and a figure, and must need no program and no privilege if it runs by default", m.Name)
		}
		names[m.Name] = true
		for _, f := range m.Figures {
			if f.Cell.Table == "" {
				continue
			}
			if cells[f.Cell] {
				t.Errorf("two figures are in the cell %+v", f.Cell)
			}
			cells[f.Cell], tables[f.Cell.Table] = true, true
			table, err := manual.table(f.Cell.Table)
			if err == nil {
				_, _, err = manual.bound(f, table.machine)
			}
			if err != nil {
				t.Errorf("%s %s: %v", m.Name, f.Name, err)
			}
		}
	}
	for _, marker := range regexp.MustCompile(`<!-- measure: (\S+) -->`).FindAllStringSubmatch(string(manual), -1) {
		if !tables[marker[1]] {
			t.Errorf("no measurement writes the table %s", marker[1])
		}
	}
	if word := regexp.MustCompile(`(?i)\bgates?\b.*`).FindString(string(manual)); word != "" {
		t.Errorf("the benchmarks describe measurements, not checks, but they say %q", word)
	}
}

func TestEveryMeasurementTakesEnoughSamples(t *testing.T) {
	for _, m := range catalog(splitOptions{}) {
		if pairs := looksOf(m, 0, 0)[0]; pairs < minSamples {
			t.Errorf("%s begins with %d pairs, want at least %d", m.Name, pairs, minSamples)
		}
	}
}

// No other command runs a test that is named as a measurement.
func TestCatalogHasEveryMeasuringTest(t *testing.T) {
	declaration := regexp.MustCompile(`(?m)^func (TestMeasure[A-Z]\w*)\(`)
	var inTree, listed []string
	err := fs.WalkDir(os.DirFS(repository), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains([]string{".git", "target", "node_modules", "logs", "nightly"}, entry.Name()) {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, "_test.go") {
			return err
		}
		text := read(t, path.Join(repository, name))
		if !strings.Contains(text, `"rpp-node/prover/platform/testenv/paired"`) {
			return nil
		}
		for _, match := range declaration.FindAllStringSubmatch(text, -1) {
			inTree = append(inTree, "./"+path.Dir(name)+" "+match[1])
		}
		return nil
	})
	for _, m := range testMeasurements {
		listed = append(listed, m.Package+" "+m.Test)
	}
	slices.Sort(inTree)
	slices.Sort(listed)
	if err != nil || !slices.Equal(inTree, slices.Compact(listed)) {
		t.Errorf("the catalog lists %q, but the tree has %q (error: %v)", listed, inTree, err)
	}
}

func TestLastReleaseIsTheLastOfItsList(t *testing.T) {
	got, err := lastRelease("# Title\n\n## Releases\n\n- `aaaaaaa`: one\n- `bbbbbbbb`: two\n\n## Other\n\n- `ccccccc`\n")
	if err != nil || got != "bbbbbbbb" {
		t.Errorf("got %q, %v", got, err)
	}
	if _, err := lastRelease(read(t, path.Join(repository, releasesPage))); err != nil {
		t.Error(err)
	}
}
