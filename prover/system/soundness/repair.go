package soundness

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

const (
	// maxAdvisedPoWBits bounds the grinding in a remedy, because more would take longer than most proofs.
	maxAdvisedPoWBits = 24
	// hashesPerQuery is the grinding that costs a prover about as much as one query.
	hashesPerQuery = 1 << 12
)

// Leeway says how far a remedy may change the parameters.
type Leeway struct {
	MostQueries int
	// Every protocol can grind before the folds and the queries, and some can at these places.
	GrindsLookups, GrindsOutOfDomain, GrindsBatching bool
}

// Raise is a parameter that must rise. It has its name in Plonky3.
type Raise struct {
	Name     string
	From, To int
	hashes   int
}

func (r Raise) String() string { return fmt.Sprintf("raise %s from %d to %d", r.Name, r.From, r.To) }

// Raises returns the fewest changes of the queries and the grinding whose proven bits reach the floor, and among those the
// cheapest. It returns false if none do.
func (r Report) Raises(floor float64) ([]Raise, bool) {
	in := newInstance(r.Params, r.Shape)
	in.g = r.Grinding
	regimes := []Bound{in.uniqueDecoding()}
	for m := minM; m <= maxM && in.admissible(m); m++ {
		regimes = append(regimes, in.johnson(m))
	}
	var options [][]Raise
	for _, b := range regimes {
		if raises, ok := r.raisesIn(b, floor); ok {
			options = append(options, raises)
		}
	}
	if len(options) == 0 {
		return nil, false
	}
	return slices.MinFunc(options, func(a, b []Raise) int { return cmp.Or(len(a)-len(b), hashes(a)-hashes(b)) }), true
}

// ConjecturedRaises is Raises for the conjectured bits.
func (r Report) ConjecturedRaises(floor float64) ([]Raise, bool) {
	return r.raisesIn(r.Conjectured, floor)
}

func hashes(raises []Raise) (sum int) {
	for _, r := range raises {
		sum += r.hashes
	}
	return sum
}

// raisesIn is Raises for one regime. Each term depends on its own parameters alone.
func (r Report) raisesIn(b Bound, floor float64) (raises []Raise, ok bool) {
	p, g, l := r.Params, r.Grinding, r.Leeway
	perQuery := (b.bits[Query] - float64(p.QueryPoWBits)) / float64(p.NumQueries)
	if perQuery <= 0 || min(b.bits[ALI], b.bits[Digest]) < floor {
		return nil, false
	}
	missing := math.Ceil((floor - b.bits[Query]) / perQuery)
	if added := int(min(missing, float64(l.MostQueries-p.NumQueries))); added > 0 {
		raises = append(raises, Raise{"num_queries", p.NumQueries, p.NumQueries + added, added * hashesPerQuery})
		b.bits[Query] += float64(added) * perQuery
	}
	for _, place := range []struct {
		name   string
		from   int
		source Source
		exists bool
	}{
		{"query_proof_of_work_bits", p.QueryPoWBits, Query, true},
		{"commit_proof_of_work_bits", p.CommitPoWBits, Commit, true},
		{"batch_proof_of_work_bits", g.BatchBits, Batch, l.GrindsBatching},
		{"ood_proof_of_work_bits", g.OODBits, DEEP, l.GrindsOutOfDomain},
		{"lookup_proof_of_work_bits", g.LookupBits, LogUp, l.GrindsLookups},
	} {
		if b.bits[place.source] >= floor {
			continue
		}
		to := place.from + int(math.Ceil(floor-b.bits[place.source]))
		if !place.exists || to > maxAdvisedPoWBits {
			return nil, false
		}
		raises = append(raises, Raise{place.name, place.from, to, 1 << to})
	}
	return raises, true
}
