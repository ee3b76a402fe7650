package planner

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/capacitypage"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
)

// answerFlags are those of every command that simulates.
type answerFlags struct {
	HTML  string `name:"html" help:"Also write the result to this file as an HTML page with plots." placeholder:"FILE" type:"output" replaces:"plots"`
	Seeds int    `help:"Number of simulation runs from which each figure is computed, from 9 to 1000. Default: 20." default:"20"`
	Seed  uint64 `help:"Random seed of the simulation. Default: 1." default:"1"`
	LoadSource

	Verbose bool `help:"Print all tables, not only the answer. The page of --html always has them."`
	overwrite.Flag
}

func (f *answerFlags) chance() capacity.Chance { return capacity.Chance{Seed: f.Seed, Seeds: f.Seeds} }

// simulating is interruptible for work that is all small objects, which the usual pace would collect
// for most of the time.
func simulating() (context.Context, func()) {
	cli.DefaultGCPercent(300)
	return cli.SignalContext()
}

func (f *answerFlags) show(e *cli.Env, answer any, p *capacitypage.Page) error {
	if f.HTML != "" {
		if err := fileio.Write(f.HTML, p.HTML()); err != nil {
			return err
		}
	}
	if f.JSON {
		return output.WriteJSON(e.Out, answer)
	}
	_ = output.Line(e.Out, 0, "%s", p.Headline) // a failed write shows again below
	omitted := false
	for _, s := range p.Sections {
		if s.Title != "" && !s.Essential && !f.Verbose {
			omitted = true
		} else if err := printSection(e.Out, s); err != nil {
			return err
		}
	}
	if omitted && f.HTML == "" {
		return output.Line(e.Out, 0, "For the details, add --verbose, or --html FILE for a page with plots.")
	}
	return nil
}

func printSection(w io.Writer, s capacitypage.Section) error {
	if s.Title != "" {
		fmt.Fprintln(w)
		_ = output.Line(w, 0, "%s:", s.Title)
	}
	for _, text := range s.Text {
		_ = output.Line(w, 0, "%s", text)
	}
	var heads []string
	for _, h := range s.Heads {
		heads = append(heads, strings.ToUpper(h))
	}
	if s.Bars != nil {
		heads = append(heads, "PLOT")
	}
	t := output.NewTable(w, heads...)
	for i, cells := range s.Rows {
		if s.Bars != nil {
			cells = append(slices.Clip(cells), s.Bars[i])
		}
		t.Row(output.Cells(cells)...)
	}
	return t.Flush()
}
