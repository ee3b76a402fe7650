package webconsole

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"sync"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/capacitypage"
	"rpp-node/cmd/rpp-node/internal/planner"
)

// forecast simulates the recorded load, as 'rpp-node capacity simulate' does.
func (v *viewer) forecast(ctx context.Context, _ *consolev1.Nothing) (*consolev1.Forecast, error) {
	r, err := (&planner.LoadSource{Flags: v.flags}).Fetch(0, 0)
	if err != nil {
		return nil, err
	}
	s, err := capacity.Simulate(ctx, capacity.Question{Load: r, Rates: r, Chance: capacity.Chance{Seed: 1, Seeds: 9}, Trying: func(string) {}})
	if err != nil {
		return &consolev1.Forecast{Notes: []string{"No forecast is available yet: " + withoutFlags(err.Error())}}, nil
	}
	f := &consolev1.Forecast{ModelError: capacitypage.ModelError(s.Model)}
	for _, note := range s.Notes {
		f.Notes = append(f.Notes, withoutFlags(note))
	}
	for _, c := range s.Curves {
		curve := &consolev1.Curve{Kind: c.Kind, Knee: int32(*cmp.Or(c.Knee, new(-1))), Present: uint32(s.Fleet.Devices[c.Kind])}
		for _, p := range c.Points {
			curve.Points = append(curve.Points, &consolev1.Point{Count: uint32(p.Count), P95Ms: p.P95, Refused: p.Refused, Busy: p.Busy, Assumed: p.Assumed})
		}
		f.Curves = append(f.Curves, curve)
	}
	return f, nil
}

// withoutFlags removes the planner's advice to pass a flag, which a page cannot follow. That advice is a whole
// sentence, or the part of a sentence after a colon. The flags of a whole command in quotes stay.
func withoutFlags(note string) string {
	var kept []string
	for sentence := range strings.SplitSeq(strings.TrimSuffix(note, "."), ". ") {
		if namesFlag(sentence) {
			sentence, _, _ = strings.Cut(sentence, ": ")
		}
		if !namesFlag(sentence) {
			kept = append(kept, sentence+".")
		}
	}
	return strings.Join(kept, " ")
}

var quotedCommand = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`'rpp-node [^']*'`)
})

func namesFlag(text string) bool {
	return strings.Contains(quotedCommand().ReplaceAllString(text, ""), " --")
}
