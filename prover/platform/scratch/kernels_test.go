package scratch_test

import (
	"runtime/debug"
	"slices"
	"testing"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	ntt64 "rpp-node/prover/goldilocks/engine/ntt"
	field64 "rpp-node/prover/goldilocks/field"
	poseidon64 "rpp-node/prover/goldilocks/poseidon2"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/scratch"
	"rpp-node/prover/poseidon2"
)

func TestKernelsLeaveNothingAfterAWipe(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // The collector could free a buffer before it is examined.
	const log, width = 16, 8
	serial := func(n int, body func(from, to int)) { body(0, n) }
	cells, cells64 := slices.Repeat([]field.Elem{1, 2, 3}, width<<log), slices.Repeat([]field64.Elem{1, 2, 3}, width<<log)
	uses := map[string]func(){
		"NTT": func() {
			cosets := [][]field.Elem{make([]field.Elem, width<<log)}
			ntt.ExtendInBlocks(field.BabyBear, serial, cosets, cells[:width<<log], width, log, 0, 5, 7)
		},
		"Poseidon2":      func() { poseidon2.New(field.BabyBear, 16).PermuteLanes(cells[:16*poseidon2.Lanes]) },
		"Goldilocks NTT": func() { ntt64.Extend(field64.Goldilocks, serial, cells64[:2*width<<log], width, log, 1, 0, 5, 7) },
	}
	if set := kernels.Active(); set == kernels.AVX2 || set == kernels.AVX512 { // The scalar code takes no buffer.
		uses["Goldilocks Poseidon2"] = func() {
			rows := []poseidon64.Segment{{Values: cells64, Width: width, Stride: width}}
			poseidon64.New(field64.Goldilocks, 8).SpongeRows(make([]field64.Elem, 1024), 4, rows)
		}
	}
	for name, use := range uses {
		memory.Wipe()
		before := scratch.Residue() // Other tests leave buffers in use.
		use()
		used := scratch.Residue()
		if memory.Wipe(); used == before || scratch.Residue() != before {
			t.Errorf("%s: the buffers hold %d bytes before, %d after the use, and %d after the wipe", name, before, used, scratch.Residue())
		}
	}
}
