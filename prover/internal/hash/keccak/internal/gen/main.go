// Command gen writes the kernels of package keccak. Run it by "go generate" there.
package main

import "rpp-node/prover/internal/asm"

func main() {
	avx512().Write("kernels_avx512_amd64.s")
	avx2().Write("kernels_avx2_amd64.s")
	neon().Write("kernels_neon_arm64.s")
}

// A block of the sponge over lanes.
const (
	blockLanes = 17
	blockWords = 2 * blockLanes
	blockBytes = 8 * blockLanes
)

// pairBytes and digestBytes are the input and the output of a compression.
const (
	pairLanes   = 8
	pairBytes   = 8 * pairLanes
	digestBytes = 32
)

// A mode selects the hash that a kernel computes. Its value is part of the kernel's name.
type mode string

const (
	// overwriting is the sponge over lanes: a block replaces lanes, and there is no padding.
	overwriting mode = ""
	// keccak256 adds a block to the lanes by exclusive or, and pads an incomplete block.
	keccak256 mode = "256"
)

var modes = []mode{overwriting, keccak256}

// The padding of Keccak-256 sets the lowest bit after the message and the highest bit of
// the block's last lane.
const (
	firstPadding uint64 = 1
	lastPadding  uint64 = 1 << 63
)

// paddingPlace emits the computation of where the padding begins, from a register that
// holds the number of words in an incomplete block. Afterwards AX holds the first padding
// bit at its place in a lane, and DX holds the offset of that lane in a state whose lanes
// have the given size.
func paddingPlace(f *asm.File, words string, laneSize int) {
	f.I("MOVQ %s, DX", words)
	f.I("SHLQ $5, DX") // SHLXQ takes its count modulo 64, which leaves 0 or 32.
	f.I("MOVQ $%d, AX", firstPadding)
	f.I("SHLXQ DX, AX, AX")
	f.I("SHRQ $6, DX")
	f.I("IMULQ $%d, DX", laneSize)
}

// afterPair is lane i, from pairLanes on, of the state that compresses a pair.
func afterPair(m mode, i int) uint64 {
	switch {
	case m == keccak256 && i == pairLanes:
		return firstPadding
	case m == keccak256 && i == blockLanes-1:
		return lastPadding
	}
	return 0
}
