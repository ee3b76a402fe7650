package capacitypage

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/cmd/rpp-node/internal/callercost"
	"rpp-node/cmd/rpp-node/internal/capacity"
	"rpp-node/cmd/rpp-node/internal/output"
)

// caller shows what a proof costs the program that asks for it. basis names the latency to which the figures add.
func caller(list []callercost.Figures, basis string) Section {
	if len(list) == 0 {
		return Section{}
	}
	s := Section{
		Title: "Predicted for a Rust program, from its call to the verified proof", Essential: true,
		Text:  []string{fmt.Sprintf("These figures add the program, on a machine like a worker, to %s. The target does not include the program.", basis)},
		Heads: []string{"set-up", "first proof", "its memory", "later proof", "its memory"},
	}
	took := func(p callercost.Proof) string {
		if p.MS == 0 {
			return nothing
		}
		return millis(p.MS)
	}
	for _, f := range list {
		s.row(f.SetUp.Label(), took(f.First), output.Bytes(uint64(f.First.MemoryBytes)), took(f.Later), output.Bytes(uint64(f.Later.MemoryBytes)))
	}
	if len(list) > 1 {
		s.Text = append(s.Text, "A first proof includes the set-up of the preprocessed columns, and the workers' key.")
	}
	return s
}

// callerOfSizing is caller for the chosen workers, or else for those with the least latency.
func callerOfSizing(s *capacity.Sizing) Section {
	type choice struct {
		kind  string
		point capacity.OneProof
	}
	var choices []choice
	for _, k := range s.Kinds {
		for _, p := range k.Points {
			if p.Used > 0 && (s.Wanted == nil || s.Wanted[k.Kind] == p.Workers) {
				choices = append(choices, choice{k.Kind, p})
			}
		}
	}
	if len(choices) == 0 {
		return Section{}
	}
	best := slices.MinFunc(choices, func(a, b choice) int { return cmp.Compare(a.point.Latency, b.point.Latency) })
	basis := fmt.Sprintf("the latency on %s", capacity.Devices{best.kind: best.point.Workers})
	hasLosses := s.Seeds > 0
	if hasLosses {
		basis += " without losses"
	}
	section := caller(best.point.Caller, basis)
	section.Essential = !hasLosses // Figures without losses do not answer a question about losses.
	return section
}
