package stark_test

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// proveDesign proves the same witness of a design in every call.
func proveDesign(t *testing.T, d shapetest.Design, k *stark.Key, o stark.Options) []byte {
	t.Helper()
	w := engine.NewWitness(k.Sys, d.Statement(), d.Traces(rand.New(rand.NewPCG(1, 2))), &[32]byte{1})
	o.Plan = shard.DefaultPlan()
	proof, err := engine.ProveUnchecked(k, w, o)
	if err != nil {
		t.Fatal(err)
	}
	return proof
}

// watchedDevice counts the extensions of the matrix with the given width.
type watchedDevice struct {
	device.Device
	width      int
	extensions int
	held       []field.Elem // its rows after the latest change of coset
}

func (d *watchedDevice) Extend(f *field.Field, list []device.Extension) {
	if e := list[0]; e.Rows.Width == d.width {
		d.extensions++
		d.held = e.Rows.Values
	}
	d.Device.Extend(f, list)
}

func TestFrugalQueries(t *testing.T) {
	testenv.Long(t)
	table := func(logRows, width int) shapetest.Table {
		return shapetest.Table{LogRows: logRows, Free: width - 1, Derived: 1, Terms: 1, Degree: 3}
	}
	linked := table(11, 61)
	linked.Lookups = 1
	linked.Preprocessed = true
	for name, c := range map[string]struct {
		logBlowup, queries, workers int
		hides, pruned               bool
		tables                      []shapetest.Table
	}{
		// The subtrees drop two levels, in which the first two tables lie. The last table is in the crown.
		"dropped levels with salts": {2, 40, 1, true, true, []shapetest.Table{table(14, 11), table(13, 9), table(12, 5), table(7, 3)}},
		"cosets without a query":    {3, 3, 3, false, true, []shapetest.Table{linked}},
		"blow-up 2":                 {1, 20, 1, false, false, []shapetest.Table{table(12, 16)}},
		"too narrow":                {2, 20, 1, false, false, []shapetest.Table{table(11, 3)}},
		"memory for few workers":    {2, 20, 16, false, false, []shapetest.Table{table(11, 256)}},
	} {
		t.Run(name, func(t *testing.T) {
			d := shapetest.Design{Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: c.logBlowup, LogArity: 3, Queries: c.queries, Hides: c.hides, Tables: c.tables}
			dev := &watchedDevice{Device: device.NewCPU(c.workers)}
			k := stark.NewKey(d.System(t), dev)
			defer k.Release()
			dev.width = k.Sys.Circuit.Tables[0].Width + k.Sys.Hiding().RandomCodewords
			want := proveDesign(t, d, k, stark.Options{Device: dev})
			memory.Trim()
			before, _ := memory.Mapped()
			var held []field.Elem
			got := proveDesign(t, d, k, stark.Options{Device: dev, Frugal: true, Consume: true, Begin: func(s stark.Stage) {
				if s == stark.StageQuery {
					dev.extensions = 0
					held = slices.Clone(dev.held)
				}
				if s == stark.StageDone && c.pruned && (held == nil || !slices.Equal(held, dev.held)) {
					t.Error("the queries changed the coset from which the trace is recovered")
				}
			}})
			if !bytes.Equal(got, want) {
				t.Errorf("the frugal proof differs at byte %d of %d", diff(got, want), len(want))
			}
			if pruned := dev.extensions == 0; pruned != c.pruned {
				t.Errorf("the queries took %d whole extensions; want pruning: %v", dev.extensions, c.pruned)
			}
			if dev.extensions >= 1<<c.logBlowup {
				t.Errorf("the queries took %d whole extensions, although one coset was held", dev.extensions)
			}
			memory.Trim()
			if now, _ := memory.Mapped(); now != before {
				t.Errorf("%d bytes are still mapped", now-before)
			}
		})
	}
}
