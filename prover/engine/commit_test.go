package engine

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/usercircuit/shapetest"
)

// keyedDesign returns a random circuit with preprocessed columns of several heights.
func keyedDesign(seed int) shapetest.Design {
	random := rand.New(rand.NewPCG(uint64(seed), 3))
	d := smallDesign(random)
	d.CapHeight = random.IntN(8)
	d.Tables[0].Preprocessed = true
	for _, logRows := range []int{6, 12 - d.LogBlowup, 13 - d.LogBlowup}[:1+seed%3] {
		d.Tables = append(d.Tables, shapetest.Table{LogRows: logRows, Free: 1, Derived: 1, Terms: 1, Degree: 2, Preprocessed: true})
	}
	return d
}

// parts collects what an exporter writes.
type parts map[int][]byte

func (p parts) write(part int, offset int64, data []byte) {
	p[part] = append(p[part], make([]byte, max(0, int(offset)+len(data)-len(p[part])))...)
	copy(p[part][offset:], data)
}

func TestEveryWalkGivesTheRowsAndTheTreeOfTheWholeExtension(t *testing.T) {
	for seed := range 18 {
		d, dev := keyedDesign(seed), device.NewCPU(1+seed%2)
		want := stark.NewKey(d.System(t), dev)
		s := want.Sys
		for _, logCosets := range []int{0, s.FRI.LogBlowup / 2, s.FRI.LogBlowup, s.LogCosets()} {
			w, got := KeyPlan{Sys: d.System(t)}.newWalk(logCosets), parts{}
			sink := exporter{write: got.write, tables: len(w.tables)}.sink()
			var commitment []merkle.Digest
			if logCosets == s.LogCosets() {
				var buffers []matrix.Matrix
				for _, table := range w.tables {
					buffers = append(buffers, matrix.New(1<<w.logRows(table), table.width))
				}
				top, _ := w.run(dev, w.evaluationSource(dev, buffers), sink)
				commitment = slices.Clone(top.Top())
				top.Release()
			} else {
				commitment = w.commitValues(dev, sink)
			}
			if !slices.Equal(commitment, s.PrepCap) {
				t.Fatalf("seed %d, 2^%d cosets: the commitment differs", seed, logCosets)
			}
			for part, lde := range want.Prep.LDE {
				if !bytes.Equal(got[part], field.Bytes(lde.Values)) {
					t.Errorf("seed %d, 2^%d cosets: LDE %d differs", seed, logCosets, part)
				}
			}
			for depth := range w.logLeaves() + 1 {
				level, width := got[len(w.tables)+depth], 1<<(w.logLeaves()-depth)
				if len(level) != 32*width {
					t.Fatalf("seed %d, 2^%d cosets: level %d has %d bytes", seed, logCosets, depth, len(level))
				}
				if width >= len(s.PrepCap) {
					last := []merkle.Digest{want.Prep.Tree.At(width, width-1)}
					if !bytes.HasSuffix(level, field.Bytes(merkle.Elements(last))) {
						t.Errorf("seed %d, 2^%d cosets: level %d differs", seed, logCosets, depth)
					}
				}
			}
		}
		want.Release()
	}
}

func TestErrorOfASinkEndsTheWalk(t *testing.T) {
	s, dev, stop := keyedDesign(0).System(t), device.NewCPU(1), errors.New("stop")
	w, computed := KeyPlan{Sys: s}.newWalk(1), 0
	source := func(int) (ldes []matrix.Matrix) {
		computed++
		for _, table := range w.tables {
			ldes = append(ldes, matrix.New(1<<w.logRows(table), table.width))
		}
		return ldes
	}
	if _, err := w.run(dev, source, cosetSink{beforeCoset: func(int, int) error { return stop }}); err != stop || computed != 0 {
		t.Errorf("a refusal to begin: %v after %d cosets", err, computed)
	}
	if _, err := w.run(dev, source, cosetSink{afterCoset: func(int) error { return stop }}); err != stop || computed != 1 {
		t.Errorf("an error after the first coset: %v after %d cosets", err, computed)
	}
}

func TestCircuitWithoutPreprocessedColumnsNeedsNoMemoryForThem(t *testing.T) {
	d := hidingDesign
	d.Tables = []shapetest.Table{{LogRows: 4, Free: 1, Derived: 1, Terms: 1, Degree: 2}}
	s := d.System(t)
	if commit, export := CommitKeyBytes(s, 1), (KeyPlan{Sys: s}).ExportMemory(1); commit != 0 || export != (KeyMemory{}) {
		t.Errorf("the commitment needs %d bytes, and the export needs %+v", commit, export)
	}
}

func TestExtremeShapesHaveOneCommitment(t *testing.T) {
	dev := device.NewCPU(2)
	for _, logBlowup := range []int{1, shard.MaxLogShards + 1, 16} {
		for _, capHeight := range []int{0, 1, logBlowup} {
			for seed := range 4 {
				d := smallDesign(rand.New(rand.NewPCG(uint64(seed), 4)))
				d.LogBlowup, d.CapHeight = logBlowup, min(capHeight, 8)
				table := shapetest.Table{Free: 1, Derived: 1, Terms: 1, Degree: 2, Preprocessed: true}
				d.Tables = []shapetest.Table{table, table}
				d.Tables[1].LogRows = seed % 2
				ordinary, divided := stark.NewKey(d.System(t), dev), keyOfValues(d.System(t), dev)
				exported := storeWholeKey(d.System(t), dev, KeyExchange{Write: func(int, int64, []byte) {}})
				for _, k := range []*stark.Key{divided, exported} {
					if !slices.Equal(k.Sys.PrepCap, ordinary.Sys.PrepCap) {
						t.Errorf("%v: the commitments differ", d)
					}
					k.Release()
				}
				ordinary.Release()
			}
		}
	}
}
