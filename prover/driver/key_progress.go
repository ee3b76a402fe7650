package driver

import (
	"sync"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// keyReports is the least number of reports while the rows of a large key are hashed.
const keyReports = 256

// keyDevice is a device that reports how far it has come with a key.
type keyDevice struct {
	device.Device
	report func(done, begun float64)
	// The fractions of the work at which the extension and the hashing end. The constraints are compiled afterwards.
	extended, hashed float64
}

// FollowKey returns the device on which to make a system's ordinary key. It calls report, perhaps concurrently, whenever
// the work has advanced. The arguments are the fractions of the key that are done, and that are done or under way. They
// stay the same during the extension.
func FollowKey(s *system.System, dev device.Device, report func(done, begun float64)) device.Device {
	var extension float64
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		extension += extendCost * float64(int64(t.PrepWidth)*int64(t.PrepHeight())<<s.LogCosets())
	}
	commitment := max(KeyCost(s), extension)
	total := leastCost + commitment + compileCost*float64(Operations(s))
	return &keyDevice{dev, report, extension / total, commitment / total}
}

// Extend implements device.Device. A recorded CPU cuts its loops into tasks only if it has two workers or more.
func (d *keyDevice) Extend(f *field.Field, list []device.Extension) {
	device.NewRecorded(max(d.Workers(), 2), d).Extend(f, list)
}

// Run implements device.Recorder for the extension.
func (d *keyDevice) Run(n int, task func(i int)) {
	d.For(n, func(from, to int) {
		for i := from; i < to; i++ {
			task(i)
			d.report(0, d.extended)
		}
	})
}

// Tree implements device.Device. Its first loop hashes the rows, which is usually most of its work.
func (d *keyDevice) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	var mu sync.Mutex
	var loops float64 // guarded by mu; the loops that are done, with fractions
	advance := func(share float64) {
		mu.Lock()
		defer mu.Unlock()
		loops += share
		done := d.extended + min(loops, 1)*(d.hashed-d.extended)
		d.report(done, done)
	}
	loop := func(n int, body func(from, to int)) {
		piece := (n + keyReports - 1) / keyReports
		d.For(n, func(from, to int) {
			for ; from < to; from += piece {
				end := min(from+piece, to)
				body(from, end)
				advance(float64(end-from) / float64(n))
			}
		})
	}
	defer d.report(d.hashed, 1)
	return tree.Build(s, loop, base, mats, stop)
}
