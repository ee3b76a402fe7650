package main

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const repository = "../../.."

func readPage(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// columnValues returns the numbers in the named columns of the first table below a heading.
func columnValues(t *testing.T, page, heading string, columns ...string) (values []float64) {
	t.Helper()
	_, section, _ := strings.Cut(page, "# "+heading+"\n")
	_, table, _ := strings.Cut(section, "\n\n|")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := strings.Split("|"+table, "\n")
	if len(rows) < 3 {
		t.Fatalf("there is no table below the heading %q", heading)
	}
	for _, column := range columns {
		at := slices.Index(strings.Split(rows[0], "|"), " "+column+" ")
		if at < 0 {
			t.Fatalf("the table below %q has no column %q", heading, column)
		}
		for _, row := range rows[2:] {
			value, err := strconv.ParseFloat(strings.TrimSpace(strings.Split(row, "|")[at]), 64)
			if err != nil {
				t.Fatalf("%s, column %s: %v", heading, column, err)
			}
			values = append(values, value)
		}
	}
	return values
}

func geometricMean(values []float64) float64 {
	product := 1.0
	for _, value := range values {
		product *= value
	}
	return math.Pow(product, 1/float64(len(values)))
}

// The README's figures follow from the tables of docs/reference/benchmarks.md.
func TestReadmeRatiosMatchTheMeasurements(t *testing.T) {
	readme := strings.Join(strings.Fields(readPage(t, "README.md")), " ")
	interval := regexp.MustCompile(` \([\d.,]+–[\d.,]+\)`) // 'make measure' writes it after a median.
	page := interval.ReplaceAllString(readPage(t, "docs/reference/benchmarks.md"), "")
	projects := func(columns ...string) []float64 { return columnValues(t, page, "Projects' shapes", columns...) }
	untuned, tuned := projects("default", "default, two threads"), projects("tuned", "tuned, two threads")
	large := columnValues(t, page, "Large proofs", "Poseidon2", "Keccak")
	for _, want := range []string{
		fmt.Sprintf("default build | %.2f | %.2f |", geometricMean(untuned), slices.Max(untuned)),
		fmt.Sprintf("projects | tuned for the CPU | %.2f | %.2f |", geometricMean(tuned), slices.Max(tuned)),
		fmt.Sprintf("large proof | tuned for the CPU | %.2f | %.2f |", geometricMean(large), slices.Max(large)),
	} {
		if !strings.Contains(readme, want) {
			t.Errorf("README.md must say %q, to agree with the benchmarks", want)
		}
	}
}

// The README repeats the measured splits.
func TestSplitFiguresMatchTheMeasurements(t *testing.T) {
	readme, page := strings.Join(strings.Fields(readPage(t, "README.md")), " "), readPage(t, "docs/reference/benchmarks.md")
	row := func(table, name string) (values []float64) {
		_, rest, _ := strings.Cut(page, "<!-- measure: "+table+" -->")
		_, rest, _ = strings.Cut(rest, "\n| "+name+" | ")
		cells, _, _ := strings.Cut(rest, " |\n")
		for cell := range strings.SplitSeq(cells, " | ") {
			median, _, _ := strings.Cut(cell, " ")
			value, err := strconv.ParseFloat(median, 64)
			if err != nil {
				t.Fatalf("the row %q of the table %s: %v", name, table, err)
			}
			values = append(values, value)
		}
		return values
	}
	var wanted []string
	var on16 []float64
	for _, shape := range []string{"H", "A", "B"} {
		table := "split-" + strings.ToLower(shape)
		later, first := row(table, "later proof | measured"), row(table, "first proof | measured")
		wanted = append(wanted, fmt.Sprintf("| %.2f | %.2f | %.2f | %.2f | %.2f |", later[0], later[1], later[2], later[3], first[3]))
		on16 = append(on16, later[3])
	}
	headline := fmt.Sprintf("takes [%.2f to %.2f of the time]", slices.Min(on16), slices.Max(on16))
	for _, want := range append(wanted, headline) {
		if !strings.Contains(readme, want) {
			t.Errorf("README.md must say %q, to agree with the benchmarks", want)
		}
	}
}

// docs/README.md links to every page of the manual, except for forwarding pages.
// A directory with its own README.md lists its pages there.
func TestIndexListsEveryPage(t *testing.T) {
	docs := os.DirFS(filepath.Join(repository, "docs"))
	pages := 0
	err := fs.WalkDir(docs, ".", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(page) != ".md" || page == "README.md" {
			return err
		}
		pages++
		index, link := "README.md", page
		local := path.Join(path.Dir(page), "README.md")
		if _, err := fs.Stat(docs, local); err == nil && local != page {
			index, link = local, path.Base(page)
		}
		if !strings.Contains(readPage(t, "docs/"+index), "]("+link+")") {
			t.Errorf("docs/%s has no link to %s", index, link)
		}
		return nil
	})
	if err != nil || pages == 0 {
		t.Fatalf("found %d pages: %v", pages, err)
	}
}

// The README's table has the sections of the index, and puts each page in the same section.
func TestReadmeIsGroupedLikeTheIndex(t *testing.T) {
	sections := strings.Split(readPage(t, "docs/README.md"), "\n## ")[1:]
	rows := regexp.MustCompile(`(?m)^\| \*\*(.+?)\*\* \|(.*)`).FindAllStringSubmatch(readPage(t, "README.md"), -1)
	if len(rows) != len(sections) || len(rows) == 0 {
		t.Fatalf("README.md has %d sections, but docs/README.md has %d", len(rows), len(sections))
	}
	for i, row := range rows {
		if title, _, _ := strings.Cut(sections[i], "\n"); title != row[1] {
			t.Errorf("section %d is %q in README.md, but %q in docs/README.md", i+1, row[1], title)
		}
		for _, link := range relativeLink.FindAllStringSubmatch(row[2], -1) {
			if !strings.Contains(sections[i], "]("+strings.TrimPrefix(link[1], "docs/")) {
				t.Errorf("README.md lists %s under %q, but docs/README.md does not", link[1], row[1])
			}
		}
	}
}

// A newcomer finds the place of a change in these pages, so a new folder needs its row.
func TestReadmesDescribeEveryFolder(t *testing.T) {
	for root := range folderOrders {
		page := readPage(t, root+"/README.md")
		folders, err := fs.Glob(os.DirFS(repository), root+"/*")
		if err != nil {
			t.Fatal(err)
		}
		if root == "cluster" {
			internal, _ := fs.Glob(os.DirFS(repository), "cluster/internal/*")
			folders = append(folders, internal...)
		}
		for _, folder := range folders {
			name := strings.TrimPrefix(folder, root+"/")
			if strings.Contains(name, ".") || name == "testdata" || folder == "cluster/internal" {
				continue
			}
			if !regexp.MustCompile(`(?m)^\| (\*\*)?` + "`" + name + "`").MatchString(page) {
				t.Errorf("%s/README.md has no row for %s", root, name)
			}
		}
	}
}
