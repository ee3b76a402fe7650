package machine

import "rpp-node/prover/circuit/bench"

// Unit is a kind of unit.
type Unit int

// The units, in the order of their columns.
const (
	UnitALU Unit = iota
	UnitPack
	UnitNode
	UnitSponge
	UnitDot
	Units // how many there are
)

func (u Unit) String() string { return [...]string{"alu", "pack", "node", "sponge", "dot"}[u] }

// Lanes is the number of operations of the unit in one row.
func (u Unit) Lanes() int { return units[u].lanes }

// portColumns is the number of preprocessed columns of a port: its address, and how often it sends
// its message, which is 1 for a reader and minus the number of readers for a writer. An operand that
// is always read has only an address.
const portColumns = 2

// Preprocessed columns of an ALU lane. Its main columns are A, B, C and Out.
const (
	aluA         = 0
	aluB         = aluA + portColumns
	aluC         = aluB + 1
	aluOut       = aluC + 1
	aluProduct   = aluOut + portColumns
	aluOfA       = aluProduct + 1
	aluOfC       = aluOfA + 1
	aluConstant  = aluOfC + 1
	aluPrepWidth = aluConstant + 1
)

// Columns of the pack unit. Its first main columns are X.
const (
	packIndex = BlockLen // main
	packCount = packIndex + 1
	packWidth = packCount + 1

	packX         = 0 // preprocessed
	packParts     = packX + portColumns
	packIndexPort = packParts + BlockLen*portColumns
	packList      = packIndexPort + portColumns
	packAsks      = packList + 1
	packPrepWidth = packAsks + 1
)

// Preprocessed columns of the node unit. Its main columns are the permutation and then the bit.
const (
	nodeCurrent   = 0
	nodeBit       = 1
	nodeSibling   = 2
	nodeOut       = nodeSibling + portColumns
	nodePrepWidth = nodeOut + portColumns
)

// Preprocessed columns of the sponge unit. Its main columns are the permutation.
const (
	spongeIn        = 0
	spongeOut       = spongeIn + SpongeCells*portColumns
	spongeLength    = spongeOut + SpongeCells*portColumns
	spongePrepWidth = spongeLength + 1
)

// Columns of the dot unit, which applies Horner's rule to dotTerms elements at a time. Its main
// columns are the 16 elements, α to α^4, and the sum before and after each step.
const (
	dotTerms = 4
	dotSteps = Rate / dotTerms

	dotPowers = Rate // main
	dotSums   = dotPowers + dotTerms*Degree
	dotWidth  = dotSums + (dotSteps+1)*Degree

	dotValues    = 0 // preprocessed
	dotAlpha     = dotValues + RateCells
	dotSum       = dotAlpha + 1
	dotOut       = dotSum + 1
	dotMask      = dotOut + portColumns
	dotPrepWidth = dotMask + Rate
)

// dotElement is the element that a step weighs with α^term. The highest elements come first.
func dotElement(step, term int) int { return (dotSteps-1-step)*dotTerms + term }

// listAddresses is the address of the first entry of all lists. It lies above every cell.
const listAddresses = 1 << 29

var (
	nodeColumns   = bench.NewPermutation(Field, 2*BlockLen)
	spongeColumns = bench.NewPermutation(Field, SpongeCells*BlockLen)

	units = [Units]struct{ lanes, main, prep int }{
		UnitALU:    {4, 4 * Degree, aluPrepWidth},
		UnitPack:   {1, packWidth, packPrepWidth},
		UnitNode:   {1, nodeColumns.Width() + 1, nodePrepWidth},
		UnitSponge: {1, spongeColumns.Width(), spongePrepWidth},
		UnitDot:    {1, dotWidth, dotPrepWidth},
	}

	// Width and PrepWidth are the numbers of main and preprocessed columns.
	Width, PrepWidth = Units.offsets(0)
)

// offsets returns the first main and the first preprocessed column of a lane.
func (u Unit) offsets(lane int) (main, prep int) {
	for _, before := range units[:u] {
		main, prep = main+before.lanes*before.main, prep+before.lanes*before.prep
	}
	if lane > 0 {
		main, prep = main+lane*units[u].main, prep+lane*units[u].prep
	}
	return main, prep
}
