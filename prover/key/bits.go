package key

import (
	"math"
	"slices"

	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// Analyse gives the bits that proofs of a system attain at the given heights. A system with a weakness that contradicts
// an assumption of the bounds has no proven bits, and the report then has a warning.
func Analyse(s *system.System, logHeights []int) (soundness.Report, error) {
	return analyse(s, logHeights, 0)
}

// CheckFloor is soundness.CheckFloor for the bits that a system would have without the weaknesses in its field Accepted.
func CheckFloor(s *system.System, logHeights []int, floor float64) error {
	r, err := analyse(s, logHeights, s.Accepted)
	if err != nil {
		return err
	}
	if s.Accepted.Has(weakness.LowSecurity) {
		floor = min(floor, 0)
	}
	return WithRepair(soundness.CheckFloor(r, floor), s, logHeights, Everything)
}

// brokenTerms has the term of the bounds whose assumption a weakness contradicts.
var brokenTerms = map[weakness.Name]soundness.Source{
	weakness.TableBelowCap: soundness.Digest,
	weakness.WeakHash:      soundness.Digest,
	weakness.UnsoundLookup: soundness.LogUp,
}

func analyse(s *system.System, logHeights []int, ignored weakness.Set) (soundness.Report, error) {
	r, err := bounds(s, logHeights)
	if err != nil {
		return r, err
	}
	for _, w := range Weaknesses(s, &verifier.Statement{LogHeights: logHeights}, weakness.Unsound&^ignored) {
		r = r.WithFlaw(brokenTerms[w.Name], w.String())
	}
	return r, nil
}

// usualLogArity covers every arity that a cluster accepts.
const usualLogArity = 8

func bounds(s *system.System, logHeights []int) (soundness.Report, error) {
	p := soundness.Params{
		ExtensionBits: float64(s.Ext.D) * math.Log2(float64(s.Ext.Base.Modulus())),
		LogBlowup:     s.FRI.LogBlowup, NumQueries: s.FRI.NumQueries, QueryPoWBits: s.FRI.QueryPoWBits,
		CommitPoWBits: s.FRI.CommitPoWBits, MaxLogArity: s.FRI.MaxLogArity, LogFinalPolyLen: s.FRI.LogFinalPolyLen,
		DigestBits: soundness.ClaimCap,
	}
	var g soundness.Grinding
	if c := s.Custom; c != nil {
		g = soundness.Grinding{LookupBits: c.LookupPoWBits, OODBits: c.OODPoWBits, BatchBits: c.BatchPoWBits}
		if p.LogBlowup == 0 { // every word is a codeword, so every bound is 0
			return soundness.Report{Params: p, Johnson: soundness.Bound{Regime: soundness.Johnson}, Conjectured: soundness.Bound{Regime: soundness.Conjectured}}, nil
		}
		// A usual arity counts in full, as in Plonky3. A larger arity can stand for "no limit", but no
		// fold is wider than the extended domain. Further queries would only add bits.
		p.MaxLogArity = min(p.MaxLogArity, max(usualLogArity, slices.Max(logHeights)+s.LogMasking()+p.LogBlowup))
		p.NumQueries = min(p.NumQueries, soundness.MaxNumQueries)
	}
	r, err := soundness.AnalyseWith(p, shape(s, logHeights), g)
	if s.Custom != nil {
		r.Leeway = leeway(s, logHeights)
	}
	return r, err
}

// shape counts what the bits depend on. The committed matrices decide the height and the number of
// functions, so a hiding circuit counts its doubled rows, its random columns and its random
// polynomials. Only the rows of the traces send messages.
func shape(s *system.System, logHeights []int) soundness.Shape {
	sh := soundness.Shape{Constraints: 1, Degree: 2, OpeningPoints: 1}
	for i := range s.Circuit.Tables {
		t, l := &s.Circuit.Tables[i], &s.Layout.Tables[i]
		count := len(t.Constraints)
		// The prover may choose any quotient that the chunks hold.
		degree := max(t.BaseDegree(t.Degrees(s.Circuit.Field)), 1<<l.LogChunks)
		if l.Width() > 0 {
			count += len(l.Columns) + 3
			sh.MessageWidth = max(sh.MessageWidth, s.Layout.MaxWidth)
		}
		for _, c := range l.Columns {
			degree = max(degree, c.Degree)
			sh.Interactions += uint64(len(c.Tuples)) << logHeights[i]
		}
		sh.Constraints = max(sh.Constraints, count)
		sh.Degree = max(sh.Degree, degree)
	}
	for _, r := range s.Rounds(logHeights) {
		for _, m := range r.Mats {
			points := 1
			if m.Next {
				points = 2
			}
			sh.LogHeight = max(sh.LogHeight, m.LogHeight)
			sh.OpeningPoints = max(sh.OpeningPoints, points)
			sh.Functions += points * m.Width
		}
	}
	return sh
}
