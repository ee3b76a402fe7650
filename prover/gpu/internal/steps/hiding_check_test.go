package steps

import (
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/verifier"
)

// hostRun is a run that can only compute checksums on the host.
func hostRun(x *field.Ext, host device.Device) *run[field.E] {
	return &run[field.E]{host: host, x: field.Over[field.E](x), weights: newLineWeights(new(sequence))}
}

func TestChecksumNoticesLostAndMovedCells(t *testing.T) {
	r := hostRun(field.KoalaBear4, cpu)
	for _, shape := range [][2]int{{1, 4}, {32, 5}, {1 << 16, 4}, {4, 301}} {
		m := sampleMatrix(r.x.Base, shape[0], shape[1])
		want, n := r.hostChecksum(m), len(m.Values)
		for name, values := range map[string][]field.Elem{
			"the first cell is lost": slices.Concat([]field.Elem{0}, m.Values[1:]),
			"the last cell is lost":  slices.Concat(m.Values[:n-1], []field.Elem{0}),
			"the halves are swapped": slices.Concat(m.Values[n/2:], m.Values[:n/2]),
		} {
			if slices.Equal(r.hostChecksum(matrix.Matrix{Width: m.Width, Values: values}), want) {
				t.Errorf("%v: the checksum is the same although %s", shape, name)
			}
		}
	}
}

// The check of a band compares the part of the checksum that its own columns change.
func TestChecksumOfColumns(t *testing.T) {
	r := hostRun(field.KoalaBear4, cpu)
	for _, width := range []int{5, lineCells + 1} { // a line has many rows, or one
		m := sampleMatrix(r.x.Base, 128, width)
		before := r.hostChecksum(m)
		m.Row(77)[2] = 0
		after := r.hostChecksum(m)
		for columns, same := range map[[2]int]bool{{0, 2}: true, {2, 3}: false, {1, width}: false, {3, width}: true} {
			if slices.Equal(before.columns(width, columns[0], columns[1]), after.columns(width, columns[0], columns[1])) != same {
				t.Errorf("width %d, columns %v: the checksums must differ only if the columns include column 2", width, columns)
			}
		}
	}
}

// checkedShapes lists the heights and widths of the matrices whose checksums the host computes, if all tables are cut.
func checkedShapes(j *shard.Job) (shapes [][2]int) {
	for _, r := range j.Rounds {
		for _, m := range r.Mats {
			n, random := 1<<j.LogHeights[m.Table], j.Sys.RandomColumns(r.Kind)
			switch r.Kind {
			case system.Preprocessed:
				continue
			case system.Random:
				shapes = append(shapes, [2]int{2 * n, m.Width})
			case system.Main:
				shapes = append(shapes, [2]int{n, m.Width - random})
				fallthrough
			default:
				shapes = append(shapes, [2]int{n, random}, [2]int{n, m.Width})
			}
			shapes = append(shapes, [2]int{1 << j.LDELog(&m), gpusize.SaltOf(j, r.Kind)})
		}
	}
	for id := (shard.TreeID{Folding: true}); j.Cut(id); id.Index++ {
		shapes = append(shapes, [2]int{1 << j.LogLeaves(id), j.Folds.Salt})
	}
	return shapes
}

// cpuTime returns the CPU time that the process uses during a call.
func cpuTime(b *testing.B, call func()) time.Duration {
	var before, after syscall.Rusage
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &before))
	call()
	must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &after))
	return time.Duration(after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano())
}

// BenchmarkMaskCheck reports the CPU time of the host's checksums, and of the verification that every GPU proof gets, as
// shares of a whole proof on the CPU. Its proofs are as cheap as possible: they have few constraints and no grinding.
func BenchmarkMaskCheck(b *testing.B) {
	const maxPercent = 5
	for _, c := range []struct {
		hash                      merkle.Kind
		logRows, width, logBlowup int
		lookups                   bool
	}{
		{merkle.Keccak, 11, 12, 1, false}, {merkle.Keccak, 16, 2, 1, false}, {merkle.Keccak, 14, 600, 1, false},
		{merkle.Keccak, 14, 50, 3, true}, {merkle.Poseidon2, 14, 50, 2, true},
	} {
		b.Run(fmt.Sprintf("%s/2^%dx%d/blowup-%d", c.hash, c.logRows, c.width, 1<<c.logBlowup), func(b *testing.B) {
			sc, one := newScene(field.KoalaBear4, c.logRows, c.width, c.lookups), device.NewCPU(1)
			sc.hash, sc.protocol.Challenger = c.hash, challenger.KindOf(c.hash)
			sc.fri.LogBlowup, sc.fri.NumQueries, sc.fri.QueryPoWBits = c.logBlowup, 100/c.logBlowup, 0
			sc.protocol.Hiding = system.Hiding{RandomCodewords: 4, Salt: 4, FoldSalt: 4}
			o, r := sc.order(b), hostRun(sc.x, one)
			var inputs []matrix.Matrix
			for _, shape := range checkedShapes(shard.NewJob(o.Key.Sys, nil, nil, o.Statement.LogHeights, nil, shard.DefaultPlan())) {
				inputs = append(inputs, sampleMatrix(sc.x.Base, shape[0], shape[1]))
			}
			var proving, checking, verifying time.Duration
			for b.Loop() {
				traces, err := o.Traces.Read(o.Key.Sys, o.Statement.LogHeights, one.For)
				must(b, err)
				var proof []byte
				proving += cpuTime(b, func() {
					proof, err = o.proveTraces(traces, engine.Options{Device: one, Plan: shard.DefaultPlan()})
				})
				must(b, err)
				checking += cpuTime(b, func() {
					for _, m := range inputs {
						r.hostChecksum(m)
					}
				})
				verifying += cpuTime(b, func() {
					must(b, verifier.VerifyBytesOn(one.For, o.Key.Sys, o.Statement, proof, definition.MaxProofBytes))
				})
			}
			percent := 100 * checking.Seconds() / proving.Seconds()
			b.ReportMetric(percent, "check-%")
			b.ReportMetric(100*verifying.Seconds()/proving.Seconds(), "verify-%")
			if percent > maxPercent {
				b.Errorf("the check takes %.1f %% of a proof, but the limit is %d %%", percent, maxPercent)
			}
		})
	}
}
