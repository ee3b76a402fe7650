//width:any

package fri

import (
	"errors"
	"fmt"

	"rpp-node/prover/system/challenger"
)

// Params are the parameters of the low-degree test and of every tree. Both sides take
// them from the circuit's key, never from a proof.
type Params struct {
	LogBlowup       int // log2 of the LDE's size over the trace's
	LogFinalPolyLen int // log2 of the number of coefficients sent in clear
	MaxLogArity     int // largest log2 of a fold's arity
	NumQueries      int
	CommitPoWBits   int // grinding before each folding challenge
	QueryPoWBits    int // grinding before the queries
	CapHeight       int // log2 of the digests in a commitment
}

// Limits of the parameters, beyond which arithmetic or memory would not hold.
const (
	MaxLogBlowup   = 8
	MaxFinalPoly   = 12
	MaxArity       = 8
	MaxQueries     = 1024
	MaxCapHeight   = 12
	MaxLogHeight   = 24 // of an LDE
	fieldLogBlowup = "fri.log_blowup"
)

// ErrParams is wrapped by every error of Validate.
var ErrParams = errors.New("invalid FRI parameters")

// Validate refuses parameters under which a proof would mean nothing or that overflow
// something.
func (p *Params) Validate() error {
	return p.within(1, &Params{
		LogBlowup: MaxLogBlowup, LogFinalPolyLen: MaxFinalPoly, MaxLogArity: MaxArity, NumQueries: MaxQueries,
		CommitPoWBits: challenger.MaxPoWBits, QueryPoWBits: challenger.MaxPoWBits, CapHeight: MaxCapHeight,
	})
}

// MaxCustomLog bounds the logarithms among the parameters of a user's circuit. A larger arity or
// cap height changes nothing, because the heights of the tables bound both.
const MaxCustomLog = 64

// ValidateCustom is Validate for a user's circuit, whose own verifier has fixed the parameters.
// It allows whatever Plonky3 can prove with. In release 0.7 that includes a blow-up of 1, with
// which a proof has no security.
func (p *Params) ValidateCustom() error {
	const logDomain, queries = 27, 1 << 16
	return p.within(0, &Params{
		LogBlowup: logDomain, LogFinalPolyLen: logDomain, MaxLogArity: MaxCustomLog, NumQueries: queries,
		CommitPoWBits: challenger.MaxBits, QueryPoWBits: challenger.MaxBits, CapHeight: MaxCustomLog,
	})
}

func (p *Params) within(leastLogBlowup int, most *Params) error {
	for _, c := range []struct {
		name   string
		v      int
		lo, hi int
	}{
		{fieldLogBlowup, p.LogBlowup, leastLogBlowup, most.LogBlowup},
		{"fri.log_final_poly_len", p.LogFinalPolyLen, 0, most.LogFinalPolyLen},
		{"fri.max_log_arity", p.MaxLogArity, 1, most.MaxLogArity},
		{"fri.num_queries", p.NumQueries, 1, most.NumQueries},
		{"fri.commit_pow_bits", p.CommitPoWBits, 0, most.CommitPoWBits},
		{"fri.query_pow_bits", p.QueryPoWBits, 0, most.QueryPoWBits},
		{"fri.cap_height", p.CapHeight, 0, most.CapHeight},
	} {
		if c.v < c.lo || c.v > c.hi {
			return fmt.Errorf("%w: %s: %d, want %d to %d", ErrParams, c.name, c.v, c.lo, c.hi)
		}
	}
	return nil
}

// Schedule returns the log2 arities of the folding rounds for codewords of the given log
// heights (any order, repeats allowed): each round goes as far as MaxLogArity, the next
// lower input and the final height allow. A verifier demands this very schedule.
func (p *Params) Schedule(logHeights []int) []int {
	cur := 0
	for _, h := range logHeights {
		cur = max(cur, h)
	}
	stop := p.LogBlowup + p.LogFinalPolyLen
	var arities []int
	for cur > stop {
		a := min(p.MaxLogArity, cur-stop)
		for _, h := range logHeights {
			if h < cur {
				a = min(a, cur-h)
			}
		}
		arities = append(arities, a)
		cur -= a
	}
	return arities
}
