package key

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

const (
	maxDegree = 8
	// maxLogPadding is a height at which a table has enough masks for any number of queries.
	maxLogPadding = 14
)

// Changeable says which parts of a system its user can change.
type Changeable bool

// The users of Plonky3 can change everything, and those of package p3 only FRI and the heights.
const (
	Everything Changeable = true
	OnlyFRI    Changeable = false
)

// WithRepair gives a *soundness.BelowFloorError in the chain of err the smallest change that reaches its floor. Numbers
// are changed first, then the heights of the tables, and only then the extension. It returns err.
func WithRepair(err error, s *system.System, logHeights []int, can Changeable) error {
	below, ok := errors.AsType[*soundness.BelowFloorError](err)
	if !ok || s.Custom == nil || s.FRI.LogBlowup == 0 || below.Floor > soundness.ClaimCap {
		return err
	}
	if r, failure := analyse(s, logHeights, s.Accepted); failure == nil && r.Warning == "" {
		below.Remedy = repair(s, logHeights, below.Floor, can)
	}
	return err
}

func repair(s *system.System, logHeights []int, floor float64, can Changeable) string {
	shortest := slices.Min(logHeights)
	for degree := s.Ext.D; degree == s.Ext.D || can == Everything && degree <= maxDegree; degree++ {
		changed, steps := withDegree(s, degree)
		for least := shortest; changed.Ext != nil && least <= max(shortest, maxLogPadding); least++ {
			raises, ok := raisesAfterPadding(changed, logHeights, least, floor, can)
			if !ok {
				continue
			}
			if least > shortest {
				steps = append(steps, fmt.Sprintf("pad every table to at least %d rows", 1<<least))
			}
			return soundness.JoinSteps(steps, raises)
		}
	}
	return "no parameters suffice, so use shorter tables or fewer columns, or lower the floor"
}

// withDegree returns a copy of a system with another extension, which is nil if it does not exist, and the steps of that change.
func withDegree(s *system.System, degree int) (_ *system.System, steps []string) {
	if degree == s.Ext.D {
		return s, nil
	}
	changed := *s
	changed.Ext, changed.Custom = field.ChallengeExt(s.Ext.Base, degree), new(*s.Custom)
	steps = append(steps, fmt.Sprintf("use an extension of degree %d", degree))
	if s.Hides() && s.Hiding().RandomCodewords < degree {
		changed.Custom.Hiding.RandomCodewords = degree
		steps = append(steps, fmt.Sprintf("use %d random codewords", degree))
	}
	return &changed, steps
}

// raisesAfterPadding returns the raises that reach the floor once every table has at least 2^least rows.
func raisesAfterPadding(s *system.System, logHeights []int, least int, floor float64, can Changeable) ([]soundness.Raise, bool) {
	padded := make([]int, len(logHeights))
	for i, h := range logHeights {
		padded[i] = max(h, least)
	}
	r, err := bounds(s, padded)
	if err != nil || r.Leeway.MostQueries < r.Params.NumQueries {
		return nil, false
	}
	if can == OnlyFRI {
		r.Leeway = soundness.Leeway{MostQueries: r.Leeway.MostQueries}
	}
	return r.Raises(floor)
}

// leeway returns the changes that the format and the masks of a user's system allow.
func leeway(s *system.System, logHeights []int) soundness.Leeway {
	format := formats.Of(s.Custom.Format)
	l := soundness.Leeway{
		MostQueries:   soundness.MaxNumQueries,
		GrindsLookups: format.GrindsLookups, GrindsOutOfDomain: format.GrindsOutOfDomain, GrindsBatching: format.GrindsBatching,
	}
	for i, h := range logHeights {
		if s.Hides() { // Each query needs two more rows.
			l.MostQueries = min(l.MostQueries, s.FRI.NumQueries+(1<<h-s.LeastHidingRows(i))/2)
		}
	}
	return l
}
