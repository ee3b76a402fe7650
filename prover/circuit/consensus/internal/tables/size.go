package tables

import (
	"math/bits"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
)

// ConsensusSize holds the capacities of the circuit, which a variant fixes.
type ConsensusSize struct {
	Validators int // of the set, a multiple of VoterWords; all may vote
	Witnesses  int // witness commitments
	Reputation int // reputation roots
}

// The tables, in the order of the circuit.
const (
	TableVote = iota // holds all public values
	TableChains
	TablePath
	TableSponge
	TableP2
	tableCount
)

// LogHeights is the log2 of every table's height. A variant has one vector.
//
// The low-degree test stops at every height that a table has. So sponge, which could be half
// as tall, is as tall as path; from there to vote it folds by eight at once.
func (s ConsensusSize) LogHeights() []int {
	path := max(ceilLog2(s.Validators*pathRows), ceilLog2(s.spongeRows()))
	return []int{
		TableVote:   max(ceilLog2(s.Validators+s.Witnesses+s.Reputation), gadget.Range8LogHeight),
		TableChains: ceilLog2(s.Validators * xmss.RunRows),
		TablePath:   path,
		TableSponge: path,
		TableP2:     ceilLog2(s.permutations()),
	}
}

func ceilLog2(n int) int { return bits.Len(uint(n - 1)) }

// pathRows are the rows of path that a vote takes: those of its signature's leaf and of its
// VRF secret.
const pathRows = signature.Depth + 1 + vrf.Depth + 1

func blocks(elements int) int { return (elements + gadget.Rate - 1) / gadget.Rate }

// spongeRows bounds the blocks that Sponge absorbs.
func (s ConsensusSize) spongeRows() int {
	const vote = 2 + outputLen/gadget.Rate
	return s.Validators*(validator.RecordBlocks+vote) + max(s.Witnesses, 1) + max(s.Reputation, 1) + blocks(voteLen) + blocks(inputLen)
}

// permutations bounds the different permutations of any witness: beside those of Sponge, a
// vote needs its signature's digest, its VRF commitment and the nodes of two paths.
func (s ConsensusSize) permutations() int {
	return s.spongeRows() + s.Validators*(2+signature.Depth+vrf.Depth)
}

// Rows of vote: the set, the witness commitments, the reputation roots. Where the set ends,
// three sums stand beside the commitments.
func (s ConsensusSize) witnessRow() int    { return s.Validators }
func (s ConsensusSize) reputationRow() int { return s.witnessRow() + s.Witnesses }

// Sum is one of the three sums.
type Sum int

// The sums, in the order of their rows.
const (
	Total   Sum = iota // power of the set
	Support            // power of those who voted
	Margin             // by how much three times the support is more than twice the total, less one
	sums
)

// sumRow is the row with a sum's bytes; the next one has the carries.
func (s ConsensusSize) sumRow(which Sum) int { return s.Validators + 2*int(which) }

// bytes is how many there are.
const bytes = 1 << gadget.Range8LogHeight

// Preprocessed columns of vote: what a row is for.
const (
	prepSet        = iota // place of a validator
	prepWitness           // place of a witness commitment
	prepReputation        // place of a reputation root
	prepIndex             // the first block of the place in the list's message
	prepStart             // the place is the first
	prepByte              // some value below 256; all are there
	prepSum               // the bytes of the first sum; the others follow
	prepWidth      = prepSum + int(sums)
)

func (s ConsensusSize) preprocessed() []field.Elem {
	one := gadget.Field.One()
	values := make([]field.Elem, prepWidth<<s.LogHeights()[TableVote])
	for i := range len(values) / prepWidth {
		values[i*prepWidth+prepByte] = gadget.Field.FromUint(uint64(i % bytes))
	}
	list := func(column, from, n, blocks int) {
		for i := range n {
			row := values[(from+i)*prepWidth:]
			row[column], row[prepIndex] = one, gadget.Field.FromUint(uint64(i*blocks))
		}
		values[from*prepWidth+prepStart] = one
	}
	list(prepSet, 0, s.Validators, validator.RecordBlocks)
	list(prepWitness, s.witnessRow(), s.Witnesses, 1)
	list(prepReputation, s.reputationRow(), s.Reputation, 1)
	for which := range sums {
		values[s.sumRow(which)*prepWidth+prepSum+int(which)] = one
	}
	return values
}
