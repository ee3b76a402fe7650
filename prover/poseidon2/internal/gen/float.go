package main

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2/internal/plan"
)

// A floatKernel writes the AVX-512 kernel that holds an element as a signed number in a double:
//
//	func permuteFloat…(words *uint32, table *float64, blocks, first, groups int)
//
// It permutes from 1 to plan.MostBlocks blocks of states, and stores so many groups of their elements, beginning
// with the group first. The linear layers need no reduction, and neither does the input of an S-box. A product adds
// a round constant without an instruction.
//
// The kernel is a list of calls of subroutines, between which the states stay in the first-level cache. The generator
// follows the size of every row through that list. For each call, it builds the subroutine again from the sizes
// at that point, which proves that this call is exact, and it checks that the instructions are still the same.
type floatKernel struct {
	*asm.File
	*plan.Instance
	name     plan.Name
	literals *literals
	lanes    []floatLane
	pairs    int
	sizes    map[int]size      // of the rows, after the calls so far
	graphs   map[string]string // of the subroutines that have been written
	calls    []func()          // emit the body of the kernel
}

// General registers. The first three advance in the subroutines' loops.
const (
	floatRows     = "AX"  // the rows of a vector of states
	floatShifted  = "R10" // floatRows plus some rows, so that one subroutine serves different rows
	floatWords    = "R8"  // the words of a block
	floatTable    = "DX"  // the constants of the next subroutine
	floatLiterals = "SI"
	floatSlots    = "DI"
	floatCount    = "CX"
	floatBlocks   = "BX"
	floatScratch  = "R9"  // the first value of floatRows
	floatBuffer   = "R11" // the first value of floatWords
	floatPartial  = "R12" // the subroutine of a partial round for this number of blocks
	floatGroups   = "R13"
)

// middle is added to the pointers to rows, because an instruction is shorter if its offset is within 128 vectors.
const middle = 128 * plan.RowBytes

// literals are the 64-bit constants of a file.
type literals struct{ words []uint64 }

// evenWords is the first vector of the literals. It selects the lower halves of the lanes of two vectors.
const evenWords = "0(" + floatLiterals + ")"

func newLiterals() *literals {
	l := &literals{}
	for lane := range uint64(8) {
		l.at((4*lane+2)<<32 | 4*lane)
	}
	return l
}

func (l *literals) at(word uint64) string {
	if !slices.Contains(l.words, word) {
		l.words = append(l.words, word)
	}
	return fmt.Sprintf("%d(%s)", 8*slices.Index(l.words, word), floatLiterals)
}

// floatOrders are the fastest orders that a search found on Skylake. Other subroutines have plainOrder.
var (
	floatOrders = map[string]asm.Order{
		"fullBB16":    {Group: 8, Stage: 1, Together: 4, Skew: 2, Overlap: 0, Delay: 1, Pinned: 3},
		"fullBB24":    {Group: 8, Stage: 1, Together: 4, Skew: 1, Overlap: 0, Delay: 1, Pinned: 3},
		"fullKB16":    {Group: 6, Stage: 3, Together: 4, Skew: 3, Overlap: 2, Delay: 2, Pinned: 8},
		"fullKB24":    {Group: 8, Stage: 1, Together: 2, Skew: 2, Overlap: 0, Delay: 3, Pinned: 3},
		"partialBB16": {Group: 8, Stage: 1, Together: 1, Skew: 2, Overlap: 2, Delay: 0, Pinned: 3},
		"partialBB24": {Group: 16, Stage: 5, Together: 2, Skew: 4, Overlap: 8, Delay: 0, Pinned: 2},
		"partialKB16": {Group: 16, Stage: 1, Together: 1, Skew: 2, Overlap: 4, Delay: 2, Pinned: 3},
		"partialKB24": {Group: 4, Stage: 4, Together: 2, Skew: 8, Overlap: 1, Delay: 3, Pinned: 6},
	}
	plainOrder = asm.Order{Group: 4, Stage: 3, Together: 2, Skew: 2, Delay: 1, Pinned: 6}
)

// writeFloat writes the file of the floating-point kernels.
func writeFloat(path string) {
	f := asm.NewFile(asm.AVX512)
	for _, name := range names() {
		newFloatKernel(f, name, plan.Instances[name]).write()
	}
	swapControl(f)
	f.Write(path)
}

func newFloatKernel(f *asm.File, name plan.Name, p *plan.Instance) *floatKernel {
	k := &floatKernel{
		File: f, Instance: p, name: name, literals: newLiterals(),
		sizes: map[int]size{}, graphs: map[string]string{},
	}
	k.lanes, k.pairs = floatLanes(p)
	return k
}

func (k *floatKernel) vectorBytes() int { return plan.RowBytes * (k.Width + 4) }

// reduced bounds the result of a reduction or of a small product.
func (k *floatKernel) reduced() float64 { return 0.51 * float64(k.P()) }

// mostInput bounds the input of an S-box in a full round. The last product of x⁷ would not be exact for 37p.
func (k *floatKernel) mostInput() float64 {
	if k.Degree == 3 {
		return 64 * float64(k.P())
	}
	return 36 * float64(k.P())
}

// survives estimates whether a lane of some size can go through so many rounds before it must be trimmed.
// A wrong estimate would make the proof fail.
func (k *floatKernel) survives(l floatLane, s size, rounds int) bool {
	const mostBound, mostFraction, sumInPrimes = 1 << 50, 16, 2.6
	for range rounds {
		s = size{bound: math.Abs(l.factor)*s.bound + sumInPrimes*float64(k.P()), fraction: s.fraction + fractionOf(l.factor)}
	}
	return s.bound <= mostBound && s.fraction <= mostFraction
}

// alwaysTrimmed reports whether the partial round itself trims a lane. Other lanes are trimmed between some rounds.
func (k *floatKernel) alwaysTrimmed(l floatLane) bool {
	return !k.survives(l, size{bound: k.reduced()}, 2)
}

// A subroutine runs a pass on every vector.
type subroutine struct {
	name    string
	pass    func(floatPass)
	vectors []int // on which one iteration runs the pass
	chained bool  // The pass of each vector is one chain.
	step    int   // the vectors of one iteration, or 0 if there is no loop
}

// define proves a subroutine for the present sizes, and writes it if it is new. It returns the sizes of the rows that it writes.
func (k *floatKernel) define(s subroutine, label string, shift int) map[int]size {
	g := asm.NewGraph()
	p := floatPass{exact: exact{g, k.Prime, float64(k.P()), k.literals}, k: k, shift: shift, written: map[int]size{}}
	for _, p.vector = range s.vectors {
		if s.chained {
			g.Chain(func() { s.pass(p) })
		} else {
			s.pass(p)
		}
	}
	if k.graphs[label] == "" {
		k.graphs[label] = g.String()
		k.writeSubroutine(s, label, g)
	}
	prove(k.graphs[label] == g.String(), label+" has the same instructions in every call")
	return p.written
}

func (k *floatKernel) writeSubroutine(s subroutine, label string, g *asm.Graph) {
	order, ok := floatOrders[s.name+string(k.name)]
	if !ok {
		order = plainOrder
	}
	var slots []string
	for i := range plan.SpillSlots {
		slots = append(slots, row(floatSlots, i))
	}
	k.Sub(label)
	k.Set(floatRows, floatScratch)
	body := k.Graph(g, order, slots)
	if s.step == 0 {
		body()
		k.I("RET")
		return
	}
	k.I("LEAQ (%s)(%[1]s*1), %s", floatBlocks, floatCount)
	k.I("PCALIGN $32")
	k.Loop(floatCount, s.step, func() {
		body()
		k.Advance(floatRows, s.step*k.vectorBytes())
		if s.step == 2 {
			k.Advance(floatShifted, s.step*k.vectorBytes())
			k.Advance(floatWords, plan.WordsBytes)
		}
	})
	k.I("RET")
}

// later adds an instruction to the body of the kernel.
func (k *floatKernel) later(format string, args ...any) {
	k.calls = append(k.calls, func() { k.I(format, args...) })
}

func (k *floatKernel) label(name string) string { return name + "Float" + string(k.name) }

func (k *floatKernel) symbol(label string) string { return label + k.Suffix() + "<>(SB)" }

// call adds a call of a subroutine, which reads so many words of the table.
func (k *floatKernel) call(s subroutine, shift, words int) {
	maps.Copy(k.sizes, k.define(s, k.label(s.name), shift))
	k.later("CALL %s", k.symbol(k.label(s.name)))
	if words > 0 {
		k.later("ADDQ $%d, %s", 8*words, floatTable)
	}
}

func eachVector(name string, pass func(floatPass)) subroutine {
	return subroutine{name: name, pass: pass, vectors: []int{0}, step: 1}
}

func (k *floatKernel) fullRounds() {
	for range plan.HalfRounds {
		k.call(eachVector("full", floatPass.full), 0, 2*k.Width)
	}
}

func (k *floatKernel) shiftBy(rows int) {
	k.later("LEAQ %d(%s), %s", plan.RowBytes*rows, floatScratch, floatShifted)
}

// trimLanes adds the calls for the lanes that would not survive the next partial round.
func (k *floatKernel) trimLanes(older int) {
	for _, l := range k.lanes {
		at, name := l.row, "reduce"
		if l.pair() {
			at += older
		}
		if l.shrinks() {
			name = "settle"
		}
		if k.alwaysTrimmed(l) || k.survives(l, k.sizes[at], 1) {
			continue
		}
		trim := func(p floatPass) { p.put(0, floatShifted, p.trim(l, p.get(0, floatShifted))) }
		k.shiftBy(at)
		k.call(subroutine{name: name, pass: trim, vectors: []int{0, 1}, chained: true, step: 2}, at, 0)
	}
}

func (k *floatKernel) partialLabel(blocks int) string { return k.label(fmt.Sprint("partial", blocks)) }

// partialRound interleaves all vectors, because each is one long chain. So it has a subroutine for each number of blocks.
func (k *floatKernel) partialRound(older int) {
	s := subroutine{name: "partial", pass: floatPass.partial, chained: true}
	var written map[int]size
	for block := range plan.MostBlocks {
		s.vectors = append(s.vectors, 2*block, 2*block+1)
		written = k.define(s, k.partialLabel(block+1), older)
	}
	maps.Copy(k.sizes, written)
	k.shiftBy(older)
	k.later("CALL %s", floatPartial)
	k.later("ADDQ $16, %s", floatTable)
}

// rounds writes and proves all subroutines.
func (k *floatKernel) rounds() {
	k.call(subroutine{name: "first", pass: floatPass.first, vectors: []int{0, 1}, step: 2}, 0, k.Width)
	k.fullRounds()
	k.call(eachVector("enter", floatPass.enter), 0, 0)
	for round := range k.Rounds {
		older := k.pairs * (round % 2)
		k.trimLanes(older)
		k.partialRound(older)
	}
	k.call(eachVector("leave", floatPass.leave), 0, k.Width)
	k.fullRounds()
	for first := 0; first < k.Width; first += plan.GroupLen {
		k.define(subroutine{name: "results", pass: floatPass.results, vectors: []int{0}, step: 2}, k.label("results"), first)
	}
}

// nearest is the value of MXCSR that the proof assumes: it rounds to nearest, and masks all exceptions. The flag of
// inexact results is already set, because changing a flag is slow.
const nearest = 0x1fa0

// write writes the kernel. Go does not preempt assembly, so the kernel restores MXCSR on the thread on which it has set it.
func (k *floatKernel) write() {
	k.rounds()
	pool := k.Words64(k.label("literals"), k.literals.words...)
	k.Text("permuteFloat"+string(k.name), 8, 40)
	k.I("STMXCSR 0(SP)")
	k.I("MOVL $%#x, 4(SP)", nearest)
	k.I("LDMXCSR 4(SP)")
	k.Set(floatBuffer, "words+0(FP)")
	k.Set(floatTable, "table+8(FP)")
	k.Set(floatBlocks, "blocks+16(FP)")
	k.Set(floatWords, floatBuffer)
	k.I("LEAQ %d(%s), %s", plan.MostBlocks*plan.WordsBytes+middle, floatBuffer, floatScratch)
	k.I("LEAQ %d(%s), %s", 2*plan.MostBlocks*k.vectorBytes()-middle, floatScratch, floatSlots)
	k.I("LEAQ %s(SB), %s", pool, floatLiterals)
	for blocks := 1; blocks <= plan.MostBlocks; blocks++ {
		k.I("LEAQ %s, %s", k.symbol(k.partialLabel(blocks)), floatCount)
		k.I("CMPQ %s, $%d", floatBlocks, blocks)
		k.I("CMOVQEQ %s, %s", floatCount, floatPartial)
	}
	for _, emit := range k.calls {
		emit()
	}
	k.storeGroups()
	k.I("LDMXCSR 0(SP)")
	k.Return()
}

func (k *floatKernel) storeGroups() {
	const groupBytes, offset = plan.GroupLen * plan.RowBytes, floatPartial
	k.Set(offset, "first+24(FP)")
	k.I("IMULQ $%d, %s", groupBytes, offset)
	k.Set(floatGroups, "groups+32(FP)")
	k.Loop(floatGroups, 1, func() {
		k.I("LEAQ (%s)(%s*1), %s", floatBuffer, offset, floatWords)
		k.I("LEAQ (%s)(%s*1), %s", floatScratch, offset, floatShifted)
		k.Call(k.label("results"))
		k.Advance(offset, groupBytes)
	})
}

// swapControl writes the function with which tests change MXCSR, because a test cannot have assembly of its own:
//
//	func swapControl…(control uint32) (old uint32)
func swapControl(f *asm.File) {
	f.Text("swapControl", 0, 12)
	f.I("STMXCSR old+8(FP)")
	f.I("LDMXCSR control+0(FP)")
	f.I("RET")
}
