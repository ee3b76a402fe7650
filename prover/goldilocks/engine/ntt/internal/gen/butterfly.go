package main

// rows gives a butterfly its inputs and takes its outputs. The outputs are put in ascending order.
type rows struct {
	get func(row int) element
	put func(row int, e element)

	parent   factor // of the upper layer
	children [2]factor
}

// A butterfly of two layers has two dependent products in a row, which take longer than a processor can look
// ahead. So it is divided into a head and a tail, with one element between them, and a loop can run the head of one
// butterfly together with the tail of the previous one. The longer part calls meanwhile where the shorter one fits best.
type butterfly struct {
	layer func(w arithmetic, r rows) // one layer by itself
	head  func(w arithmetic, r rows, meanwhile func()) element
	tail  func(w arithmetic, r rows, carried element, meanwhile func())
}

// forward turns x and y into x + w·y and x - w·y on each layer.
var forward = butterfly{
	layer: func(w arithmetic, r rows) {
		t := w.mul(r.get(1), r.parent)
		x, y := w.sumAndDifference(r.get(0), t)
		r.put(0, x)
		r.put(1, y)
	},
	head: func(w arithmetic, r rows, _ func()) element { return w.mul(r.get(3), r.parent) },
	tail: func(w arithmetic, r rows, t element, meanwhile func()) {
		x1, x3 := w.sumAndDifference(r.get(1), t)
		meanwhile()
		t = w.mul(r.get(2), r.parent)
		x1, x3 = w.mul(x1, r.children[0]), w.mul(x3, r.children[1])
		x0, x2 := w.sumAndDifference(r.get(0), t)
		x0, x1 = w.sumAndDifference(x0, x1)
		r.put(0, x0)
		r.put(1, x1)
		x2, x3 = w.sumAndDifference(x2, x3)
		r.put(2, x2)
		r.put(3, x3)
	},
}

// inverse turns x and y into x + y and w·(x - y) on each layer.
var inverse = butterfly{
	layer: func(w arithmetic, r rows) {
		x, y := w.sumAndDifference(r.get(0), r.get(1))
		r.put(0, x)
		r.put(1, w.mul(y, r.parent))
	},
	head: func(w arithmetic, r rows, meanwhile func()) element {
		x0, x1 := w.sumAndDifference(r.get(0), r.get(1))
		x1 = w.mul(x1, r.children[0])
		x2, x3 := w.sumAndDifference(r.get(2), r.get(3))
		x0, x2 = w.sumAndDifference(x0, x2)
		r.put(0, x0)
		x3 = w.mul(x3, r.children[1])
		meanwhile()
		x2 = w.mul(x2, r.parent)
		x1, x3 = w.sumAndDifference(x1, x3)
		r.put(1, x1)
		r.put(2, x2)
		return x3
	},
	tail: func(w arithmetic, r rows, x3 element, _ func()) { r.put(3, w.mul(x3, r.parent)) },
}

func nothing() {}

// whole describes a butterfly of one layer or two.
func (b butterfly) whole(w arithmetic, layers int, r rows) {
	if layers == 1 {
		b.layer(w, r)
		return
	}
	b.tail(w, r, b.head(w, r, nothing), nothing)
}
