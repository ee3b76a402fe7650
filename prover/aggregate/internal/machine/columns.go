package machine

import (
	"errors"
	"fmt"

	"rpp-node/prover/field"
)

// ErrCode is wrapped by the errors for code that the machine cannot hold, or that would not be sound.
var ErrCode = errors.New("machine: invalid code")

// Counts returns the number of operations of each unit.
func (c *Code) Counts() [Units]int {
	return [Units]int{len(c.ALU), len(c.Pack), len(c.Node), len(c.Sponge), len(c.Dot)}
}

// Columns returns the preprocessed columns of the code in a table of 2^logRows rows. It refuses
// code in which a cell that is read does not have exactly one writer.
func (c *Code) Columns(logRows int) ([]field.Elem, error) {
	w := &wiring{columns: make([]field.Elem, PrepWidth<<logRows), readers: make([]int, c.Cells), writer: make([]*field.Elem, c.Cells)}
	counts := c.Counts()
	for u := range Units {
		if capacity := u.Lanes() << logRows; counts[u] > capacity {
			return nil, fmt.Errorf("%w: %d operations of unit %s, but the capacity is %d", ErrCode, counts[u], u, capacity)
		}
	}
	wire(w, UnitALU, logRows, c.ALU, w.alu)
	wire(w, UnitPack, logRows, c.Pack, w.pack)
	wire(w, UnitNode, logRows, c.Node, w.node)
	wire(w, UnitSponge, logRows, c.Sponge, w.sponge)
	wire(w, UnitDot, logRows, c.Dot, w.dot)
	for cell, n := range w.readers {
		if w.writer[cell] != nil {
			*w.writer[cell] = Field.FromInt(int64(-n))
		} else if n > 0 {
			w.fail("cell %d is read, but never written", cell)
		}
	}
	return w.columns, w.err
}

// wiring fills in the preprocessed columns, and counts the readers of each cell.
type wiring struct {
	columns []field.Elem
	readers []int
	writer  []*field.Elem // the count of the port that writes each cell
	idle    bool          // the lane has no operation, so it writes nothing
	err     error
}

// wire fills in every lane of a unit. An idle lane holds the zero value of the operation.
func wire[Op any](w *wiring, u Unit, logRows int, ops []Op, fill func(row []field.Elem, o *Op)) {
	idle := new(Op)
	for i := range u.Lanes() << logRows {
		_, at := u.offsets(i % u.Lanes())
		o := idle
		if w.idle = i >= len(ops); !w.idle {
			o = &ops[i]
		}
		fill(w.columns[i/u.Lanes()*PrepWidth+at:], o)
	}
}

func (w *wiring) fail(format string, a ...any) {
	if w.err == nil {
		w.err = fmt.Errorf("%w: %s", ErrCode, fmt.Sprintf(format, a...))
	}
}

func (w *wiring) read(at []field.Elem, c Cell) {
	at[0] = Field.FromUint(uint64(c))
	w.readers[c]++
}

func (w *wiring) write(at []field.Elem, c Cell) {
	if w.idle {
		return
	}
	if w.writer[c] != nil {
		w.fail("cell %d is written twice", c)
	}
	at[0], w.writer[c] = Field.FromUint(uint64(c)), &at[1]
}

func (w *wiring) port(at []field.Elem, p Port) {
	switch p.Mode {
	case Read:
		w.read(at, p.Cell)
		at[1] = Field.One()
	case Write:
		w.write(at, p.Cell)
	}
}

func (w *wiring) alu(row []field.Elem, o *ALU) {
	w.port(row[aluA:], o.A)
	w.read(row[aluB:], o.B)
	w.read(row[aluC:], o.C)
	w.port(row[aluOut:], o.Out)
	row[aluProduct], row[aluOfA], row[aluOfC], row[aluConstant] = o.Product, o.OfA, o.OfC, o.Constant
}

func (w *wiring) pack(row []field.Elem, o *Pack) {
	w.port(row[packX:], o.X)
	for i, p := range o.Parts {
		w.port(row[packParts+i*portColumns:], p)
	}
	if o.Role != NoList {
		w.port(row[packIndexPort:], Port{o.Index, Read})
		row[packList] = Field.FromUint(listAddresses + uint64(o.First))
	}
	if o.Role == Ask {
		row[packAsks] = Field.One()
	}
}

func (w *wiring) node(row []field.Elem, o *Node) {
	if o.Sibling.Mode != Off && o.Bit != Zero {
		w.fail("the sibling of cell %d is on the bus, but may be exchanged", o.Current)
	}
	w.read(row[nodeCurrent:], o.Current)
	w.read(row[nodeBit:], o.Bit)
	w.port(row[nodeSibling:], o.Sibling)
	w.write(row[nodeOut:], o.Out)
}

func (w *wiring) sponge(row []field.Elem, o *Sponge) {
	for i := range SpongeCells {
		w.port(row[spongeIn+i*portColumns:], o.In[i])
		w.write(row[spongeOut+i*portColumns:], o.Out[i])
	}
	row[spongeLength] = o.Length
}

func (w *wiring) dot(row []field.Elem, o *Dot) {
	for i, c := range o.Values {
		w.read(row[dotValues+i:], c)
	}
	w.read(row[dotAlpha:], o.Alpha)
	w.read(row[dotSum:], o.Sum)
	w.write(row[dotOut:], o.Out)
	for j := range Rate {
		row[dotMask+j] = Field.FromUint(uint64(o.Mask >> j & 1))
	}
}
