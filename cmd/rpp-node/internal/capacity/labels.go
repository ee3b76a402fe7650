package capacity

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/cluster/load"
	"rpp-node/prover/spec"
)

// labels has the known names of users' circuits. Circuits with equal work share a shape.
type labels map[shape][]string

// labelsOf collects the names in recordings, which may be nil.
func labelsOf(recordings ...*load.Recording) labels {
	l := labels{}
	for _, r := range recordings {
		if r == nil {
			continue
		}
		for i := range r.Jobs {
			j := &r.Jobs[i]
			if s := shapeOf(j); j.Label != "" && len(l[s]) < keysListed && !slices.Contains(l[s], j.Label) {
				l[s] = append(l[s], j.Label)
			}
		}
	}
	return l
}

// knownLabels prefers the name under which the question has its own circuit.
func (q *Question) knownLabels() labels {
	l := labelsOf(q.Load, q.Rates)
	if c := q.Circuit; c != nil {
		l[shapeOf(c.Job())] = []string{c.Label}
	}
	return l
}

func (l labels) of(s shape) string { return cmp.Or(listed(l[s]), s.describe()) }

// describe names a job without a label. The key of a user's circuit does not determine the size, as a built-in variant does.
func (s shape) describe() string {
	if p := s.parts(); p[0] == spec.Registered {
		return fmt.Sprintf("a circuit of %d cells (%s, %s)", s.cells, p[1], p[2])
	}
	return s.key
}
