package output

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"rpp-node/cmd/internal/terminal"
	"rpp-node/prover/platform/plaintext"
)

// Table prints rows in columns, as wide as they are, or so that they fit the terminal.
type Table struct {
	w     io.Writer
	width int // of the terminal; 0 for none
	heads bool
	rows  [][]any
}

// Cell is a cell with a shorter form for narrow terminals.
type Cell struct{ Long, Short string }

func (e Cell) String() string { return e.Long }

// Space in a table.
const (
	columnGap   = 2
	bandIndent  = 4  // of what follows the first line of a row
	wrapsWithin = 24 // the narrowest column to wrap text in
)

func NewTable(w io.Writer, heads ...string) *Table {
	t := &Table{w: w, width: terminal.Width(w), heads: len(heads) > 0}
	if t.heads {
		t.Row(Cells(heads)...)
	}
	return t
}

// Row adds a row. Nothing is printed as a dash, so that columns can be counted.
func (t *Table) Row(cells ...any) { t.rows = append(t.rows, cells) }

func Cells(list []string) []any {
	out := make([]any, len(list))
	for i, s := range list {
		out[i] = s
	}
	return out
}

// Flush prints the rows: as they are if they fit, else with short forms, else with the last
// column wrapped, else with each row on several lines.
func (t *Table) Flush() error {
	if len(t.rows) == 0 {
		return nil
	}
	rows := t.text(false)
	widths := columns(rows)
	if t.width > 0 && sum(widths) > t.width {
		rows = t.text(true)
		widths = columns(rows)
	}
	var b strings.Builder
	last := len(widths) - 1
	before := sum(widths) - widths[last]
	switch {
	case t.width == 0 || sum(widths) <= t.width:
		for _, r := range rows {
			line(&b, 0, r, widths)
		}
	case t.width-before >= wrapsWithin || !t.heads:
		for _, r := range rows {
			t.hang(&b, r, widths, before)
		}
	default:
		t.bands(&b, rows, widths)
	}
	_, err := io.WriteString(t.w, b.String())
	return err
}

// text formats the cells.
func (t *Table) text(short bool) [][]string {
	rows := make([][]string, len(t.rows))
	for i, cells := range t.rows {
		for _, c := range cells {
			if e, ok := c.(Cell); ok && short {
				c = e.Short
			}
			text := strings.ReplaceAll(plaintext.Screen(fmt.Sprint(c), MaxMessageBytes), "\n", " ")
			if text == "" {
				text = "-"
			}
			rows[i] = append(rows[i], text)
		}
	}
	return rows
}

// columns are as wide as their widest cells.
func columns(rows [][]string) []int {
	var widths []int
	for _, r := range rows {
		for i, cell := range r {
			if i == len(widths) {
				widths = append(widths, 0)
			}
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	return widths
}

// sum is how wide a line of columns is.
func sum(widths []int) int {
	n := columnGap * (len(widths) - 1)
	for _, w := range widths {
		n += w
	}
	return n
}

// line writes cells below each other's columns.
func line(b *strings.Builder, indent int, cells []string, widths []int) {
	b.WriteString(strings.Repeat(" ", indent))
	for i, cell := range cells {
		b.WriteString(cell)
		if i < len(cells)-1 {
			b.WriteString(strings.Repeat(" ", widths[i]-utf8.RuneCountInString(cell)+columnGap))
		}
	}
	b.WriteByte('\n')
}

// hang writes a row whose last column goes on below itself.
func (t *Table) hang(b *strings.Builder, cells []string, widths []int, before int) {
	cells = slices.Clone(cells)
	last := len(cells) - 1
	for n, part := range Wrap(cells[last], t.width-before) {
		if n == 0 {
			cells[last] = part
			line(b, 0, cells, widths)
		} else {
			line(b, before, []string{part}, nil)
		}
	}
}

// bands writes each row on as many lines as it takes, all rows in the same way.
func (t *Table) bands(b *strings.Builder, rows [][]string, widths []int) {
	for _, r := range rows {
		for from, indent := 0, 0; from < len(r); indent = bandIndent {
			to := from + 1
			for to < len(r) && indent+sum(widths[from:to+1]) <= t.width {
				to++
			}
			switch known := slices.ContainsFunc(r[from:to], func(cell string) bool { return cell != "-" }); {
			case known && to == from+1:
				for _, part := range Wrap(r[from], t.width-indent) {
					line(b, indent, []string{part}, nil)
				}
			case known:
				line(b, indent, r[from:to], widths[from:to])
			}
			from = to
		}
	}
}

// Line prints a line of text. Where the terminal is narrower, it goes on below, further in.
func Line(w io.Writer, indent int, format string, args ...any) error {
	text := strings.ReplaceAll(plaintext.Screen(fmt.Sprintf(format, args...), MaxMessageBytes), "\n", " ")
	lines := []string{text}
	if width := terminal.Width(w); width > 0 && indent+utf8.RuneCountInString(text) > width {
		lines = Wrap(text, width-indent-columnGap)
	}
	var b strings.Builder
	for i, text := range lines {
		line(&b, indent+min(i, 1)*columnGap, []string{text}, nil)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// Wrap breaks text between words. A word that is too long stays whole, to be copied.
func Wrap(text string, width int) []string {
	var lines []string
	for _, word := range strings.Fields(text) {
		n := len(lines) - 1
		if n >= 0 && utf8.RuneCountInString(lines[n])+1+utf8.RuneCountInString(word) <= width {
			lines[n] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// MaxMessageBytes bounds what an error says: it may repeat what was typed, or a file.
const MaxMessageBytes = 4 << 10
