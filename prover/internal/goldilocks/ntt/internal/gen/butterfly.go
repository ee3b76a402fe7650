package main

// forward describes one or two layers of x, y → x + w·y, x - w·y. It asks for each row when it needs it, and
// delivers the rows in ascending order.
func (w arithmetic) forward(layers int, get func(row int) element, put func(row int, e element)) {
	if layers == 1 {
		t := w.mul(get(1), parent)
		x, y := w.sumAndDifference(get(0), t)
		put(0, x)
		put(1, y)
		return
	}
	t := w.mul(get(3), parent)
	x1, x3 := w.sumAndDifference(get(1), t)
	x1, x3 = w.mul(x1, children[0]), w.mul(x3, children[1])
	t = w.mul(get(2), parent)
	x0, x2 := w.sumAndDifference(get(0), t)
	x0, x1 = w.sumAndDifference(x0, x1)
	put(0, x0)
	put(1, x1)
	x2, x3 = w.sumAndDifference(x2, x3)
	put(2, x2)
	put(3, x3)
}

// inverse is forward for the layers x, y → x + y, w·(x - y).
func (w arithmetic) inverse(layers int, get func(row int) element, put func(row int, e element)) {
	x0, x1 := w.sumAndDifference(get(0), get(1))
	if layers == 1 {
		put(0, x0)
		put(1, w.mul(x1, parent))
		return
	}
	x1 = w.mul(x1, children[0])
	x2, x3 := w.sumAndDifference(get(2), get(3))
	x0, x2 = w.sumAndDifference(x0, x2)
	put(0, x0)
	x3 = w.mul(x3, children[1])
	x1, x3 = w.sumAndDifference(x1, x3)
	put(1, x1)
	put(2, w.mul(x2, parent))
	put(3, w.mul(x3, parent))
}
