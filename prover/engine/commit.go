package engine

import (
	"sync"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// A cosetWalk computes the Merkle commitment to the preprocessed columns, when a proving key is built or exported.
//
// The commitment covers the columns' low-degree extension (LDE), which may be too large to hold at once. The walk
// therefore divides the rows into 2^logCosets equal ranges, and computes and hashes one range at a time. The rows are in
// bit-reversed order, so each range is a coset, which an NTT can compute without the others. With logCosets = 2:
//
//	           commitment           returned by run
//	    /      /       \      \
//	tree 0  tree 1  tree 2  tree 3  passed to cosetSink.takeSubtree
//	rows 0  rows 1  rows 2  rows 3  computed by the cosetSource, in the order 3, 2, 1, 0
//
// The caller supplies the rows through a cosetSource, and chooses what to keep through a cosetSink. For example, an
// export writes out the rows and the levels of the tree, whereas a mere computation of the commitment keeps nothing.
type cosetWalk struct {
	sys       *system.System
	tables    []keyTable
	logCosets int
	// importedNodes, unless it is nil, is a level of the tree that was computed earlier, so that the leaves need not be
	// hashed. It lies logLeafGroup levels above the leaves (see KeyExchange.Nodes).
	importedNodes []merkle.Digest
}

// A cosetSource returns the rows of a coset, by table. It is called once for each coset, from the last coset to the first.
type cosetSource func(coset int) []matrix.Matrix

// A cosetSink receives the results of a walk. Its functions may be nil, and their calls do not overlap. An error ends the walk.
type cosetSink struct {
	// beforeCoset is called before each coset.
	beforeCoset func(done, cosets int) error
	// onRows receives the rows of a coset without their salts. It runs concurrently with their hashing.
	onRows func(coset int, ldes []matrix.Matrix)
	// onLevel receives every node of the tree once, up to the root, in ranges that it must not keep. The leaves have depth 0.
	onLevel func(depth, first int, nodes []merkle.Digest)
	// takeSubtree takes over the subtree of a coset, which ends at the Merkle cap or at the coset's root.
	takeSubtree func(coset int, t *tree.Tree)
	// afterCoset is called after each coset, before the source overwrites its rows. The last call follows the root.
	afterCoset func(coset int) error
}

// newWalk returns the walk over the plan's tables in 2^logCosets cosets.
func (p KeyPlan) newWalk(logCosets int) cosetWalk {
	return cosetWalk{sys: p.Sys, tables: p.tables(), logCosets: logCosets}
}

// run commits to all cosets, and returns the levels of the tree above the subtrees. The top level is the commitment.
// The caller must release the tree.
func (w cosetWalk) run(dev device.Device, source cosetSource, sink cosetSink) (*tree.Tree, error) {
	cosets, capWidth := 1<<w.logCosets, 1<<merkle.LogCap(w.sys.FRI.CapHeight, w.logLeaves())
	// The commitment is the Merkle cap, the level that has capWidth nodes. Each subtree ends at its share of that level:
	// with 4 cosets and a cap of 8 nodes, topWidth is 2. With a cap of 2 nodes, each subtree ends at its root, and the
	// final call of dev.Tree hashes the 4 roots into the cap.
	topWidth := max(1, capWidth>>w.logCosets)
	tops, roots := make([]merkle.Digest, topWidth*cosets), make([]merkle.Digest, cosets)
	for done := range cosets {
		coset := cosets - 1 - done
		if sink.beforeCoset != nil {
			if err := sink.beforeCoset(done, cosets); err != nil {
				return nil, err
			}
		}
		t := w.hashCoset(dev, coset, source(coset), topWidth, sink, &roots[coset])
		copy(tops[coset*topWidth:], t.Top())
		if sink.takeSubtree != nil {
			sink.takeSubtree(coset, t)
		} else {
			t.Release()
		}
		if coset == 0 && sink.onLevel != nil { // Coset 0 comes last, so all roots are known.
			w.emitTopLevels(roots, sink)
		}
		if sink.afterCoset != nil {
			if err := sink.afterCoset(coset); err != nil {
				return nil, err
			}
		}
	}
	return dev.Tree(w.sys.Suite(), tops, nil, capWidth), nil
}

// hashCoset builds the subtree of a coset, up to the level that has topWidth nodes. If the sink has onLevel, hashCoset
// also stores the coset's root in *root.
func (w cosetWalk) hashCoset(dev device.Device, coset int, ldes []matrix.Matrix, topWidth int, sink cosetSink, root *merkle.Digest) *tree.Tree {
	var leaves []matrix.Matrix
	for m, t := range w.tables {
		leaves = t.appendSalted(w.sys, leaves, ldes[m], coset*ldes[m].Height())
	}
	var rowsSent sync.WaitGroup
	defer rowsSent.Wait()
	if sink.onRows != nil {
		rowsSent.Go(func() { sink.onRows(coset, ldes) })
	}
	suite, leafCount := w.sys.Suite(), 1<<(w.logLeaves()-w.logCosets)
	// There are three ways to build the subtree: on the CPU if the sink wants every level, from the imported nodes if
	// they do not lie above the subtree's top, and otherwise on the device.
	switch importedWidth := leafCount >> logLeafGroup; {
	case sink.onLevel != nil:
		return tree.BuildVisited(suite, dev.For, leaves, topWidth, func(level []merkle.Digest) {
			rowsSent.Wait() // The sink's calls must not overlap.
			sink.onLevel(ntt.Log(leafCount/len(level)), coset*len(level), level)
			*root = level[0] // The last level has only the root.
		})
	case w.importedNodes != nil && importedWidth >= topWidth:
		return tree.Rebuild(suite, dev.For, w.importedNodes[coset*importedWidth:][:importedWidth], leaves, topWidth)
	}
	return dev.Tree(suite, nil, leaves, topWidth)
}

// emitTopLevels passes the levels above the cosets' roots to the sink. Every table has a row in each coset, so no rows
// enter these levels.
func (w cosetWalk) emitTopLevels(level []merkle.Digest, sink cosetSink) {
	for len(level) > 1 {
		parents := make([]merkle.Digest, len(level)/2)
		w.sys.Suite().CompressPairs(parents, level)
		level = parents
		sink.onLevel(w.logLeaves()-ntt.Log(len(level)), 0, level)
	}
}

// logLeaves is the log of the width of the whole tree.
func (w cosetWalk) logLeaves() (log int) {
	for _, t := range w.tables {
		log = max(log, t.logLDE)
	}
	return log
}

// logRows is the log of a table's rows in each coset.
func (w cosetWalk) logRows(t keyTable) int { return t.logLDE - w.logCosets }

// shift returns the first point of a coset of a table's LDE. With the field's generator g and the LDE's root of unity
// r, four cosets begin at g, g·r^2, g·r and g·r^3, because the order is bit-reversed.
func (w cosetWalk) shift(t keyTable, coset int) field.Elem {
	f := w.sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(t.logLDE), uint64(field.ReverseBits(coset, w.logCosets))))
}

// appendSalted appends rows of a table's LDE, which begin at row first, and their salts if there are any.
func (t keyTable) appendSalted(s *system.System, leaves []matrix.Matrix, rows matrix.Matrix, first int) []matrix.Matrix {
	leaves = append(leaves, rows)
	if salt := s.Hiding().Salt; salt > 0 {
		leaves = append(leaves, matrix.Matrix{Width: salt, Values: s.PrepSalts[t.index]}.Rows(first, first+rows.Height()))
	}
	return leaves
}

// walkMemory is the predicted memory of a walk in bytes, excluding the preprocessed columns themselves.
type walkMemory struct {
	rows, subtree int64 // of one coset
	transforms    int64 // the scratch memory and the constants of the NTTs
}

func (m walkMemory) total() int64 { return m.rows + m.subtree + m.transforms }

// memory predicts the memory of the walk, for a device with that many threads.
func (w cosetWalk) memory(workers int) (m walkMemory) {
	if len(w.tables) == 0 {
		return m
	}
	// The NTTs need scratch memory and constants. Each amount has two upper bounds, of which the smaller counts:
	//
	//	           first bound              second bound
	//	scratch    the sum over the tables  the threads, times the most that one thread needs
	//	constants  the sum over the tables  the limit of their cache, plus the most that are in use at once
	var scratch, threadScratchMax, constants, constantsInUse int64
	for _, t := range w.tables {
		logRows := w.logRows(t)
		logValues := min(t.logHeight, logRows) // the log size of one NTT, as a coset may be shorter than the table
		all, each := extensionScratch(t.width, logValues, logRows-logValues, workers)
		scratch += all
		threadScratchMax = max(threadScratchMax, each)
		// Each coset has constants of its own. The cache keeps those of earlier cosets, up to its limit.
		constants += ntt.ConstantBytes(logValues) + ntt.ConstantBytes(t.logLDE)
		constantsInUse = max(constantsInUse, ntt.ConstantBytes(logValues)+ntt.ConstantBytes(logRows))
		m.rows += memory.Size(field.ElemWords * t.width << logRows)
	}
	m.transforms = min(scratch, int64(workers)*threadScratchMax) + min(constants, ntt.MaxConstantBytes+constantsInUse)
	m.subtree = tree.KeptBytes(1 << (w.logLeaves() - w.logCosets))
	return m
}

// extensionScratch returns the scratch memory with which a CPU extends a matrix of 2^log rows to 2^logCosets cosets, in
// total and for each thread. An NTT that works in blocks of rows needs no buffer of the matrix's height.
func extensionScratch(width, log, logCosets, workers int) (all, each int64) {
	if ntt.InBlocks(width, log, workers) {
		each = int64(ntt.BlockBytes(log))
		return int64(workers) * each, each
	}
	return int64(ntt.ScratchBytes(width, log, logCosets, workers)), int64(ntt.ScratchBytes(width, log, logCosets, 1))
}
