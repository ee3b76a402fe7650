package engine

import (
	"math"
	"sync"
	"sync/atomic"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// keyReportsMin is the least number of reports while the rows of a large key are hashed.
const keyReportsMin = 256

// keyProgressDevice reports progress while a proving key is made. The code that makes a key has no progress callback,
// but it spends most of its time in two methods of its device: Extend, which computes the low-degree extension of the
// preprocessed columns, and Tree, which hashes the rows. This wrapper overrides both, and reports from their loops.
//
// A report has two fractions of the total work, because an extension does not say how far it has come. For example, if
// one extension is 30% of the work and one tree is 60%, the reports are:
//
//	                       done         started
//	during Extend          0            0.3
//	after Extend           0.3          0.3
//	while rows are hashed  0.3 to 0.9   the same as done
//	after the last Tree    0.9          1
type keyProgressDevice struct {
	device.Device
	report func(done, started float64)
	// These are the fractions of the work that extending one cell and hashing one leaf take.
	perCell, perLeaf float64
	leavesLeft       int // the leaves of the key's Merkle tree that are not yet hashed

	mu sync.Mutex // guards done and started, and serialises the calls of report
	// done is the fraction of the work that is finished, and started is the fraction that is finished or under way.
	done, started float64
}

// WithKeyProgress returns a wrapper of dev, on which to make a system's ordinary or compact key (see KeyKind). The
// wrapper calls report whenever the work has advanced, so that a worker can show the progress and can tell a slow key
// from a stalled one. report gets two fractions of the work: done is finished, and started is finished or under way.
func WithKeyProgress(s *system.System, dev device.Device, report func(done, started float64)) device.Device {
	// A cosetWalk is what commits to a key's columns. This one is not run: it only gives the sizes of the tables and tree.
	sizes := KeyPlan{Sys: s}.newWalk(0 /* logCosets */)
	var cells float64 // the number of values in the extended preprocessed columns
	for _, t := range sizes.tables {
		cells += math.Ldexp(float64(t.width), t.logLDE)
	}
	// Divide the estimated cost into shares. KeyCost is that of extending and hashing, so hashing is what remains of it.
	// The total also has a fixed cost and the compilation of the constraints, which are never reported as done.
	hashing := max(KeyCost(s)-extendCost*cells, 0)
	total := baseCost + extendCost*cells + hashing + compileCost*float64(Operations(s))
	leaves := 1 << sizes.logLeaves()
	return &keyProgressDevice{Device: dev, report: report, perCell: extendCost / total, perLeaf: hashing / total / float64(leaves), leavesLeft: leaves}
}

// advance reports that a further fraction of the work is done, and that a fraction beyond it is under way.
func (d *keyProgressDevice) advance(done, underWay float64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.done += done
	d.started = min(max(d.started, d.done+underWay), 1)
	d.report(d.done, d.started)
}

// Extend implements device.Device. A plain device would be silent until the whole extension is finished. Extend
// therefore uses device.NewRecorded, a CPU device that lets its caller run the tasks of each parallel loop, here in
// d.Run. That device is given at least two threads, because it would not divide its loops into tasks otherwise.
func (d *keyProgressDevice) Extend(f *field.Field, list []device.Extension) {
	var share float64
	for _, e := range list {
		share += d.perCell * float64(len(e.Rows.Values))
	}
	d.advance(0 /* done */, share)
	device.NewRecorded(max(d.Workers(), 2), d).Extend(f, list)
	d.advance(share, 0 /* underWay */)
}

// Run implements device.Recorder, although it records nothing. It runs the tasks of one of Extend's loops on the wrapped
// device, and reports after each task.
func (d *keyProgressDevice) Run(n int, task func(i int)) {
	d.For(n, func(from, to int) {
		for i := from; i < to; i++ {
			task(i)
			d.advance(0, 0) // This repeats the last fractions, as a sign of life.
		}
	})
}

// Tree implements device.Device. The first parallel loop of tree.Build hashes the rows, which is usually most of the
// work, so the tree's whole share of the progress is credited to that loop.
func (d *keyProgressDevice) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	share := d.perLeaf * float64(maxHeight(mats))
	var loops atomic.Int32
	loop := func(n int, body func(from, to int)) {
		var perItem float64
		if loops.Add(1) == 1 {
			perItem = share / float64(n)
		}
		itemsPerReport := (n + keyReportsMin - 1) / keyReportsMin
		d.For(n, func(from, to int) {
			for ; from < to; from += itemsPerReport {
				end := min(from+itemsPerReport, to)
				body(from, end)
				d.advance(perItem*float64(end-from), 0)
			}
		})
	}
	t := tree.Build(s, loop, base, mats, stop)
	d.leavesLeft -= maxHeight(mats)
	if d.leavesLeft == 0 { // All remaining work, the compilation of the constraints, counts as under way.
		d.advance(0 /* done */, 1 /* underWay */)
	}
	return t
}
