package engine

import (
	"math"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// A cluster must know roughly how long a proof will take before it chooses a device for it. This file predicts the CPU
// time from the circuit and the heights of its traces. For each step of the prover, it multiplies a count (of rows,
// hashes, expression nodes and so on) by a unit cost. Cells adds the products up, and the cluster divides that sum by a
// device's measured speed.
//
// For example, take a trace of 2^20 rows and 100 columns over a 31-bit field, with blow-up 2, Keccak and no hiding. Its
// commitment has 2^21 rows. Each row costs:
//
//	extending   100·extendCost + matrixRowCost                    786 ns
//	hashing     3·keccakCost for its leaf, and 1 for a tree node  452 ns
//
// That makes 2.6 s, so this commitment adds 26 million to the result of Cells. A "cell" in that result is a unit of
// work (CellCost), and not an element of a trace.

// The unit costs, in nanoseconds of one AVX2 core. Only their ratios matter, because each device measures its own speed
// (calibration). cellFactor and productFactor (width.go) scale them to the size of a field element, and are 1 for 31-bit
// fields.
//
// Most are a least-squares fit to the CPU times of 47 circuits from cluster/test/prediction, each proved by a new device
// process. The costs of hashing were held fixed in the fit, because most of a calibration's work is grinding (proof of
// work). constraintCost and cacheMissCost were measured separately, on tables of 2^20 constraints or nodes.
const (
	// CellCost is the unit of the result of Cells. It is about the cost of one trace cell in a large proof of a
	// built-in circuit.
	CellCost = 100
	// baseCost is what a job costs however small it is: 2^16 cells, or about 6.6 ms.
	baseCost = CellCost << 16

	// The costs of cells include the page faults of their buffers.
	traceCellCost  = 11 * cellFactor          // reading, checking and interpolating a cell of a trace
	maskedCellCost = 17 * cellFactor          // drawing the mask for a cell of a hiding proof, and copying the cell
	extendCost     = 7.3 * cellFactor         // extending and opening one committed cell
	reextendCost   = 8.5 * cellFactor         // extending one cell again, for a quotient with more chunks than the blow-up
	matrixRowCost  = 56                       // one committed row of a matrix, however narrow the matrix is
	proofByteCost  = 86 * 4 / field.WordBytes // opening, encoding and verifying one byte of the proof

	// fractionCost is for computing the LogUp fraction of one lookup message in one row of a trace. It is multiplied by
	// the square of the extension's degree.
	fractionCost = 5.4 * productFactor

	// For each row of the quotient:
	quotientRowCost  = 36 * cellFactor      // times the degree of the extension
	nodeCost         = 0.44 * productFactor // for each node of the constraints' expression graph
	constraintCost   = 0.19 * productFactor // for each constraint, times the degree of the extension
	messageCost      = 0.4 * productFactor  // for each message of a lookup, times the square of the extension's degree
	messageFieldCost = 0.25 * productFactor // for each field of a message, times the degree of the extension

	// If evaluating a row keeps many values live (see LiveVectors), they exceed the processor's caches, and nodes wait
	// for their operands. Each node therefore costs up to cacheMissCost more: in proportion to the live values, and in
	// full from uncachedValues on.
	cacheMissCost, uncachedValues = 0.8, 1 << 18

	// compileCost is for each operation. The first job of a circuit on a device pays it.
	compileCost = 400

	keccakCost = 113 // one permutation
	// keccakTryCost is for one try of a proof of work. With Poseidon2, a try costs one permutation.
	keccakTryCost = 190
	// The costs of one block of SHA-256 with SHA-NI, and of BLAKE3. They are scaled from keccakCost by the kernels' times.
	sha256Cost, blake3Cost = 22, 17
	// blockTryCost is for one try of a proof of work with either of these hashes.
	blockTryCost = 34
)

// Cells returns the predicted work of a proof, in units of CellCost. It applies to built-in circuits as well as to
// users' circuits, so a device can time a built-in proof to calibrate its speed for both.
func Cells(s *system.System, logHeights []int) uint64 {
	h := hashCostsOf(s)
	cost := baseCost + rowsCost(s, logHeights, h) + h.powAttempt*GrindingTries(s, logHeights) +
		proofByteCost*float64(s.LeastProofBytes(logHeights)) + compileCost*float64(Operations(s))
	return uint64(min(cost/CellCost, 1<<62))
}

// CommittedCells returns only the work that grows with the heights. Its unit is not CellCost, but roughly the cost of
// one cell of a wide commitment.
func CommittedCells(s *system.System, logHeights []int) float64 {
	// An estimate, in nanoseconds like the costs above.
	const committedCellCost = 20
	return rowsCost(s, logHeights, hashCostsOf(s)) / committedCellCost
}

// rowsCost is the cost of all steps that go over rows.
func rowsCost(s *system.System, logHeights []int, h hashCosts) float64 {
	cost := commitmentsCost(s, logHeights, h) + foldsCost(s, logHeights, h)
	for i, logHeight := range logHeights {
		trace, lookups, quotient := tableCosts(s, i, logHeight)
		cost += trace + lookups + quotient
	}
	return cost
}

// GrindingTries returns the expected number of tries in all proofs of work of a proof.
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

// tableCosts returns the costs of reading a table's trace, of computing its lookup columns, and of evaluating its
// constraints. The last step covers the quotient's domain, which has 2^LogChunks rows for each row of the trace.
func tableCosts(s *system.System, table, logHeight int) (trace, lookups, quotient float64) {
	t, d := &s.Circuit.Tables[table], float64(s.Ext.D)
	node := nodeCost + cacheMissCost*min(1, float64(LiveVectors(s, t))/uncachedValues)
	row := quotientRowCost*d + node*float64(len(definition.ExpressionNodes(t))) + constraintCost*d*float64(len(t.Constraints)) + extendCost*float64(t.Periodic)
	trace = math.Ldexp(traceCellCost*float64(t.Width), logHeight)
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			lookups += math.Ldexp(fractionCost*d*d, logHeight)
			row += messageCost*d*d + messageFieldCost*d*float64(len(message.Fields))
		}
	}
	return trace, lookups, math.Ldexp(row, logHeight+s.Layout.Tables[table].LogChunks)
}

// commitmentsCost is the cost of extending and hashing all matrices. It includes the preprocessed columns, which the
// first job of a circuit on a device commits to.
func commitmentsCost(s *system.System, logHeights []int, h hashCosts) (cost float64) {
	for _, r := range s.Rounds(logHeights) {
		commit, reextend := roundCosts(s, r, logHeights, h)
		cost += commit + reextend
	}
	return cost
}

// roundCosts returns the costs of one round, which is a set of matrices under one Merkle tree. commit is for extending,
// masking and hashing them. reextend is for extending them further if the quotient's domain is larger.
func roundCosts(s *system.System, r system.Round, logHeights []int, h hashCosts) (commit, reextend float64) {
	var leafWidths [64]int // by log height; the matrices of one height share their leaves
	for _, m := range r.Mats {
		logRows := m.LogHeight + s.FRI.LogBlowup
		commit += math.Ldexp(extendCost*float64(m.Width)+matrixRowCost, logRows)
		// If the quotient needs more rows than are committed, the table's columns are extended again.
		if log := s.LogExtension(m.Table); log > s.LogCosets() && r.Kind != system.Quotient && r.Kind != system.Random {
			reextend += math.Ldexp(reextendCost*float64(m.Width), logHeights[m.Table]+log)
		}
		if s.Hides() {
			commit += math.Ldexp(maskedCellCost*float64(m.Width), m.LogHeight)
		}
		leafWidths[logRows] += m.Width + s.Hiding().Salt
	}
	for logRows, width := range leafWidths {
		if width > 0 {
			commit += h.treeCost(logRows, width)
		}
	}
	return commit, reextend
}

// foldsCost is the cost of FRI's own trees.
func foldsCost(s *system.System, logHeights []int, h hashCosts) (cost float64) {
	logRows := slices.Max(logHeights) + s.LogCosets()
	for _, arity := range s.Arities(logHeights) {
		logRows -= arity
		cost += h.treeCost(logRows, s.Ext.D<<arity+s.Hiding().FoldSalt)
	}
	return cost
}

// hashCosts are the costs of a system's hash functions.
type hashCosts struct {
	leaf, node, powAttempt float64 // one permutation of a leaf, one inner node, and one try of a proof of work
	rate                   int     // the elements that one permutation of a leaf absorbs
	padding                int     // the elements that are appended to a leaf
}

func hashCostsOf(s *system.System) hashCosts {
	if !s.Hash.Algebraic() {
		return byteHashCostsOf(s)
	}
	// element is the cost of a permutation for each element of its width.
	p, element := s.Protocol(), poseidon2Cost(s.Ext.Base)
	if p.Permutations != nil {
		// The protocol has its own permutations. Scale the cost by the largest ratio of their rounds to the standard
		// rounds.
		var slowest float64
		for _, own := range p.Permutations.All() {
			slowest = max(slowest, weightedRounds(own)/weightedRounds(poseidon2.New(own.Field(), own.Width())))
		}
		element *= slowest
	}
	// A leaf's sponge has a capacity of one digest, and the rest of its width is the rate.
	leaf := s.Hash.LeafWidth()
	return hashCosts{element * float64(leaf), element * float64(s.Hash.NodeWidth()), element * float64(p.Challenger.Width()), leaf - poseidon2.DigestLen, 0}
}

// byteHashCostsOf is hashCostsOf without Poseidon2. The trees and the transcript may have different hashes.
func byteHashCostsOf(s *system.System) hashCosts {
	// Keccak-256 absorbs 136 bytes at a time, and the other hashes 64. SHA-256 appends a marker and an 8-byte length.
	const keccakRate, blockRate, sha256Padding = 136 / field.WordBytes, 64 / field.WordBytes, 1 + 8/field.WordBytes
	try := float64(blockTryCost)
	if s.Protocol().Challenger == challenger.Keccak256 {
		try = keccakTryCost
	}
	switch s.Hash {
	case merkle.SHA256: // The padding of a node is a second block.
		return hashCosts{sha256Cost, 2 * sha256Cost, try, blockRate, sha256Padding}
	case merkle.BLAKE3:
		return hashCosts{blake3Cost, blake3Cost, try, blockRate, 0}
	}
	return hashCosts{keccakCost, keccakCost, try, keccakRate, 0}
}

// weightedRounds counts a permutation's rounds. A partial round takes about a third of the time of a full round.
func weightedRounds(p *poseidon2.Perm) float64 {
	return float64(2*p.FullRoundsHalf()) + float64(p.PartialRounds())/3
}

// treeCost is the cost of hashing rows of the given width, with one node for each row.
func (h hashCosts) treeCost(logRows, width int) float64 {
	return math.Ldexp(h.leaf*float64((width+h.padding+h.rate-1)/h.rate)+h.node, logRows)
}

// Operations bounds the length of a system's compiled programs.
func Operations(s *system.System) (n int64) {
	for i := range s.Circuit.Tables {
		n += capability.Operations(s, i)
	}
	return n
}

// LiveVectors estimates how many values of one row an evaluator of a table holds at once.
// It counts the live intermediate results, each message's fields and an allowance of four extension elements, the
// current and the next row of each column, and the periodic columns.
func LiveVectors(s *system.System, t *air.Table) int {
	peak := liveNodes(t.Nodes)
	for _, l := range t.Lookups {
		for _, message := range l.Tuples {
			peak += len(message.Fields) + 4*s.Ext.D
		}
	}
	return peak + 2*(t.Width+t.PrepWidth) + t.Periodic
}

// liveNodes returns the largest number of intermediate results that are live at once, if the nodes are evaluated in
// order. A result is live from its operation until its last use. The function walks backwards, so it meets the last use
// first. One byte for each node keeps the random accesses within the processor's caches.
func liveNodes(nodes []air.Node) (peak int) {
	unread := make([]uint8, len(nodes)) // 1 for an operation of which the walk has not yet met a use
	for i := range nodes {
		if !nodes[i].Op.Leaf() {
			unread[i] = 1
		}
	}
	live := 0
	read := func(id int32) {
		live += int(unread[id])
		unread[id] = 0
	}
	for i := len(nodes) - 1; i >= 0; i-- {
		n := &nodes[i]
		if n.Op.Leaf() {
			continue
		}
		read(n.A)
		if n.Op != air.OpNeg {
			read(n.B)
		}
		peak = max(peak, live)
		live -= 1 - int(unread[i]) // Node i is not live before it is computed. An unused node was never counted.
	}
	return peak
}

// KeyCost is the cost of committing to the preprocessed columns, in nanoseconds of one core.
func KeyCost(s *system.System) float64 {
	heights := keyHeights(s)
	for _, r := range s.BriefRounds(heights) {
		if r.Kind == system.Preprocessed {
			commit, _ := roundCosts(s, r, heights, hashCostsOf(s))
			return commit
		}
	}
	return 0
}
