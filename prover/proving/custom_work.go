package proving

import (
	"math"
	"slices"

	"rpp-node/prover/system"
)

const (
	// rowCells is the work that a committed row causes apart from its cells, counted in cells.
	rowCells = 32
	// nodesPerCell nodes of the constraints take about as long to evaluate as one cell to commit.
	nodesPerCell = 16
)

// CustomCells measures the work of a proof by the size of its commitments and quotient domains.
func CustomCells(s *system.System, logHeights []int) (n float64) {
	for _, r := range s.Rounds(logHeights) {
		for _, m := range r.Mats {
			width, h, log := m.Width, logHeights[m.Table], s.LogCosets()
			if r.Kind != system.Quotient {
				log = s.LogExtension(m.Table)
			}
			if r.Kind == system.Main {
				width += rowCells + s.Circuit.Tables[m.Table].Periodic
				n += math.Ldexp(float64(len(s.Circuit.Tables[m.Table].Nodes))/nodesPerCell, h+s.Layout.Tables[m.Table].LogChunks)
			}
			n += math.Ldexp(float64(width), h+log)
		}
	}
	return n
}

// GrindingTries is the expected number of witnesses that a proof tries.
func GrindingTries(s *system.System, logHeights []int) float64 {
	p := s.Protocol()
	bits := append(slices.Repeat([]int{s.FRI.CommitPoWBits}, len(s.Arities(logHeights))), s.FRI.QueryPoWBits, p.OODPoWBits, p.BatchPoWBits)
	if s.Circuit.HasLookups() {
		bits = append(bits, p.LookupPoWBits)
	}
	var tries float64
	for _, b := range bits {
		tries += math.Ldexp(1, b)
	}
	return tries
}
