package main

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// A published figure is contradicted only beyond these margins, because an interval covers the noise of one run, but not
// the differences between days. On the page's machine, ratios of identical code differ by up to 0.15. A time can rise
// by a third because of a neighbour on the same core, and by another third from one proof to the next.
const (
	intervalMargin = 0.05 // beyond a published interval
	plainMargin    = 0.15 // beyond a ratio or an amount of memory that was published without an interval
	timeMargin     = 0.75 // beyond a time
)

func (u unit) isTime() bool { return u == seconds || u == milliseconds }

// scale converts a sample to the printed unit.
func (u unit) scale() float64 {
	return [...]float64{ratio: 1, seconds: 1, milliseconds: 1000, mebibytes: 1.0 / (1 << 20)}[u]
}

func (u unit) suffix() string {
	return [...]string{ratio: "", seconds: " s", milliseconds: " ms", mebibytes: " MiB"}[u]
}

// format prints a sample without its unit. A ratio has two decimals, and other values have at least three digits.
func (u unit) format(sample float64) string {
	value := sample * u.scale()
	decimals := 2
	if size := math.Abs(value); size >= 10 || (u != ratio && size > 0) {
		decimals = max(2-int(math.Floor(math.Log10(size))), 0)
	}
	if u == mebibytes {
		decimals = 0
	}
	whole, fraction, _ := strings.Cut(strconv.FormatFloat(value, 'f', decimals, 64), ".")
	for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	return strings.TrimSuffix(whole+"."+fraction, ".")
}

var number = regexp.MustCompile(`\d[\d,]*(?:\.(\d+))?`)

// worstAgreeing returns the worst sample that agrees with a text such as "0.53", "72.3 ms", "2.7–4.0" or
// "0.53 (0.50–0.56)". It allows for the rounding of the text, and for a margin.
func worstAgreeing(text string, f figure) (float64, error) {
	matches := number.FindAllStringSubmatch(text, -1)
	if len(matches) == 0 {
		return 0, fmt.Errorf("the cell %q of the table %s has no number", text, f.Cell.Table)
	}
	low, high := math.Inf(1), math.Inf(-1)
	for _, match := range matches {
		value, err := strconv.ParseFloat(strings.ReplaceAll(match[0], ",", ""), 64)
		if err != nil {
			return 0, err
		}
		rounding := math.Pow10(-len(match[1])) / 2
		low, high = min(low, value-rounding), max(high, value+rounding)
	}
	margin := plainMargin
	switch {
	case f.Unit.isTime():
		margin = timeMargin
	case strings.Contains(text, "("):
		margin = intervalMargin
	}
	if f.Worse == lower {
		return low / (1 + margin) / f.Unit.scale(), nil
	}
	return high * (1 + margin) / f.Unit.scale(), nil
}

// rewrite returns the text of a cell with a new figure. It repeats the unit if the old text has it.
func rewrite(old string, f finding) string {
	u, place := f.figure.Unit, f.figure.Cell
	suffix := ""
	if strings.Contains(old, u.suffix()) {
		suffix = u.suffix()
	}
	text := u.format(f.Median) + suffix
	if place.Range {
		all := estimateOf(f.Samples, 0)
		text = u.format(all.Low) + "–" + u.format(all.High) + suffix
	} else if low, high := u.format(f.Low), u.format(f.High); low != high {
		text += " (" + low + "–" + high + ")"
	}
	return text
}
