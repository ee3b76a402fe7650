package capacitypage

import (
	"bytes"
	"encoding/xml"
	"io"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

func TestNamesStayText(t *testing.T) {
	const name = `"><script src='x'>&%s` + "\x1b"
	html := OfSimulation(&capacity.Simulation{
		Fleet: &capacity.Forecast{Devices: capacity.Devices{name: 1}, Assumed: true}, Notes: []string{name}, Times: []capacity.Time{{Kind: name, Label: name}},
		Curves: []capacity.Curve{{Kind: name, Points: []capacity.Point{{}, {Count: 1, P95: 900}, {Count: 2, P95: 400}}}},
	}).HTML()
	elements := map[string]int{}
	for d := xml.NewDecoder(bytes.NewReader(html)); ; {
		token, err := d.Token()
		if err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if e, ok := token.(xml.StartElement); ok {
			elements[e.Name.Local]++
		}
	}
	if elements["script"] > 0 || elements["svg"] != 1 || elements["circle"] != 2 {
		t.Error(elements)
	}
	for _, word := range []string{"NaN", "%!", "rediction"} {
		if strings.Contains(string(html), word) {
			t.Errorf("the page has %q", word)
		}
	}
}

func TestPlanLeadsWithItsAnswerAndOnePlot(t *testing.T) {
	fleet := &capacity.Forecast{Devices: capacity.Devices{"card": 1}, CostPerHour: 3.8}
	missed := []capacity.Miss{{What: "p95_ms", High: 9000}}
	html := string(OfPlan(&capacity.FleetPlan{Target: capacity.Target{Class: "all", P95: 5000}, Wanted: fleet.Devices, Simulation: &capacity.Simulation{Fleet: fleet}, Tried: []capacity.Trial{
		{Devices: capacity.Devices{"cpu": 1}, CostPerHour: 0.5, Verdict: capacity.Verdict{Misses: missed}},
		{Devices: capacity.Devices{"<b>": 2}, CostPerHour: 1, P95: 2500, Verdict: capacity.Verdict{P95: capacity.Interval{Low: 2000, High: 9000}, Misses: missed}},
		{Devices: fleet.Devices, CostPerHour: 3.8, P95: 400, Verdict: capacity.Verdict{P95: capacity.Interval{Low: 300, High: 500}}},
	}}).HTML())
	rest := html
	for _, part := range []string{
		"<h1>Use 1 × card, at a cost of 3.80 per hour.</h1>", ">200 ms</text>", ">10 s</text>", "<title>2 × &lt;b&gt;: 1.00 per hour, p95 2.5 s (2 s to 9 s)</title>",
		">target 5 s</text>", ">1 × card (chosen)</text>", "<table", "<td>1 × cpu</td>", "missed: p95", "<td>met</td>",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or out of order in\n%s", part, html)
		}
	}
	if strings.Index(html, "<table") < strings.Index(html, "<svg") {
		t.Error("a table stands before the plot")
	}
	// The fleet that releases no job has no latency to plot.
	for part, want := range map[string]int{"<svg": 1, "<circle": 2, "NaN": 0, "Inf": 0, "<b>": 0} {
		if got := strings.Count(html, part); got != want {
			t.Errorf("%q appears %d times, want %d", part, got, want)
		}
	}
}

func TestEveryAnswerSaysThatATimeIsExtrapolated(t *testing.T) {
	for basis, want := range map[capacity.Basis]bool{capacity.Extrapolated: true, capacity.Calibrated: false} {
		times := []capacity.Time{{Kind: "cpu", Mean: 1100, Fixed: 800, Assumed: true, Basis: basis}}
		s := &capacity.Simulation{Fleet: &capacity.Forecast{Assumed: true}, Times: times}
		for _, p := range []*Page{OfSimulation(s), OfPlan(&capacity.FleetPlan{Simulation: s}), OfSizing(&capacity.Sizing{Times: times, Circuit: &capacity.Circuit{}})} {
			inTable := strings.Contains(string(p.HTML()), "extrapolated, with a fixed cost of 800 ms")
			if strings.Contains(p.Headline, "extrapolated") != want || inTable != want {
				t.Errorf("%s, by a %s time: %s", p.Title, basis, p.HTML())
			}
		}
	}
}
