package capacitypage

import "slices"

// Page is an answer. Its first section has no title, and explains the headline.
type Page struct {
	Title    string
	Headline string // the answer in one line
	Sections []Section
}

// Section has text, then plots, then a table, if it has rows.
type Section struct {
	Title string
	Text  []string
	plots []drawing
	Heads []string
	Rows  [][]string
	Bars  []string // by row, if the terminal shows them in place of a plot

	// Essential makes the terminal show a titled section without --verbose. The untitled section is always shown.
	Essential bool
}

func (s *Section) row(cells ...string) { s.Rows = append(s.Rows, cells) }

// add leaves out what would say nothing.
func (p *Page) add(sections ...Section) *Page {
	for _, s := range sections {
		if len(s.Text)+len(s.Rows) > 0 {
			p.Sections = append(p.Sections, s)
		}
	}
	return p
}

// addAnswer adds the first section, which ends with the notes. The assumptions among the notes get their own section,
// so that they do not bury the answer in a terminal.
func (p *Page) addAnswer(text, notes, assumptions []string) *Page {
	for _, note := range notes {
		if !slices.Contains(assumptions, note) {
			text = append(text, note)
		}
	}
	return p.add(Section{Text: text}, Section{Title: "Assumptions", Text: assumptions})
}
