package main

import "fmt"

// A kernel runs one kind of pass. It has a loop over the blocks, and within it a loop over the vectors of a run.
type kernel struct {
	name                 string
	layers               int
	inverse, scale       bool
	fromMatrix, toMatrix bool // canonical words, and not the two planes of a buffer
	pairs                bool // see pairs.go
}

// A side has the registers that address the input or the output.
type side struct {
	field              string // of the struct pass
	low, high          string // the planes of row 0
	gap, gap3, skipped string // skipped is a local: from the end of a run to the next block
}

// DI points to the pass, CX counts the elements of a run, and AX is free.
var (
	src = side{"src", "SI", "R8", "R9", "R10", "0(SP)"}
	dst = side{"dst", "DX", "R11", "R12", "R13", "8(SP)"}
)

const (
	parent     = "BX" // the twiddle factor of the block
	children   = "R14"
	later      = "R15"
	blocksLeft = "16(SP)"
	factorStep = "24(SP)"
	frameBytes = 32
)

func (s side) row(base string, i, offset int) string {
	return fmt.Sprintf("%d(%s)%s", offset, base, [...]string{"", "(" + s.gap + "*1)", "(" + s.gap + "*2)", "(" + s.gap3 + "*1)"}[i])
}

// pointers are the registers that move along the rows.
func (s side) pointers(matrix bool) []string {
	if matrix {
		return []string{s.low}
	}
	return []string{s.low, s.high}
}

func (s side) begin(w arithmetic, layers int, matrix bool) {
	w.I("MOVQ pass_%s(DI), %s", s.field, s.low)
	if !matrix {
		w.I("MOVQ pass_plane(DI), AX")
		w.I("LEAQ (%s)(AX*8), %s", s.low, s.high)
	}
	if layers > 0 {
		w.I("IMUL3Q $8, pass_%sGap(DI), %s", s.field, s.gap)
		w.I("LEAQ (%s)(%[1]s*2), %s", s.gap, s.gap3)
	}
	w.I("MOVQ pass_%sStep(DI), AX", s.field)
	w.I("SUBQ pass_run(DI), AX")
	w.I("SHLQ $3, AX")
	w.I("MOVQ AX, %s", s.skipped)
}

// rows addresses one vector of each row, so many vectors after the pointers. The norms are the matter of proveBounds.
func (k kernel) rows(w arithmetic, vector int) rows {
	load := func(base string, i int) *value { return w.load("VMOVUPD", src.row(base, i, vector*w.Bytes())) }
	store := func(base string, i int, x *value) { w.store("VMOVUPD", x, dst.row(base, i, vector*w.Bytes())) }
	broadcast := func(base string, offset int) *value { return w.load("VBROADCASTSD", address(base, offset)) }
	if k.pairs {
		p := pairs{w, vector}
		load, store, broadcast = p.load, p.store, p.broadcast
	}
	factorAt := func(base string, offset int) factor {
		return func(part int) *value { return broadcast(base, offset+8*part) }
	}
	return rows{
		get: func(i int) element {
			if k.fromMatrix {
				return w.fromWord(load(src.low, i))
			}
			return element{a: load(src.low, i), b: load(src.high, i)}
		},
		put: func(i int, e element) {
			if k.toMatrix {
				store(dst.low, i, w.toWord(e))
				return
			}
			store(dst.low, i, e.a)
			store(dst.high, i, e.b)
		},
		parent:   factorAt(parent, 0),
		children: [2]factor{factorAt(children, 0), factorAt(children, factorBytes)},
	}
}

func address(base string, offset int) string { return fmt.Sprintf("%d(%s)", offset, base) }

func (k kernel) butterfly() butterfly {
	if k.inverse {
		return inverse
	}
	return forward
}

// describe adds the work on one vector of each row to the flow.
func (k kernel) describe(w arithmetic) {
	r := k.rows(w, 0)
	switch {
	case k.scale:
		by := fixed(w.take())
		w.I("MOVQ $1023, AX") // the exponent of 1
		w.I("SUBQ pass_scaleLog(DI), AX")
		w.I("SHLQ $52, AX")
		w.I("MOVQ AX, %s", factorStep)
		w.I("VBROADCASTSD %s, %s", factorStep, by.at)
		r.put(0, w.divide(r.get(0), by, 0))
	case k.layers == 0:
		r.put(0, r.get(0))
	default:
		k.butterfly().whole(w, k.layers, r)
	}
}

func (k kernel) emit(w arithmetic) {
	w.Text(k.name, frameBytes, 8)
	w.I("MOVQ p+0(FP), DI")
	k.describe(w)
	src.begin(w, k.layers, k.fromMatrix)
	dst.begin(w, k.layers, k.toMatrix)
	if k.layers > 0 {
		w.I("IMUL3Q $%d, pass_nodeStep(DI), AX", factorBytes)
		w.I("MOVQ AX, %s", factorStep)
		w.I("IMUL3Q $%d, pass_node(DI), AX", factorBytes)
		w.I("MOVQ pass_factors(DI), %s", parent)
		w.I("LEAQ (%s)(AX*2), %s", parent, children)
		w.I("ADDQ AX, %s", parent)
	}
	w.I("MOVQ pass_later(DI), %s", later)
	w.I("MOVQ pass_blocks(DI), AX")
	w.I("MOVQ AX, %s", blocksLeft)
	var ahead prefetches
	w.Loop(blocksLeft, 1, func() {
		w.I("MOVQ pass_run(DI), CX")
		if k.layers == 2 {
			w.steps, w.lastStore = nil, nil // The description has only loaded the constants.
			k.pipelinedRun(w, &ahead)
		} else {
			w.Loop("CX", w.Bytes()/8, func() { k.vector(w, &ahead) })
		}
		k.nextBlock(w)
	})
	w.I("MOVQ %s, pass_later(DI)", later)
	w.Return()
	ahead.finish(w)
}

// vector emits the flow and moves on to the next vector. A pass of two layers prefetches half as many elements as it has.
func (k kernel) vector(w arithmetic, ahead *prefetches) {
	for range k.layers / 2 * w.Bytes() / 32 {
		ahead.line(w)
	}
	w.flush()
	step := w.Bytes()
	if k.pairs {
		step = 2 * leafBytes
		w.Advance(parent, 2*factorBytes)
		w.Advance(children, 4*factorBytes)
	}
	for _, register := range append(src.pointers(k.fromMatrix), dst.pointers(k.toMatrix)...) {
		w.Advance(register, step)
	}
}

// pipelinedRun emits the first head, a loop over each tail with the next head, and the last tail.
func (k kernel) pipelinedRun(w arithmetic, ahead *prefetches) {
	b, this, next, lanes := k.butterfly(), k.rows(w, 0), k.rows(w, 1), w.Bytes()/8
	places := [2]string{w.V(0), w.V(1)}
	receive := func() element { return element{a: w.receive(places[0]), b: w.receive(places[1])} }
	send := func(e element) { w.send(places, [2]*value{e.a, e.b}) }

	send(b.head(w, this, nothing))
	w.flush()
	w.I("SUBQ $%d, CX", lanes)
	w.I("JEQ %s", w.L("tail"))
	w.Loop("CX", lanes, func() {
		carried := receive()
		if k.inverse {
			carried = b.head(w, next, func() { b.tail(w, this, carried, nothing) })
		} else {
			b.tail(w, this, carried, func() { carried = b.head(w, next, nothing) })
		}
		send(carried)
		k.vector(w, ahead)
	})
	w.Label("tail")
	b.tail(w, this, receive(), nothing)
	k.vector(w, ahead)
}

func (k kernel) nextBlock(w arithmetic) {
	for _, register := range src.pointers(k.fromMatrix) {
		w.I("ADDQ %s, %s", src.skipped, register)
	}
	for _, register := range dst.pointers(k.toMatrix) {
		w.I("ADDQ %s, %s", dst.skipped, register)
	}
	if k.layers > 0 {
		w.I("MOVQ %s, AX", factorStep)
		w.I("ADDQ AX, %s", parent)
		w.I("LEAQ (%s)(AX*2), %[1]s", children)
	}
}
