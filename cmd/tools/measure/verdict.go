package main

// releaseTolerance is the share by which a time may exceed that of the last release.
const releaseTolerance = 0.05

type verdict string

const (
	met       verdict = "met"
	missed    verdict = "missed"
	undecided verdict = "undecided"
)

// A source is the origin of a bound.
type source string

const (
	ofRelease source = "release"
	ofManual  source = "manual"
	ofRunbook source = "runbook"
	ofAim     source = "aim" // a bound that the project has set itself
)

// A bound is the worst value that a figure may have.
type bound struct {
	Source source  `json:"source"`
	Value  float64 `json:"value"`
	// Published is the text of the manual's cell from which the value follows.
	Published string `json:"published,omitempty"`
}

// allows reports whether a value is no worse than the bound.
func (b bound) allows(value float64, worse direction) bool {
	if worse == lower {
		return value >= b.Value
	}
	return value <= b.Value
}

// contradicts reports whether the whole interval is worse than the bound.
func (b bound) contradicts(e estimate, worse direction) bool {
	return !b.allows(e.Low, worse) && !b.allows(e.High, worse)
}

// judge compares an estimate with the bound. A regression or a contradiction of the manual must be shown by a
// conclusive interval. A limit of the runbook or an aim gets no such benefit: after the last look, the median decides.
// A costly measurement has few samples, so their range suffices to meet a bound of the manual or of the runbook.
func (b bound) judge(e estimate, worse direction, lastLook bool) verdict {
	switch {
	case b.Source == ofRelease && !e.Conclusive:
		return undecided
	case b.allows(e.Low, worse) && b.allows(e.High, worse):
		return met
	case b.contradicts(e, worse) && e.Conclusive:
		return missed
	case (b.Source == ofRunbook || b.Source == ofAim) && lastLook && !b.allows(e.Median, worse):
		return missed
	}
	return undecided
}
