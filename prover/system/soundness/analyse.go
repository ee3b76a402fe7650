package soundness

import (
	"cmp"
	"math"
	"strings"
)

// The range in which m is sought. BCHKS25 takes m ≥ 3; beyond 1000 a query gains
// less than a thousandth of a bit.
const (
	minM = 3
	maxM = 1000
)

// Report is the security of one circuit shape under one set of parameters.
type Report struct {
	Params Params
	Shape  Shape

	UniqueDecoding Bound
	Johnson        Bound // at the m that is best for the whole
	Conjectured    Bound

	// UpstreamReport is the figure that proven_security_report of Plonky3 0.7 gives: the better
	// of unique decoding and of Johnson at the m that is best for commit and query alone.
	UpstreamReport Bound

	Grinding Grinding
	Leeway   Leeway

	// Warning is empty unless the circuit has a flaw, such as a weakened hash function or an unsound
	// lookup. No bits are proven then. Conjectured ignores the flaw, so show the warning beside it.
	Warning string
}

// WithFlaw returns the report of a circuit that contradicts an assumption of one term. That term
// is 0 in every proven bound, and the warning is appended to Warning.
func (r Report) WithFlaw(term Source, warning string) Report {
	for _, b := range []*Bound{&r.UniqueDecoding, &r.Johnson, &r.UpstreamReport} {
		b.bits[term] = 0
	}
	r.Warning = strings.TrimSpace(r.Warning + " " + warning)
	return r
}

// Proven is the better of the two proven bounds: the figure to state, and the one that
// the floor is compared with.
func (r Report) Proven() Bound { return better(r.UniqueDecoding, r.Johnson) }

// Analyse bounds every source of error in every regime. The error is an *InputError.
func Analyse(p Params, s Shape) (Report, error) { return AnalyseWith(p, s, Grinding{}) }

// AnalyseWith is Analyse for a protocol that grinds at more places.
func AnalyseWith(p Params, s Shape, g Grinding) (Report, error) {
	if err := cmp.Or(p.check(), s.check(p), g.check()); err != nil {
		return Report{}, err
	}
	in := newInstance(p, s)
	in.g = g
	r := Report{
		Params:         p,
		Shape:          s,
		Grinding:       g,
		Leeway:         Leeway{MostQueries: MaxNumQueries},
		UniqueDecoding: in.uniqueDecoding(),
		Johnson:        in.bestJohnson(Bound.Bits),
		Conjectured:    in.conjectured(),
	}
	r.UpstreamReport = better(r.UniqueDecoding, in.bestJohnson(Bound.lowDegreeTestBits))
	return r, nil
}

// better prefers the first where both are equal.
func better(a, b Bound) Bound {
	if b.Bits() > a.Bits() {
		return b
	}
	return a
}

func (b Bound) lowDegreeTestBits() float64 { return min(b.bits[Commit], b.bits[Query]) }

func (in *instance) uniqueDecoding() Bound {
	agreement := (1 + in.rhoPlus) / 2
	// The regime is empty if the opened values alone fill the domain. Like Plonky3, this package
	// also claims nothing for a single row, whose code contains only constants.
	if agreement >= 1 || in.s.LogHeight == 0 {
		return void(UniqueDecoding)
	}
	return Bound{Regime: UniqueDecoding, bits: [sourceCount]float64{
		ALI:    in.ali(0),
		DEEP:   in.deep(0),
		Commit: in.commitUnique(),
		Query:  in.query(agreement),
		Batch:  in.batch(in.logN),
		LogUp:  in.logUp(),
		Digest: in.p.DigestBits,
	}}.floorAtZero()
}

func (in *instance) johnson(m int) Bound {
	logList := math.Log2((float64(m) + 0.5) / in.sqrtRho)
	return Bound{Regime: Johnson, M: m, bits: [sourceCount]float64{
		ALI:    in.ali(logList),
		DEEP:   in.deep(logList),
		Commit: in.commitJohnson(m),
		Query:  in.query(in.agreementJohnson(m)),
		Batch:  in.batch(in.gapJohnson(m)),
		LogUp:  in.logUp(),
		Digest: in.p.DigestBits,
	}}.floorAtZero()
}

// conjectured: correlated agreement up to capacity with a list of one, and queries that
// agree with a random word's density ρ + η (ePrint 2025/2010, §1.5). The conjecture does not
// remove the exceptional batching challenges, so that term is the term of unique decoding.
func (in *instance) conjectured() Bound {
	eta := in.rho * (math.Log2E + float64(in.p.LogBlowup)) / in.b
	return Bound{Regime: Conjectured, bits: [sourceCount]float64{
		ALI:    in.ali(0),
		DEEP:   in.deep(0),
		Commit: in.commitUnique(),
		Query:  in.query(in.rho + eta),
		Batch:  in.batch(in.logN),
		LogUp:  in.logUp(),
		Digest: in.p.DigestBits,
	}}.floorAtZero()
}

// bestJohnson scans the admissible m for the largest merit, the smallest m among equals.
// The scan is exhaustive: it costs well under a millisecond, and the merit of a rounded
// optimum would have to be argued for.
func (in *instance) bestJohnson(merit func(Bound) float64) Bound {
	best, bestMerit := void(Johnson), math.Inf(-1)
	for m := minM; m <= maxM && in.admissible(m); m++ {
		b := in.johnson(m)
		if v := merit(b); v > bestMerit {
			best, bestMerit = b, v
		}
	}
	return best
}

// admissible: the agreement must exceed √ρ⁺, the Johnson radius of the code once the
// out-of-domain values are divided out (ePrint 2021/582, Thm 1: η > 0). It fails for a
// large m over a short table, and stays failed as m grows.
//
// Only the tallest table is tested, although a short table of the same proof may fail the
// inequality on its own domain. The argument for that: the verifier never tests a quotient by
// the product of all out-of-domain points. It forms (f(x) − f(z))/(x − z) for each opening z
// separately, and FRI tests a random combination of these quotients against the code of the
// table's own height, whose rate is ρ at every height. Multiplying a quotient back by x − z
// gives a polynomial of degree at most k, for a table of k rows. Two such polynomials agree on
// at most k = ρn points, so the Johnson bound at √ρ still limits the list, and the openings of
// one column, which agree with it on a common set of more than √ρ·n points, are openings of one
// polynomial. The test on the tallest table is the stricter condition of the cited theorem.
// This is the project's own argument, not a theorem of the cited papers.
func (in *instance) admissible(m int) bool {
	a := in.agreementJohnson(m)
	return a < 1 && a > math.Sqrt(in.rhoPlus)
}

// void is the bound of a regime that does not exist at this height: nothing is proven in
// it, for want of a distance that the queries could detect.
func void(r Regime) Bound {
	b := Bound{Regime: r}
	for s := range b.bits {
		b.bits[s] = none
	}
	b.bits[Query] = 0
	return b
}
