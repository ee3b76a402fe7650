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

// WithKeyProgress returns a wrapper of dev, on which to make a system's ordinary or compact key (see KeyKind). The
// wrapper calls report whenever the work has advanced, so that a worker can show the progress and can tell a slow key
// from a stalled one. report gets two fractions of the work: done is finished, and started is finished or under way.
// An extension counts as done only at its end, so the progress that is shown lies between the two.
func WithKeyProgress(s *system.System, dev device.Device, report func(done, started float64)) device.Device {
	// The walk is not run. It only gives the sizes of the key's tables and tree; 0 leaves them undivided (2^0 cosets).
	sizes := KeyPlan{Sys: s}.newWalk(0)
	var cells float64 // the number of values in the extended preprocessed columns
	for _, t := range sizes.tables {
		cells += math.Ldexp(float64(t.width), t.logLDE)
	}
	// KeyCost covers extending and hashing. The total adds a fixed cost and the compilation of the constraints.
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

// Extend implements device.Device. To report during the extension, it uses device.NewRecorded as a hook: that CPU
// device hands the tasks of each parallel loop to d.Run, and nothing is recorded. It is given at least two threads,
// because it would not divide its loops otherwise.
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
