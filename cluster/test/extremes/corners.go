package extremes

import (
	"iter"
	"math/rand/v2"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit/registered"
)

// plain is a scheme whose proofs are small, so that no job is refused early.
var plain = scheme{format: 8, modulus: koalaBear, degree: 4, hash: keccakBytes, challenger: keccak256, logBlowup: 1, logArity: 1, queries: 1}

func fixedDice() dice { return dice{rand.New(rand.NewPCG(0, 0))} }

// WithValues returns the body of a small circuit that has so many bytes of values, which must be a multiple of 1 MiB.
func WithValues(bytes int) []byte {
	const logRows = 18
	return assemble(fixedDice(), plain, []table{{width: 1, prepWidth: bytes / 4 >> logRows, logRows: logRows, nodes: 1, constraints: 1}}, true).Body
}

// MostChunks has the most tables and chunks at the highest blow-up, in a body of a few kilobytes.
func MostChunks() Case {
	s := plain
	s.logBlowup = registered.MaxLogBlowup
	return assemble(fixedDice(), s, chunky(table{width: 1, nodes: 1, constraints: 1}), true)
}

func chunky(t table) []table {
	tables := slices.Repeat([]table{t}, registered.MaxTables)
	for i := range tables {
		for tables[i].logRows = 5 + i%8; registered.MaxTables<<tables[i].logChunks < definition.MaxChunks; {
			tables[i].logChunks++
		}
	}
	return tables
}

// Corners returns cases that combine several limits, which random cases rarely do.
func Corners() iter.Seq[Case] {
	return func(yield func(Case) bool) {
		for _, c := range corners() {
			if !yield(assemble(fixedDice(), c.scheme, c.tables, c.committed)) {
				return
			}
		}
	}
}

type corner struct {
	scheme    scheme
	tables    []table
	committed bool
}

func corners() []corner {
	slow := plain
	slow.modulus, slow.degree, slow.hash, slow.challenger = goldilocks, 2, merkle.Poseidon2W8, challenger.Duplex8
	slow.fullRounds, slow.partialRounds = registered.MaxFullRounds, registered.MaxPartialRounds
	hiding := slow
	hiding.logBlowup, hiding.codewords = registered.MaxLogBlowup, slow.degree
	graph := table{width: 1, logRows: 4, nodes: registered.MaxNodes, graph: constants, constraints: registered.MaxConstraints * 15 / 16, lookups: 1, messages: 1}
	share := graph
	share.nodes, share.constraints = graph.nodes/registered.MaxTables, graph.constraints/registered.MaxTables
	share.periodic = registered.MaxColumns/registered.MaxTables - 1
	messages := table{width: 1, nodes: 1, constraints: 1, lookups: 21, messages: 1 << 16} // beyond the limit on operations
	cases := []corner{{slow, []table{graph}, true}, {hiding, chunky(share), true}, {plain, []table{messages}, true}}
	// A voter computes the missing commitment of the smaller of these definitions, and refuses the larger definitions.
	blake := plain
	blake.hash, blake.logBlowup = merkle.BLAKE3, registered.MaxLogBlowup
	for _, s := range []scheme{plain, blake, slow, hiding} {
		for logExtension := 14; logExtension <= 23; logExtension++ {
			narrow := table{width: 1, prepWidth: 1, logRows: logExtension - s.logBlowup - s.logMasking(), logChunks: 1, nodes: 1, constraints: 1}
			wide, large := narrow, graph
			wide.prepWidth, wide.logRows = 32, narrow.logRows-5
			large.prepWidth, large.logRows, large.logChunks = 1, narrow.logRows, 1
			cases = append(cases, corner{s, []table{narrow}, false}, corner{s, slices.Repeat([]table{wide}, 4), false})
			if logExtension < 20 && s.logBlowup == 1 {
				cases = append(cases, corner{s, []table{large}, false})
			}
		}
	}
	return cases
}
