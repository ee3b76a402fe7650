package capacitypage

import (
	_ "embed"
	"fmt"
	"html"
	"strings"

	"rpp-node/prover/platform/plaintext"
)

//go:embed page.css
var style string

// markup is written by hand: html/template calls methods by name, for which the linker keeps every
// method of the whole program.
type markup struct{ strings.Builder }

// put escapes every text among the arguments.
func (m *markup) put(format string, args ...any) {
	for i, a := range args {
		if text, ok := a.(string); ok {
			args[i] = html.EscapeString(plaintext.Screen(text, len(text)))
		}
	}
	fmt.Fprintf(m, format, args...)
}

func (m *markup) row(tag string, cells []string) {
	m.put("<tr>")
	for _, c := range cells {
		m.put("<%s>%s</%[1]s>", tag, c)
	}
	m.put("</tr>\n")
}

func (m *markup) text(x, y float64, anchor, words string) {
	m.put(`<text x="%.1f" y="%.1f" text-anchor="%s">%s</text>`, x, y, anchor, words)
}

func (m *markup) line(x1, y1, x2, y2 float64, colour string, width float64) {
	m.put(`<path d="M%.1f %.1fL%.1f %.1f" stroke="%s" stroke-width="%g"/>`, x1, y1, x2, y2, colour, width)
}

// HTML is the page as one file.
func (p *Page) HTML() []byte {
	var m markup
	m.put(`<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"/>
<meta name="viewport" content="width=device-width, initial-scale=1"/>
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'"/>
`)
	m.WriteString("<style>\n" + style + "</style>\n")
	m.put("<title>%s</title></head><body><main>\n<p class=\"kind\">%[1]s</p>\n<h1>%[2]s</h1>\n", p.Title, p.Headline)
	for _, s := range p.Sections {
		if s.Title != "" {
			m.put("<h2>%s</h2>\n", s.Title)
		}
		for _, text := range s.Text {
			m.put("<p>%s</p>\n", text)
		}
		for _, plot := range s.plots {
			plot.draw(&m)
		}
		if len(s.Rows) > 0 {
			m.put("<table tabindex=\"0\">\n") // A keyboard can then scroll a table that is wider than the screen.
			m.row("th", s.Heads)
			for _, cells := range s.Rows {
				m.row("td", cells)
			}
			m.put("</table>\n")
		}
	}
	m.put("</main></body></html>\n")
	return []byte(m.String())
}
