package driver

import (
	"math"
	"sync"
	"sync/atomic"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// keyReportsMin is the least number of reports while the rows of a large key are hashed.
const keyReportsMin = 256

// keyProgressDevice wraps a device to report progress while a proving key is made. Making a key consists mostly of
// calls of Extend and Tree, so the wrapper divides these calls into small tasks, and reports after each task.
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

// WithKeyProgress returns a wrapper of dev, on which to make a system's ordinary or compact key. The wrapper calls
// report whenever the work has advanced, with two fractions of the work: done is finished, and started is finished or
// under way. During an extension, the calls repeat the same fractions, and only show that the work goes on.
func WithKeyProgress(s *system.System, dev device.Device, report func(done, started float64)) device.Device {
	// Divide the key's predicted cost into extending, hashing and compiling the constraints. A cell is one value of the
	// extended preprocessed columns, and w describes those columns as a single coset.
	w := KeyPlan{Sys: s}.newWalk(0)
	var cells float64
	for _, t := range w.tables {
		cells += math.Ldexp(float64(t.width), t.logLDE)
	}
	hashing := max(KeyCost(s)-extendCost*cells, 0)
	total := baseCost + extendCost*cells + hashing + compileCost*float64(Operations(s))
	leaves := 1 << w.logLeaves()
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

// Extend implements device.Device. To report during the extension, it uses a CPU device from device.NewRecorded, which
// hands each of its parallel loops to d.Run as a list of tasks. That device is given at least two threads, because it
// would not divide its loops otherwise.
func (d *keyProgressDevice) Extend(f *field.Field, list []device.Extension) {
	var share float64
	for _, e := range list {
		share += d.perCell * float64(len(e.Rows.Values))
	}
	d.advance(0, share)
	device.NewRecorded(max(d.Workers(), 2), d).Extend(f, list)
	d.advance(share, 0)
}

// Run implements device.Recorder for the extension.
func (d *keyProgressDevice) Run(n int, task func(i int)) {
	d.For(n, func(from, to int) {
		for i := from; i < to; i++ {
			task(i)
			d.advance(0, 0)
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
		piece := (n + keyReportsMin - 1) / keyReportsMin
		d.For(n, func(from, to int) {
			for ; from < to; from += piece {
				end := min(from+piece, to)
				body(from, end)
				d.advance(perItem*float64(end-from), 0)
			}
		})
	}
	t := tree.Build(s, loop, base, mats, stop)
	d.leavesLeft -= maxHeight(mats)
	if d.leavesLeft == 0 { // All remaining work, the compilation of the constraints, counts as under way.
		d.advance(0, 1)
	}
	return t
}
