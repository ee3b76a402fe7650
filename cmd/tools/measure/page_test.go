package main

import (
	"math"
	"strings"
	"testing"
)

const samplePage page = "Machine: `small`.\n\n<!-- measure: t -->\n" + `
| shape | threads | ratio | time | spread | note |
|---|---|---:|---|---|---|
| A | 1 | 0.50 | 1,200 ms | 2.7–4.0 | |
| A | 2 | 0.5 (0.4–0.6) | 9 ms | 1–2 | kept |

Revision: ` + "`old`.\n\n<!-- /measure -->\n\nText after the table.\n"

func at(row, column string) cell { return cell{Table: "t", Row: row, Column: column} }

func TestBoundAllowsForRoundingAndMargin(t *testing.T) {
	for name, c := range map[string]struct {
		figure  figure
		machine string
		want    float64 // 0 if the figure is not comparable
	}{
		"a ratio on any machine":    {figure{Cell: at("A | 1", "ratio")}, "large", 0.505 * 1.15},
		"a throughput":              {figure{Cell: at("A | 1", "ratio"), Worse: lower}, "small", 0.495 / 1.15},
		"a published interval":      {figure{Cell: at("A | 2", "ratio")}, "small", 0.65 * 1.05},
		"a time on its machine":     {figure{Cell: at("A | 1", "time"), Unit: milliseconds}, "small", 1.2005 * 1.75},
		"a time on another machine": {figure{Cell: at("A | 1", "time"), Unit: milliseconds}, "large", 0},
		"memory on another machine": {figure{Cell: at("A | 1", "time"), Unit: mebibytes}, "large", 0},
		"a figure that informs":     {figure{Cell: at("A | 1", "ratio"), Worse: neither}, "small", 0},
	} {
		b, comparable, err := samplePage.bound(c.figure, c.machine)
		if err != nil || comparable != (c.want != 0) || math.Abs(b.Value-c.want) > 1e-9 {
			t.Errorf("%s: got %+v, %v, %v, want %v", name, b, comparable, err, c.want)
		}
	}
}

func TestUnknownCellIsAnError(t *testing.T) {
	for _, c := range []cell{
		{Table: "other", Row: "A | 1", Column: "ratio"},
		at("B", "ratio"), at("A", "ratio"), at("A | 1", "other"), at("A | 2", "note"),
	} {
		if b, _, err := samplePage.bound(figure{Cell: c}, "small"); err == nil {
			t.Errorf("%+v gives %+v", c, b)
		}
	}
}

func TestWrittenTableIsReadBack(t *testing.T) {
	found := func(f figure, samples ...float64) finding {
		return finding{figure: f, estimate: estimateOf(samples, risk), Samples: samples}
	}
	latency := figure{Cell: at("A | 1", "time"), Unit: milliseconds}
	got, err := samplePage.withTable("t", []finding{
		found(figure{Cell: at("A | 1", "ratio")}, 0.7, 0.71, 0.72, 0.73, 0.8),
		found(figure{Cell: at("A | 2", "ratio")}, 0.31, 0.31, 0.31, 0.31, 0.31, 0.31),
		found(latency, 2.5, 2.5, 2.5, 2.5, 3),
		found(figure{Cell: cell{Table: "t", Row: "A | 1", Column: "spread", Range: true}, Unit: seconds}, 0.0123, 4, 5, 6, 12.34),
	}, "new", "large")
	want := page(strings.NewReplacer(
		"| 0.50 | 1,200 ms | 2.7–4.0 |", "| 0.72 (0.70–0.80) | 2,500 ms (2,500–3,000) | 0.0123–12.3 |",
		"0.5 (0.4–0.6)", "0.31",
		"`old`.", "`new`. Machine: `large`. Samples of each figure: at least 5.",
	).Replace(string(samplePage)))
	if err != nil || got != want {
		t.Fatalf("got the error %v and this page:\n%s", err, got)
	}
	for machine, want := range map[string]bool{"small": false, "large": true} {
		if _, comparable, err := got.bound(latency, machine); err != nil || comparable != want {
			t.Errorf("on the machine %s, the time is comparable: %v, %v", machine, comparable, err)
		}
	}
}
