package main

import (
	"fmt"
	"slices"

	"rpp-node/prover/internal/asm"
)

// A pool has the constants of a file, each in the lanes of a vector of AVX2.
type pool struct {
	words []uint64
	held  map[uint64]*value // by the current kernel, in registers
}

const poolVector = 4

// get returns a constant. AVX2 reads it from memory unless it is pinned; AVX-512 has registers for all. A constant
// is loaded at once, so a kernel describes its flow before it opens its loops.
func (p *pool) get(w *flow, word uint64, pinned bool) *value {
	if v := p.held[word]; v != nil {
		return v
	}
	if !slices.Contains(p.words, word) {
		p.words = append(p.words, word)
	}
	address := fmt.Sprintf("constants%s<>+%d(SB)", w.Suffix(), 8*poolVector*slices.Index(p.words, word))
	if !pinned && w.ISA == asm.AVX2 {
		return fixed(address)
	}
	p.held[word] = fixed(w.take())
	w.I("VBROADCASTSD %s, %s", address, p.held[word].at)
	return p.held[word]
}

func (p *pool) write(f *asm.File) {
	var halves []uint32
	for _, word := range p.words {
		halves = append(halves, slices.Repeat([]uint32{uint32(word), uint32(word >> 32)}, poolVector)...)
	}
	f.Words("constants", halves...)
}
