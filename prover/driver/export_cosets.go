package driver

import (
	"rpp-node/prover/device"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard/divided"
)

// ExportCommitment passes the preprocessed commitment to write, as Exporting describes, without building a key. It holds
// one coset at a time. It calls begin before each coset, and ends with the first error of that function.
func (p KeyPlan) ExportCommitment(dev device.Device, write func(part int, offset int64, data []byte), begin func(done, cosets int) error) error {
	s, f, b := p.Sys, p.Sys.Ext.Base, p.Sys.FRI.LogBlowup
	tables, out := p.tables(), p.Exporting(dev, write)
	steps := make([]device.Extension, len(tables))
	for m, t := range tables {
		rows := divided.Values(s, t.index, 0, dev.For)
		defer rows.Put()
		steps[m] = device.Extension{Rows: rows, Values: rows, Order: ntt.Natural, From: f.One()}
	}
	// Each coset takes the place of the previous coset, from which it is computed. An exporter needs the last coset first.
	for done := range 1 << b {
		if err := begin(done, 1<<b); err != nil {
			return err
		}
		coset := 1<<b - 1 - done
		var leaves []matrix.Matrix
		for m, t := range tables {
			steps[m].Shift = t.shift(s, coset)
			leaves = t.appendSalted(s, leaves, steps[m].Rows, coset<<t.logHeight)
		}
		dev.Extend(f, steps)
		out.Tree(s.Suite(), nil, leaves, 1).Release()
		for m := range steps {
			steps[m].Order, steps[m].From = ntt.Reversed, steps[m].Shift
		}
	}
	return nil
}
