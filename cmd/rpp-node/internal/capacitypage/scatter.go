package capacitypage

import (
	"cmp"
	"math"
	"slices"
	"unicode/utf8"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

// scatter plots the latency of fleets against their cost. The latency axis is logarithmic, because an overloaded
// fleet can be a hundred times slower than the others.
type scatter struct {
	title  string
	target float64
	dots   []dot
}

// dot is one fleet. Its p95 is positive.
type dot struct {
	name, note     string
	cost, p95      float64
	interval       capacity.Interval
	missed, chosen bool
}

// The frame of a scatter plot, in a picture of 480 by 360.
const pictureWidth, scatterTop, scatterBottom = 480.0, 52.0, 312.0

// latencyTicks returns round values that enclose a range. It uses only powers of ten if the range is wide.
func latencyTicks(least, most float64) (ticks []float64) {
	factors := []float64{1, 2, 5}
	if most/least > 300 {
		factors = factors[:1]
	}
	for power := math.Pow(10, math.Floor(math.Log10(least))); ; power *= 10 {
		for _, factor := range factors {
			v := factor * power
			if v <= least {
				ticks = ticks[:0]
			}
			if ticks = append(ticks, v); v > most {
				return ticks
			}
		}
	}
}

func (p scatter) draw(m *markup) {
	least, most, dearest := p.target, p.target, 0.0
	for _, d := range p.dots {
		least, most, dearest = min(least, cmp.Or(d.interval.Low, d.p95)), max(most, d.p95, d.interval.High), max(dearest, d.cost)
	}
	if len(p.dots) < 2 || dearest == 0 || least <= 0 {
		return
	}
	ticks, step := latencyTicks(least, most), tick(dearest)
	steps := math.Floor(dearest/step) + 1
	x := func(cost float64) float64 { return left + (right-left)*cost/(steps*step) }
	y := func(ms float64) float64 {
		return scatterBottom - (scatterBottom-scatterTop)*math.Log(ms/ticks[0])/math.Log(ticks[len(ticks)-1]/ticks[0])
	}
	m.put(`<svg class="large" viewBox="0 0 480 360" role="img" aria-label="%s against the cost per hour">`, p.title)
	m.text(left, 16, "start", p.title+", on a logarithmic scale")
	m.text(left, 33, "start", "● meets the target, ○ misses it. Bars are intervals.")
	m.text((left+right)/2, scatterBottom+38, "middle", "cost per hour")
	for _, ms := range ticks {
		m.line(left, y(ms), right, y(ms), "gray", 0.3)
		m.text(left-6, y(ms)+4, "end", millis(ms))
	}
	m.text(left, scatterBottom+18, "middle", "0")
	for i := 1.0; i <= steps; i++ {
		m.text(x(i*step), scatterBottom+18, "middle", money(i*step))
	}
	m.line(left, y(p.target), right, y(p.target), "chocolate", 1)
	taken := boxes{{left, y(p.target), right, y(p.target)}}
	for _, d := range p.dots {
		low, high := y(cmp.Or(d.interval.Low, d.p95)), y(cmp.Or(d.interval.High, d.p95))
		d.draw(m, x(d.cost), y(d.p95), low, high)
		taken = append(taken, box{x(d.cost) - 4, y(d.p95) - 4, x(d.cost) + 4, y(d.p95) + 4}, box{x(d.cost), high, x(d.cost), low})
	}
	taken.write(m, besides(right+labelGap, y(p.target)-labelGap, "target "+millis(p.target))[1])
	// A fleet with a note gets its label first. If there is no space beside its point, the note stands above its bar.
	for _, d := range p.dots {
		at, level := x(d.cost), y(d.p95)
		if d.note != "" && !taken.label(m, at, level, d.name+" ("+d.note+")") && !taken.label(m, at, level, d.note) {
			m.text(at, y(max(d.p95, d.interval.High))-labelGap, "middle", d.note)
		}
	}
	for _, d := range p.dots {
		if d.note == "" {
			taken.label(m, x(d.cost), y(d.p95), d.name)
		}
	}
	m.put("</svg>\n")
}

func (d dot) draw(m *markup, x, y, low, high float64) {
	colour, fill, radius := "steelblue", "steelblue", 3.5
	if d.missed {
		colour, fill = "chocolate", "Canvas"
	}
	if d.chosen {
		radius = 6
	}
	m.line(x, low, x, high, colour, 1)
	m.put(`<circle cx="%.1f" cy="%.1f" r="%g" fill="%s" stroke="%s" stroke-width="2"><title>%s: %s per hour, p95 %s (%s)</title></circle>`,
		x, y, radius, fill, colour, d.name, money(d.cost), millis(d.p95), between(d.interval, millis))
}

// box is a rectangle in a picture, and boxes are the rectangles that labels must not cover.
type (
	box   struct{ left, top, right, bottom float64 }
	boxes []box
)

// The distance of a label from its point, and generous estimates of the size of a character.
const labelGap, characterWidth, characterHeight = 9.0, 6.6, 12.0

func (b box) overlaps(o box) bool {
	return b.left <= o.right && o.left <= b.right && b.top <= o.bottom && o.top <= b.bottom
}

// placement is a text with its place, and with the end of the text that is fixed.
type placement struct {
	box
	text, anchor string
}

// besides returns the places for a text to the right and to the left of a point.
func besides(x, y float64, text string) [2]placement {
	width, top, bottom := characterWidth*float64(utf8.RuneCountInString(text)), y-characterHeight/2, y+characterHeight/2
	return [2]placement{
		{box{x + labelGap, top, x + labelGap + width, bottom}, text, "start"},
		{box{x - labelGap - width, top, x - labelGap, bottom}, text, "end"},
	}
}

// label writes a text beside a point, and reports whether there was space.
func (taken *boxes) label(m *markup, x, y float64, text string) bool {
	for _, p := range besides(x, y, text) {
		if p.left >= left && p.right <= pictureWidth && !slices.ContainsFunc(*taken, p.overlaps) {
			taken.write(m, p)
			return true
		}
	}
	return false
}

func (taken *boxes) write(m *markup, p placement) {
	*taken = append(*taken, p.box)
	x := p.left
	if p.anchor == "end" {
		x = p.right
	}
	m.put(`<text class="label" x="%.1f" y="%.1f" text-anchor="%s">%s</text>`, x, p.bottom-2, p.anchor, p.text)
}
