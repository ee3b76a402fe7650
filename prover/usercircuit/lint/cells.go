package lint

import (
	"iter"
	"slices"

	"rpp-node/prover/air"
)

// column is a main, preprocessed or periodic column, or a public value.
type column struct {
	op    air.Op
	index int32
}

// byColumn has a value for each column of a table. It replaces a map that is used for every cell of every constraint.
type byColumn[T any] struct{ main, preprocessed, periodic, public []T }

func newByColumn[T any](t *air.Table) *byColumn[T] {
	return &byColumn[T]{make([]T, t.Width), make([]T, t.PrepWidth), make([]T, t.Periodic), make([]T, t.Publics)}
}

func (b *byColumn[T]) at(c column) *T {
	switch c.op {
	case air.OpMain:
		return &b.main[c.index]
	case air.OpPrep:
		return &b.preprocessed[c.index]
	case air.OpPeriodic:
		return &b.periodic[c.index]
	}
	return &b.public[c.index]
}

// cell is a value of a column. Its row counts from the row under examination.
type cell struct {
	column
	row int32
}

func cellOf(leaf air.Node) cell {
	if leaf.Op == air.OpMain || leaf.Op == air.OpPrep {
		return cell{column{leaf.Op, leaf.B}, leaf.A}
	}
	return cell{column: column{leaf.Op, leaf.A}}
}

// shifted returns the cell that an expression reads if it is evaluated so many rows later.
func (c cell) shifted(rows int32) cell {
	if c.op != air.OpPublic {
		c.row += rows
	}
	return c
}

// Factors returns those factors of a product that can be zero. It does not split a product of hundreds of nodes.
func Factors(t *air.Table, product int32) []int32 {
	factors, _ := split(t, product)
	return factors
}

// factorsOf is like Factors, but spends from the budget.
func (t *table) factorsOf(product node) []node {
	factors, visited := split(&t.Table, product)
	t.work.spend(visited * visited / 4)
	return factors
}

// isUnsplitProduct reports whether a factor is a product beyond maxProductNodes.
func (t *table) isUnsplitProduct(factor node) bool {
	op := t.Nodes[factor].Op
	return op == air.OpMul || op == air.OpNeg
}

func split(t *air.Table, product node) (factors []node, visited int) {
	seen := []node{product}
	for i := 0; i < len(seen); i++ {
		if len(seen) > maxProductNodes {
			return []node{product}, len(seen)
		}
		switch n := t.Nodes[seen[i]]; {
		case n.Op == air.OpConst && n.Value != 0:
		case n.Op == air.OpMul || n.Op == air.OpNeg:
			a, b := operands(n)
			seen = appendNew(appendNew(seen, a), b)
		default:
			factors = append(factors, seen[i])
		}
	}
	return factors, len(seen)
}

func appendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// cellsOf returns the cells of an expression if it is small.
func (t *table) cellsOf(id node) (cells []cell, small bool) {
	cells, known := t.cellsByNode[id]
	if known {
		return cells, cells != nil
	}
	t.cellsByNode[id] = nil
	t.visited = append(t.visited, make([]node, len(t.Nodes)-len(t.visited))...)
	// These lists stay on the stack, and only the result is allocated.
	found, open := make([]cell, 0, maxSmallCells+1), append(make([]node, 0, 128), id)
	for count := 0; len(open) > 0; {
		next := open[len(open)-1]
		open = open[:len(open)-1]
		if t.visited[next] == id+1 {
			continue
		}
		t.visited[next] = id + 1
		if n := t.Nodes[next]; !n.Op.Leaf() {
			a, b := operands(n)
			open = append(open, b, a)
		} else if !t.isFixed(next) {
			found = appendNew(found, cellOf(n))
		}
		count++
		if count > maxSmallNodes || len(found) > maxSmallCells || !t.work.spend(2) {
			return nil, false
		}
	}
	cells = append([]cell{}, found...)
	t.cellsByNode[id] = cells
	return cells, true
}

// isBitFactor reports whether a factor is x, x − 1 or x² − x for a cell x, with either sign. Only bits make it zero.
func (t *table) isBitFactor(id node) bool {
	n := t.Nodes[id]
	if n.Op != air.OpSub {
		return n.Op.Leaf() && !t.isFixed(id)
	}
	isCell := func(x node) bool { return t.Nodes[x].Op.Leaf() && !t.isFixed(x) }
	return isCell(n.A) && (t.isComplement(id, n.A) || t.isSquare(n.B, n.A)) || isCell(n.B) && (t.isComplement(id, n.B) || t.isSquare(n.A, n.B))
}

// reader is a constraint that reads a column in this row (0) or in the next row (1).
type reader struct{ constraint, row int32 }

// uses says how the constraints of a table use its columns.
type uses struct {
	factors   [][]node // by constraint
	readsNext []bool   // by constraint
	// readers has the constraints that read a column in a small factor.
	readers *byColumn[[]reader]
	// narrow has the constraints with few enough cells for a proof. Each is listed only for its rarest column.
	narrow *byColumn[[]reader]
	// flags are the columns that are a bit factor of some constraint.
	flags map[column]bool
	// restricted are the columns that occur in a constraint other than as a factor by themselves.
	restricted *byColumn[bool]
	// opaque are the columns that a large factor, a large field of a message, or a constraint beyond the budget reads.
	opaque map[column]bool
	// carriers has the counts, without their signs, of up to two messages whose fields read a column.
	carriers map[column][]node
}

func (t *table) columnUses() *uses {
	if t.uses != nil {
		return t.uses
	}
	u := &uses{
		factors: make([][]node, len(t.Constraints)), readsNext: make([]bool, len(t.Constraints)), readers: newByColumn[[]reader](&t.Table),
		flags: map[column]bool{}, restricted: newByColumn[bool](&t.Table), opaque: map[column]bool{}, carriers: map[column][]node{},
	}
	t.uses = u
	large := make([]bool, len(t.Nodes))
	for k, id := range t.Constraints {
		if t.work.left < 0 {
			large[id] = true
			continue
		}
		u.factors[k] = t.factorsOf(node(id))
		for _, factor := range u.factors[k] {
			cells, small := t.cellsOf(factor)
			large[factor] = !small
			t.work.spend(64 * len(cells))
			for _, c := range cells {
				u.addReader(c, k)
			}
			if small && t.isBitFactor(factor) {
				u.flags[cells[0].column] = true
			}
			if !t.Nodes[factor].Op.Leaf() {
				for _, c := range cells {
					*u.restricted.at(c.column) = true
				}
			}
		}
	}
	t.listNarrowConstraints()
	for _, m := range t.messages {
		for _, id := range m.fields {
			cells, small := t.cellsOf(node(id))
			large[id] = large[id] || !small
			for _, c := range cells {
				if len(u.carriers[c.column]) < 2 {
					u.carriers[c.column] = appendNew(u.carriers[c.column], t.unsigned(m.count))
				}
			}
		}
	}
	t.markBelow(large)
	for id, isLarge := range large {
		if n := t.Nodes[id]; isLarge && n.Op == air.OpMain {
			u.opaque[cellOf(n).column] = true
		}
	}
	return u
}

// listNarrowConstraints spares a proof about a flag the visits to the many constraints that the flag only guards.
func (t *table) listNarrowConstraints() {
	u := t.uses
	u.narrow = newByColumn[[]reader](&t.Table)
	for k, factors := range u.factors {
		cells := t.fewCellsOf(factors)
		if len(cells) == 0 {
			continue
		}
		rarest := slices.MinFunc(cells, func(a, b cell) int { return len(*u.readers.at(a.column)) - len(*u.readers.at(b.column)) })
		rows := []int32{rarest.row}
		readsColumn := slices.ContainsFunc(cells, func(c cell) bool { return c.op != air.OpPublic })
		if rarest.op == air.OpPublic && readsColumn { // The constraint reads the same value on the neighbouring rows.
			rows = []int32{0, 1, -1}
		}
		narrow := u.narrow.at(rarest.column)
		for _, row := range rows {
			*narrow = append(*narrow, reader{int32(k), row})
		}
	}
}

// fewCellsOf returns the cells of some factors, or nil if they are too many for a proof.
func (t *table) fewCellsOf(factors []node) (all []cell) {
	for _, factor := range factors {
		cells, small := t.cellsOf(factor)
		if !small || len(cells) > maxProofCells {
			return nil
		}
		for _, c := range cells {
			all = appendNew(all, c)
		}
		if len(all) > maxProofCells {
			return nil
		}
	}
	return all
}

// addReader takes the constraints in their order, so only the last two readers of a column can be the same constraint.
func (u *uses) addReader(c cell, constraint int) {
	readers, r := u.readers.at(c.column), reader{int32(constraint), c.row}
	if !slices.Contains((*readers)[max(len(*readers)-2, 0):], r) {
		*readers = append(*readers, r)
	}
	u.readsNext[constraint] = u.readsNext[constraint] || c.row > 0
}

// markBelow also marks the nodes on which the marked nodes depend.
func (t *table) markBelow(marked []bool) {
	for id := len(marked) - 1; id >= 0; id-- {
		if n := t.Nodes[id]; marked[id] && !n.Op.Leaf() {
			a, b := operands(n)
			marked[a], marked[b] = true, true
		}
	}
}

func (t *table) unsigned(id node) node {
	if n := t.Nodes[id]; n.Op == air.OpNeg {
		return n.A
	}
	return id
}

// areFlags reports whether a small expression has cells, and whether all of them belong to flags.
func (u *uses) areFlags(cells []cell) bool {
	return len(cells) > 0 && !slices.ContainsFunc(cells, func(c cell) bool { return !u.flags[c.column] })
}

// instance is a constraint on the row that lies so many rows after the row under examination.
type instance struct{ constraint, shift int32 }

// instancesOf returns the listed constraints that read a cell. Of those that link two rows, it has only the ones on the rows from −1 to top.
func (u *uses) instancesOf(readers *byColumn[[]reader], c cell, top int32) iter.Seq[instance] {
	return func(yield func(instance) bool) {
		for _, r := range *readers.at(c.column) {
			shift := c.row - r.row
			if shift >= -1 && (shift <= top || !u.readsNext[r.constraint]) && !yield(instance{r.constraint, shift}) {
				return
			}
		}
	}
}

// topRow returns the last row that has one of the cells.
func topRow(cells []cell) (top int32) {
	for _, c := range cells {
		top = max(top, c.row)
	}
	return top
}
