// Command gen writes the kernels of package ntt. Run it by "go generate" there.
package main

import (
	"fmt"
	"slices"
	"strings"

	"rpp-node/prover/internal/asm"
)

func main() {
	for _, isa := range []asm.ISA{asm.AVX2, asm.AVX512} {
		f := asm.NewFile(isa)
		copyKernel.emit(f, 0)
		for r := 1; r <= maxRadix(isa); r++ {
			for _, k := range kernels {
				if k.serves(isa, r) {
					k.emit(f, r)
				}
			}
		}
		f.Write("kernels_" + strings.ToLower(isa.Suffix()) + "_amd64.s")
	}
	writeNEON()
}

// maxRadix is the largest log2 of a radix whose butterfly fits the registers: 16 values
// of 32 registers, 8 of 16.
func maxRadix(isa asm.ISA) int { return [...]int{3, 4, 4}[isa] }

// A kernel is one kind of pass; there is one for each radix.
type kernel struct {
	name      string
	inverse   bool // butterflies of the inverse transform
	canonical bool // inputs are below p, not only below 2p
	last      bool // outputs are to be below p
	scaled    bool // outputs are scaled, by the second half of the table (see lastNodes)
	gathered  bool // inputs are in bit-reversed order; places says which block's they are
	read      bool // inputs are prefetched
	write     bool // outputs are prefetched
	stream    bool // outputs fill cache lines, and go past the caches
	fetch     bool // rows of the matrix that a later pass needs are prefetched on the side
	stage     bool // rows of the next panel are copied on the side
}

var copyKernel = kernel{name: "copy", read: true}

var kernels = []kernel{
	{name: "forward"},
	{name: "forwardFetch", fetch: true},
	{name: "forwardStage", stage: true},
	{name: "forwardLast", last: true, write: true},
	{name: "forwardStream", last: true, stream: true},
	{name: "inverse", inverse: true},
	{name: "inverseGather", inverse: true, canonical: true, gathered: true, read: true},
	{name: "inverseLast", inverse: true, last: true, scaled: true},
}

// serves reports whether a set has the kernel. With AVX2, rows that are fetched on the side are
// written faster than past the caches; NEON's processors notice whole lines by themselves.
func (k kernel) serves(isa asm.ISA, r int) bool {
	switch {
	case k.stream:
		return isa == asm.AVX512
	case k.fetch, k.stage:
		return isa == asm.AVX2 && r == maxRadix(isa)
	}
	return true
}

const lineBytes = 64

// placesAhead is gatherAhead of package ntt.
const placesAhead = 4

// Offsets in the struct pass.
const (
	offSrc       = 0
	offDst       = 24
	offSrcGap    = 48
	offDstGap    = 56
	offSrcStep   = 64
	offDstStep   = 72
	offRun       = 80
	offBlocks    = 88
	offTable     = 96
	offNode      = 120
	offNodeStep  = 128
	offAhead     = 136
	offPrime     = 144
	offLater     = 152
	offLaterStep = 160
	offStaged    = 168
	offWalks     = 176
	offPlaces    = offWalks + walks*walkBytes
)

// A pass has so many walks. The offsets are those in the struct walk.
const (
	walks      = 2
	walkRow    = 0
	walkAt     = 8
	walkRows   = 16
	walkRun    = 24
	walkStride = 32
	walkBytes  = 40
)

// Locals on the stack, in bytes where pass counts elements.
const (
	locBlocks    = 0  // left to do
	locSrcSkip   = 8  // from the end of a block's run to the next block
	locDstSkip   = 16 // the same
	locRun       = 24
	locNodeStep  = 32
	locAhead     = 40
	locPlaces    = 48 // address of the next place
	locDst       = 56 // block 0
	locDstStep   = 64
	locNode      = 72 // of the block at place 0
	locLater     = 80
	locLaterStep = 88
	locStaged    = 96
	locWalks     = 104 // a copy of the pass's walks
	frame        = locWalks + walks*walkBytes
)

// The general registers: SI and DI walk through source and destination, BX is the table,
// DX the block's node in bytes, CX counts a run down, AX is scratch, and these are 1, 3, 5
// and 7 times the gaps.
var (
	srcGaps = [4]string{"R8", "R9", "R10", "R11"}
	dstGaps = [4]string{"R12", "R13", "R14", "R15"}
)

// emit writes the kernel of radix 2^r.
func (k kernel) emit(f *asm.File, r int) {
	b := newButterfly(f, k, r)
	f.Text(fmt.Sprintf("%s%d", k.name, 1<<r), frame, 8)
	b.prologue()
	f.Label("block")
	if k.read {
		b.prefetch("SI", srcGaps)
	}
	if k.gathered {
		b.place()
	}
	if k.write {
		b.prefetch("DI", dstGaps)
	}
	f.I("MOVQ %d(SP), CX", locRun)
	f.Label("vector")
	if k.fetch {
		b.fetchLater()
	}
	if k.stage {
		b.stageLater()
	}
	if b.walks() {
		for i := range walks {
			b.walk(i)
		}
	}
	b.load()
	b.layers()
	b.store()
	f.I("ADDQ $%d, SI", f.Bytes())
	f.I("ADDQ $%d, DI", f.Bytes())
	f.I("SUBQ $%d, CX", f.Bytes())
	f.I("JNZ %s", f.L("vector"))
	f.I("ADDQ %d(SP), SI", locSrcSkip)
	if !k.gathered {
		f.I("ADDQ %d(SP), DI", locDstSkip)
		f.I("ADDQ %d(SP), DX", locNodeStep)
	}
	f.I("DECQ %d(SP)", locBlocks)
	f.I("JNZ %s", f.L("block"))
	if k.stream {
		f.I("SFENCE")
	}
	keep := func(loc, off int) {
		f.I("MOVQ p+0(FP), AX")
		f.I("MOVQ %d(SP), CX", loc)
		f.I("MOVQ CX, %d(AX)", off)
	}
	if k.fetch || k.stage {
		keep(locLater, offLater)
	}
	if k.stage {
		keep(locStaged, offStaged)
	}
	for at := 0; b.walks() && at < walks*walkBytes; at += walkBytes {
		for _, changed := range []int{walkRow, walkAt, walkRows} {
			keep(locWalks+at+changed, offWalks+at+changed)
		}
	}
	f.Return()
}

// prologue fills registers and locals from the pass.
func (b *butterfly) prologue() {
	b.I("MOVQ p+0(FP), AX")
	b.I("VPBROADCASTD %d(AX), %s", offPrime, b.p)
	if b.ISA == asm.AVX512 {
		b.I("MOVL $0x5555, CX")
		b.I("KMOVW CX, K1")
	}
	b.I("MOVQ %d(AX), SI", offSrc)
	b.I("MOVQ %d(AX), DI", offDst)
	b.I("MOVQ %d(AX), BX", offTable)
	b.I("MOVQ %d(AX), DX", offNode)
	b.I("SHLQ $3, DX")
	b.gaps(srcGaps, offSrcGap)
	b.gaps(dstGaps, offDstGap)
	local := func(off, less, shift, loc int) {
		b.I("MOVQ %d(AX), CX", off)
		if less > 0 {
			b.I("SUBQ %d(AX), CX", less)
		}
		b.I("SHLQ $%d, CX", shift)
		b.I("MOVQ CX, %d(SP)", loc)
	}
	local(offBlocks, 0, 0, locBlocks)
	local(offRun, 0, 2, locRun)
	local(offSrcStep, offRun, 2, locSrcSkip)
	local(offDstStep, offRun, 2, locDstSkip)
	local(offNodeStep, 0, 3, locNodeStep)
	local(offAhead, 0, 2, locAhead)
	if b.stage {
		local(offStaged, 0, 0, locStaged)
	}
	if b.fetch || b.stage {
		local(offLater, 0, 0, locLater)
		local(offLaterStep, 0, 2, locLaterStep)
	}
	for at := 0; b.walks() && at < walks*walkBytes; at += 8 {
		b.I("MOVQ %d(AX), CX", offWalks+at)
		b.I("MOVQ CX, %d(SP)", locWalks+at)
	}
	if b.gathered {
		local(offDstStep, 0, 2, locDstStep)
		b.I("MOVQ DI, %d(SP)", locDst)
		b.I("MOVQ DX, %d(SP)", locNode)
		b.I("LEAQ %d(AX), CX", offPlaces)
		b.I("MOVQ CX, %d(SP)", locPlaces)
	}
}

// gaps loads as many multiples of the distance between a butterfly's elements as its
// addresses need.
func (b *butterfly) gaps(g [4]string, off int) {
	b.I("MOVQ %d(AX), %s", off, g[0])
	b.I("SHLQ $2, %s", g[0])
	if b.r >= 2 {
		b.I("LEAQ (%s)(%s*2), %s", g[0], g[0], g[1])
	}
	if b.r >= 3 {
		b.I("LEAQ (%s)(%s*4), %s", g[0], g[0], g[2])
		b.I("LEAQ (%s)(%s*4), %s", g[1], g[0], g[3])
	}
}

// element addresses element i mod 8 of a butterfly from a base.
func element(base string, g [4]string, i int) string {
	index := [8]string{"", g[0] + "*1", g[0] + "*2", g[1] + "*1", g[0] + "*4", g[2] + "*1", g[1] + "*2", g[3] + "*1"}[i%8]
	if index == "" {
		return "(" + base + ")"
	}
	return "(" + base + ")(" + index + ")"
}

// place finds the block that the next inputs belong to.
func (b *butterfly) place() {
	b.I("MOVQ %d(SP), AX", locPlaces)
	// Places are far apart: no prefetcher finds their nodes or their blocks.
	b.I("MOVQ %d(AX), CX", 8*placesAhead)
	b.I("MOVQ %d(SP), DX", locNode)
	b.I("LEAQ (DX)(CX*8), DX")
	for layer := range b.r {
		b.I("PREFETCHT0 (BX)(DX*%d)", 1<<layer)
	}
	b.I("IMULQ %d(SP), CX", locDstStep)
	b.I("ADDQ %d(SP), CX", locDst)
	for i := range 1 << b.r {
		b.I("PREFETCHT0 %d(CX)", lineBytes*i)
	}
	b.I("ADDQ $8, %d(SP)", locPlaces)
	b.I("MOVQ (AX), AX")
	b.I("MOVQ %d(SP), DX", locNode)
	b.I("LEAQ (DX)(AX*8), DX")
	b.I("IMULQ %d(SP), AX", locDstStep)
	b.I("MOVQ %d(SP), DI", locDst)
	b.I("ADDQ AX, DI")
}

// prefetch fetches the elements of a block ahead. Addresses beyond the matrix do no harm.
func (b *butterfly) prefetch(at string, g [4]string) {
	for from := 0; from < 1<<b.r; from += 8 {
		b.I("MOVQ %d(SP), AX", locAhead)
		b.I("ADDQ %s, AX", at)
		if from > 0 {
			b.I("LEAQ (AX)(%s*8), AX", g[0])
		}
		b.I("MOVQ %d(SP), CX", locRun)
		label := fmt.Sprintf("prefetch%d", from)
		b.Label(label)
		for i := range min(8, 1<<b.r) {
			b.I("PREFETCHT0 %s", element("AX", g, i))
		}
		b.I("ADDQ $64, AX")
		b.I("SUBQ $64, CX")
		b.I("JGT %s", b.L(label))
		for i := range min(8, 1<<b.r) { // a run that does not begin on a line ends on one more
			b.I("PREFETCHT0 -4%s", element("AX", g, i))
		}
	}
}

// walks reports whether the kernel advances the walks of its pass.
func (b *butterfly) walks() bool { return b.ISA == asm.AVX512 && b.r > 0 }

// walk prefetches the next cache lines of a walk into the L2 cache: half as many as the butterfly has vectors.
func (b *butterfly) walk(i int) {
	at := locWalks + i*walkBytes
	lines := 1 << b.r / 2
	done := fmt.Sprint("walked", i)
	b.I("CMPQ %d(SP), $0", at+walkRows)
	b.I("JEQ %s", b.L(done))
	b.I("MOVQ %d(SP), AX", at+walkRow)
	b.I("ADDQ %d(SP), AX", at+walkAt)
	for line := range lines {
		b.I("PREFETCHT1 %d(AX)", line*lineBytes)
	}
	b.I("MOVQ %d(SP), AX", at+walkAt)
	b.I("ADDQ $%d, AX", lines*lineBytes)
	b.I("MOVQ AX, %d(SP)", at+walkAt)
	b.I("CMPQ AX, %d(SP)", at+walkRun)
	b.I("JLT %s", b.L(done))
	b.I("MOVQ $0, %d(SP)", at+walkAt)
	b.I("MOVQ %d(SP), AX", at+walkStride)
	b.I("ADDQ AX, %d(SP)", at+walkRow)
	b.I("DECQ %d(SP)", at+walkRows)
	b.Label(done)
}

// fetchLater prefetches half as many rows of a panel as a butterfly of vectors covers.
func (b *butterfly) fetchLater() {
	b.I("MOVQ %d(SP), AX", locLater)
	for range b.Bytes() << b.r / lineBytes / 2 {
		b.I("PREFETCHT0 (AX)")
		b.I("PREFETCHT0 %d(AX)", lineBytes-4)
		b.I("ADDQ %d(SP), AX", locLaterStep)
	}
	b.I("MOVQ AX, %d(SP)", locLater)
}

// stageLater copies as many rows of the next panel as fetchLater prefetches, and prefetches those ahead.
func (b *butterfly) stageLater() {
	vectors := lineBytes / b.Bytes()
	rows := b.values[:len(b.values)/2]
	b.I("MOVQ %d(SP), AX", locLater)
	for row := range slices.Chunk(rows, vectors) {
		for i, v := range row {
			b.I("VMOVDQU %d(AX), %s", i*b.Bytes(), v)
		}
		b.I("ADDQ %d(SP), AX", locLaterStep)
	}
	b.I("MOVQ AX, %d(SP)", locLater)
	b.I("ADDQ %d(SP), AX", locAhead)
	for range len(rows) / vectors {
		b.I("PREFETCHT0 (AX)")
		b.I("PREFETCHT0 %d(AX)", lineBytes-4)
		b.I("ADDQ %d(SP), AX", locLaterStep)
	}
	b.I("MOVQ %d(SP), AX", locStaged)
	for i, v := range rows {
		b.I("VMOVDQU %s, %d(AX)", v, i*b.Bytes())
	}
	b.I("ADDQ $%d, %d(SP)", len(rows)*b.Bytes(), locStaged)
}
