package air

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/authoring"
	"rpp-node/prover/internal/intern"
)

// Builder makes one table. Equal nodes are shared and constants folded by upstream's
// rules, so that the graph is small and its degrees are what Degrees computes. Misuse by
// the circuit's author (a column out of range, arithmetic on expressions of two builders)
// panics: circuits are built at start-up, from code. p3.Compile finds further mistakes.
type Builder struct {
	f         *field.Field
	table     Table
	index     intern.Index[Node] // of table.Nodes
	guard     []Expr             // factors of every assertion made inside When or If
	enabled   []Expr             // factors of the count of every message sent inside If
	inherited int                // the number of nodes that come from Extend
	base      Table              // the constraints and the lookups of the table that Extend has started from
	allowed   []string           // the codes of the enclosing calls of Allow
	bitChecks map[Expr]bool      // the constraints that Lookup has made
	notes     authoring.Notes
	recording bool // whether the notes get every call, which the built-in circuits do not pay for
}

// NotesOf returns what a builder has recorded about its author's calls. Package p3 puts that into its errors.
func NotesOf(b *Builder) *authoring.Notes { return &b.notes }

// Expr is a node of a builder's graph.
type Expr struct {
	b  *Builder
	id NodeID
}

// NewBuilder starts a table of the given main width.
func NewBuilder(f *field.Field, name string, width, publics int) *Builder {
	return newBuilder(f, name, width, publics, authoring.CalledByAuthor())
}

func newBuilder(f *field.Field, name string, width, publics int, recording bool) *Builder {
	b := &Builder{
		f:         f,
		table:     Table{Name: name, Width: width, Publics: publics, MaxDegree: NoDegreeHint},
		bitChecks: map[Expr]bool{},
		recording: recording,
	}
	b.notes = authoring.Notes{Created: b.site(), Periodic: map[int]authoring.Periodic{}, AllowedLeaves: map[authoring.AllowedLeaf]bool{}}
	return b
}

func (b *Builder) site() authoring.Site {
	if !b.recording {
		return authoring.Site{}
	}
	return authoring.Here()
}

// record adds the current call to a list of the notes.
func (b *Builder) record(calls *[]authoring.Call) {
	if !b.recording {
		return
	}
	call := authoring.Call{Site: authoring.Here(), Allowed: b.allowed}
	for _, condition := range b.guard {
		node := int32(-1)
		if condition.b == b {
			node = int32(condition.id)
		}
		call.Conditions = append(call.Conditions, node)
	}
	*calls = append(*calls, call)
}

// Extend starts from a table's graph: its nodes keep their numbers, its constraints and messages are
// left to the caller or to Inherit, and there are more main columns and public values behind its own.
// The table itself is not changed. A Table has no periodic values, so its periodic columns become like those of NewPeriodic.
func Extend(f *field.Field, t *Table, columns, publics int) *Builder {
	b := newBuilder(f, t.Name, t.Width+columns, t.Publics+publics, authoring.CalledByAuthor())
	b.inherited = len(t.Nodes)
	b.base = Table{Constraints: t.Constraints, Lookups: t.Lookups}
	if b.recording {
		b.noteBase()
	}
	b.table.PrepWidth, b.table.Prep = t.PrepWidth, t.Prep
	b.table.MainNext, b.table.PrepNext, b.table.Periodic = t.MainNext, t.PrepNext, t.Periodic
	b.table.Nodes = slices.Clone(t.Nodes)
	b.index.Reserve(len(t.Nodes))
	for i, n := range t.Nodes {
		b.index.Add(t.Nodes[:i], n, n.hash())
	}
	return b
}

// Node is a node of the table that the builder has begun or extends.
func (b *Builder) Node(id NodeID) Expr { return Expr{b, id} }

// Field is the field of the table.
func (b *Builder) Field() *field.Field { return b.f }

// SetPreprocessed gives the table its preprocessed columns, row-major. Make the elements with Field.FromUint.
// A second call replaces all columns of the first.
func (b *Builder) SetPreprocessed(width int, values []field.Elem) {
	if len(b.table.Prep) > 0 && !b.keepsPreprocessed(width, values) {
		b.record(&b.notes.Replacements)
	}
	b.table.PrepWidth, b.table.Prep = width, values
}

// keepsPreprocessed reports whether the table's preprocessed columns are the first columns of some new values.
func (b *Builder) keepsPreprocessed(width int, values []field.Elem) bool {
	old, rows := b.table.PrepWidth, b.table.PrepHeight()
	if width < old || len(values) != rows*width {
		return false
	}
	for r := range rows {
		if !slices.Equal(values[r*width:][:old], b.table.Prep[r*old:][:old]) {
			return false
		}
	}
	return true
}

// OpenNext opens the next main row even if no expression reads it.
func (b *Builder) OpenNext() { b.table.MainNext = true }

// SetMaxDegree replaces the computed degree of the table's constraints.
func (b *Builder) SetMaxDegree(d int) { b.table.MaxDegree = d }

// Table returns the finished table.
func (b *Builder) Table() Table { return b.table }

func (b *Builder) node(n Node) Expr {
	if len(b.allowed) > 0 && n.Op.Leaf() {
		b.noteAllowed(n)
	}
	id := b.index.Add(b.table.Nodes, n, n.hash())
	if id == len(b.table.Nodes) {
		b.table.Nodes = append(b.table.Nodes, n)
	}
	return Expr{b, NodeID(id)}
}

// hash puts the upper half of a 64-bit constant in the place of B, which a constant does not use.
func (n Node) hash() uint32 {
	return intern.Hash(int32(n.Op), n.A, n.B^int32(uint64(n.Value)>>32), int32(n.Value))
}

// Main is main column col of this row.
func (b *Builder) Main(col int) Expr { return b.column(OpMain, 0, col, b.table.Width) }

// Next is main column col of the next row.
func (b *Builder) Next(col int) Expr {
	b.table.MainNext = true
	return b.column(OpMain, 1, col, b.table.Width)
}

// Prep is preprocessed column col of this row.
func (b *Builder) Prep(col int) Expr { return b.column(OpPrep, 0, col, b.table.PrepWidth) }

// PrepNext is preprocessed column col of the next row.
func (b *Builder) PrepNext(col int) Expr {
	b.table.PrepNext = true
	return b.column(OpPrep, 1, col, b.table.PrepWidth)
}

func (b *Builder) column(op Op, offset, col, width int) Expr {
	if col < 0 || col >= width {
		panic(fmt.Sprintf("air: table %q has no column %d (width %d)", b.table.Name, col, width))
	}
	return b.node(Node{Op: op, A: int32(offset), B: int32(col)})
}

// NewPeriodic adds a periodic column whose values belong to the statement, and returns it. Package p3 binds each
// proof to those values. If they never change, use FixedPeriodic.
func (b *Builder) NewPeriodic() Expr { return b.periodic(nil) }

// FixedPeriodic adds a column that repeats the given integers, and returns it. Their number must be a power of two.
// p3.Compile makes them a part of the circuit, so a p3.Statement neither has nor can change them. An exported definition
// fixes them too.
func (b *Builder) FixedPeriodic(values ...uint64) Expr {
	if n := len(values); n == 0 || n&(n-1) != 0 {
		panic(fmt.Sprintf("air: table %q has a periodic column of %d values, which is not a power of two", b.table.Name, n))
	}
	return b.periodic(slices.Clone(values))
}

func (b *Builder) periodic(values []uint64) Expr {
	b.notes.Periodic[b.table.Periodic] = authoring.Periodic{Site: b.site(), Values: values}
	b.table.Periodic++
	return b.node(Node{Op: OpPeriodic, A: int32(b.table.Periodic - 1)})
}

// Public is public value i of the table.
func (b *Builder) Public(i int) Expr {
	b.checkPublic(i)
	return b.node(Node{Op: OpPublic, A: int32(i)})
}

// BindPublic declares that public value i needs no constraint, because it only binds a proof to a context, such as
// a nonce. The table does not change.
func (b *Builder) BindPublic(i int) {
	b.checkPublic(i)
	b.notes.Bound = append(b.notes.Bound, i)
}

func (b *Builder) checkPublic(i int) {
	if i < 0 || i >= b.table.Publics {
		panic(fmt.Sprintf("air: table %q has no public value %d", b.table.Name, i))
	}
}

// Const is an integer constant, which is reduced by the modulus of the field. p3.Compile warns if that changes it.
func (b *Builder) Const(v uint64) Expr {
	if b.recording && v >= uint64(b.f.Modulus()) {
		call := authoring.Call{Site: b.site(), Allowed: b.allowed}
		b.notes.LargeConstants = append(b.notes.LargeConstants, authoring.Constant{Call: call, Value: v})
	}
	return b.Elem(b.f.FromUint(v))
}

// Elem is a constant field element.
func (b *Builder) Elem(v field.Elem) Expr { return b.node(Node{Op: OpConst, Value: v}) }

// First, Last and Transition select the first row, the last row, and all but the last. They are
// zero on the other rows, but need not be 1 on their own rows, so they serve as conditions of When.
func (b *Builder) First() Expr      { return b.node(Node{Op: OpFirst}) }
func (b *Builder) Last() Expr       { return b.node(Node{Op: OpLast}) }
func (b *Builder) Transition() Expr { return b.node(Node{Op: OpTrans}) }

func (e Expr) constant() (field.Elem, bool) {
	n := e.b.table.Nodes[e.id]
	return n.Value, n.Op == OpConst
}

func (e Expr) pair(o Expr) {
	if e.b != o.b {
		panic("air: expressions of two tables")
	}
}

// Add returns e + o.
func (e Expr) Add(o Expr) Expr {
	e.pair(o)
	f := e.b.f
	u, uc := e.constant()
	v, vc := o.constant()
	switch {
	case uc && vc:
		return e.b.Elem(f.Add(u, v))
	case uc && u == 0:
		return o
	case vc && v == 0:
		return e
	}
	return e.b.node(Node{Op: OpAdd, A: int32(e.id), B: int32(o.id)})
}

// Sub returns e - o.
func (e Expr) Sub(o Expr) Expr {
	e.pair(o)
	f := e.b.f
	u, uc := e.constant()
	v, vc := o.constant()
	switch {
	case uc && vc:
		return e.b.Elem(f.Sub(u, v))
	case vc && v == 0:
		return e
	case uc && u == 0:
		return o.Neg()
	}
	return e.b.node(Node{Op: OpSub, A: int32(e.id), B: int32(o.id)})
}

// Mul returns e · o.
func (e Expr) Mul(o Expr) Expr {
	e.pair(o)
	f := e.b.f
	u, uc := e.constant()
	v, vc := o.constant()
	switch {
	case uc && vc:
		return e.b.Elem(f.Mul(u, v))
	case uc && u == 0, vc && v == 0:
		return e.b.Const(0)
	case uc && u == f.One():
		return o
	case vc && v == f.One():
		return e
	}
	return e.b.node(Node{Op: OpMul, A: int32(e.id), B: int32(o.id)})
}

// Neg returns -e.
func (e Expr) Neg() Expr {
	if u, ok := e.constant(); ok {
		return e.b.Elem(e.b.f.Neg(u))
	}
	return e.b.node(Node{Op: OpNeg, A: int32(e.id)})
}

// Square returns e².
func (e Expr) Square() Expr { return e.Mul(e) }

// Scale returns v·e.
func (e Expr) Scale(v uint64) Expr { return e.Mul(e.b.Const(v)) }

// AddConst returns e + v.
func (e Expr) AddConst(v uint64) Expr { return e.Add(e.b.Const(v)) }

// SubConst returns e - v.
func (e Expr) SubConst(v uint64) Expr { return e.Sub(e.b.Const(v)) }

// Not returns 1 - e.
func (e Expr) Not() Expr { return e.b.Const(1).Sub(e) }

// When multiplies every assertion that body makes by sel. For a body that has messages, use If.
func (b *Builder) When(sel Expr, body func()) {
	b.guard = append(b.guard, sel)
	body()
	b.guard = b.guard[:len(b.guard)-1]
}

// If applies the assertions and the messages of body only to the rows where condition is 1. It first asserts
// that condition is 0 or 1, so the weights of the messages still hold.
func (b *Builder) If(condition Expr, body func()) {
	outer := b.allowed
	b.allowed = append(slices.Clip(outer), "always-true") // The condition may be a constant.
	b.AssertBool(condition)
	b.allowed = outer
	b.enabled = append(b.enabled, condition)
	b.When(condition, body)
	b.enabled = b.enabled[:len(b.enabled)-1]
}

// AssertZero demands that e vanish on every row (where the enclosing When selects).
func (b *Builder) AssertZero(e Expr) { b.constrain(b.guarded(e)) }

// guarded multiplies an expression by the conditions of the enclosing calls of When and If.
func (b *Builder) guarded(e Expr) Expr {
	for i := len(b.guard) - 1; i >= 0; i-- {
		e = b.guard[i].Mul(e)
	}
	return e
}

func (b *Builder) constrain(e Expr) {
	b.table.Constraints = append(b.table.Constraints, b.id(e))
	b.record(&b.notes.Constraints)
}

// AssertEqual demands e = o.
func (b *Builder) AssertEqual(e, o Expr) { b.AssertZero(e.Sub(o)) }

// AssertBool demands e ∈ {0, 1}.
func (b *Builder) AssertBool(e Expr) { b.AssertZero(e.Mul(e.SubConst(1))) }

// id returns the number of an expression's node in this table. An expression of another table has a number only if both
// graphs agree up to its node, as after Extend. Otherwise the result is negative, so that Circuit.Validate refuses the table.
func (b *Builder) id(e Expr) NodeID {
	if e.b == b {
		return e.id
	}
	n := int(e.id) + 1
	agree := e.b != nil && n <= min(len(b.table.Nodes), len(e.b.table.Nodes)) && slices.Equal(b.table.Nodes[:n], e.b.table.Nodes[:n])
	if !agree || n > b.inherited || e.b.table.Name != b.table.Name {
		b.notes.Foreign = append(b.notes.Foreign, b.site())
	}
	if !agree {
		return -1
	}
	return e.id
}

func (b *Builder) ids(fields []Expr) []NodeID {
	out := make([]NodeID, len(fields))
	for i, e := range fields {
		out[i] = b.id(e)
	}
	return out
}

// Send puts a message on a bus count times; weight bounds |count| per row, which your constraints must
// enforce. To look a value up in a table, use Lookup.
func (b *Builder) Send(bus string, count Expr, weight uint32, fields ...Expr) {
	b.global(bus, b.ifEnabled(count), weight, fields)
}

// Receive takes a message from a bus count times; weight bounds |count| per row. On a bus with Provide,
// it would add an entry instead of looking one up.
func (b *Builder) Receive(bus string, count Expr, weight uint32, fields ...Expr) {
	b.global(bus, b.ifEnabled(count).Neg(), weight, fields)
}

func (b *Builder) global(bus string, count Expr, weight uint32, fields []Expr) {
	b.addLookup(Lookup{Kind: Global, Bus: bus, Tuples: []Tuple{{Fields: b.ids(fields), Count: b.id(count), Weight: weight}}})
}

// ifEnabled multiplies a count by the conditions of the enclosing calls of If.
func (b *Builder) ifEnabled(count Expr) Expr {
	for _, condition := range slices.Backward(b.enabled) {
		count = condition.Mul(count)
	}
	return count
}

// Provide offers a table entry, which other rows look up with Lookup or Send, count times in all, however large
// count is: entries have no weight, because the queries' weights bound their sum.
func (b *Builder) Provide(bus string, count Expr, fields ...Expr) {
	b.Receive(bus, count, 0, fields...)
}

// LocalTuple is one message of a local lookup.
type LocalTuple struct {
	Fields []Expr
	Count  Expr
	Weight uint32
}

// Local adds a lookup that must balance inside the table.
func (b *Builder) Local(tuples ...LocalTuple) {
	l := Lookup{Kind: Local}
	for _, t := range tuples {
		l.Tuples = append(l.Tuples, Tuple{Fields: b.ids(t.Fields), Count: b.id(b.ifEnabled(t.Count)), Weight: t.Weight})
	}
	b.addLookup(l)
}

func (b *Builder) addLookup(l Lookup) {
	b.table.Lookups = append(b.table.Lookups, l)
	b.record(&b.notes.Lookups)
}
