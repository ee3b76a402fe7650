package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// manualPage is the only source of the published figures.
const manualPage = "docs/reference/benchmarks.md"

// A region of the page has one table and the line that says where its figures come from:
//
//	<!-- measure: NAME -->
//
//	| heading | heading |
//	|---|---|
//	| row | 0.53 (0.50–0.56) |
//
//	Revision: `COMMIT`. Machine: `MACHINE`.
//
//	<!-- /measure -->
//
// A table that names no machine is from the first machine that the page names.
const (
	regionStart = "<!-- measure: %s -->"
	regionEnd   = "<!-- /measure -->"
)

var machineName = regexp.MustCompile("Machine: `([^`]+)`")

// A page is the text of the manual's page.
type page string

// A table is the content of a region.
type table struct {
	start, end int        // the offsets of the content in the page
	rows       [][]string // the headings, the alignments, and then the rows
	machine    string
}

// splitRow returns the cells of a line of a Markdown table, or nil for another line.
func splitRow(text string) []string {
	text = strings.TrimSpace(text)
	if len(text) < 2 || text[0] != '|' || text[len(text)-1] != '|' {
		return nil
	}
	cells := strings.Split(text[1:len(text)-1], "|")
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	return cells
}

func (p page) table(name string) (*table, error) {
	marker := fmt.Sprintf(regionStart, name)
	before, rest, _ := strings.Cut(string(p), marker)
	content, _, found := strings.Cut(rest, regionEnd)
	t := &table{start: len(before) + len(marker), end: len(before) + len(marker) + len(content)}
	for text := range strings.Lines(content) {
		if cells := splitRow(text); cells != nil {
			t.rows = append(t.rows, cells)
		}
	}
	if !found || len(t.rows) < 3 {
		return nil, fmt.Errorf("%s has no table between %s and %s", manualPage, marker, regionEnd)
	}
	if match := machineName.FindStringSubmatch(content + string(p)); match != nil {
		t.machine = match[1]
	}
	return t, nil
}

// find returns the text of a cell, through which the caller may change it.
func (t *table) find(c cell) (*string, error) {
	column, key := slices.Index(t.rows[0], c.Column), strings.Split(c.Row, " | ")
	var found []*string
	for _, row := range t.rows[2:] {
		if column >= 0 && len(row) > max(column, len(key)-1) && slices.Equal(row[:len(key)], key) {
			found = append(found, &row[column])
		}
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("the table %s of %s has %d cells in the row %q and the column %q", c.Table, manualPage, len(found), c.Row, c.Column)
	}
	return found[0], nil
}

// bound returns the worst value that agrees with the page. It returns false if the page has no comparable figure.
// A time or a peak of memory is comparable only on the table's machine, whereas most ratios should hold on any machine.
func (p page) bound(f figure, machine string) (bound, bool, error) {
	if f.Cell.Table == "" {
		return bound{}, false, nil
	}
	t, err := p.table(f.Cell.Table)
	if err != nil {
		return bound{}, false, err
	}
	text, err := t.find(f.Cell)
	if err != nil || f.Worse == neither || (!f.holdsAnywhere() && t.machine != machine) {
		return bound{}, false, err
	}
	value, err := worstAgreeing(*text, f)
	return bound{ofManual, value, *text}, err == nil, err
}

// withTable returns the page with new figures in a table, and with the line that gives their origin.
func (p page) withTable(name string, findings []finding, revision, machine string) (page, error) {
	t, err := p.table(name)
	if err != nil {
		return p, err
	}
	var counts []int
	for _, f := range findings {
		if f.Count < minSamples {
			return p, fmt.Errorf("the figure %s of the table %s has %d samples, but a published figure needs at least %d", f.Name, name, f.Count, minSamples)
		}
		text, err := t.find(f.figure.Cell)
		if err != nil {
			return p, err
		}
		*text = rewrite(*text, f)
		counts = append(counts, f.Count)
	}
	var content strings.Builder
	content.WriteString("\n\n")
	for i, row := range t.rows {
		if i == 1 {
			fmt.Fprintf(&content, "|%s|\n", strings.Join(row, "|"))
		} else {
			fmt.Fprintln(&content, strings.ReplaceAll("| "+strings.Join(row, " | ")+" |", "|  |", "| |"))
		}
	}
	fmt.Fprintf(&content, "\nRevision: `%s`. Machine: `%s`. Samples of each figure: at least %d.\n\n", revision, machine, slices.Min(counts))
	return p[:t.start] + page(content.String()) + p[t.end:], nil
}

// withResults rewrites each table for which the results have every figure that the catalog places in it, because one
// line gives the origin of the whole table. It returns the names of those tables, and of the tables with only some figures.
func (p page) withResults(all []measurement, r *report) (updated page, written, incomplete []string, err error) {
	var names []string
	wanted := map[string]int{}
	for _, m := range all {
		for _, f := range m.Figures {
			if name := f.Cell.Table; name != "" {
				if wanted[name]++; wanted[name] == 1 {
					names = append(names, name)
				}
			}
		}
	}
	found := map[string][]finding{}
	for _, result := range r.Measurements {
		if result.Error != "" {
			continue
		}
		for _, f := range result.Figures {
			found[f.figure.Cell.Table] = append(found[f.figure.Cell.Table], f)
		}
	}
	for _, name := range names {
		switch len(found[name]) {
		case 0:
		case wanted[name]:
			if p, err = p.withTable(name, found[name], r.Subject, r.Machine); err != nil {
				return "", nil, nil, err
			}
			written = append(written, name)
		default:
			incomplete = append(incomplete, name)
		}
	}
	return p, written, incomplete, nil
}
