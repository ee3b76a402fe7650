package machine

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

const sampleLogRows = 3

// The cells of the sample.
const (
	cellExt   Cell = iota + 1 // the prover's choice of an extension element
	cellBlock                 // the prover's choice of a block, which is public and is offered in a list
	cellAsked                 // a block that must be in the list
	cellBit
	cellParent
	cellSpare   // the prover's choice of a block, which nothing reads
	cellResults // nothing reads these, so only the constraints bind them
)

// The rows of the sample's pack operations, and a row in which every lane is idle.
const (
	rowOffer = 1
	rowAsk   = 2
	rowParts = 3
	rowSpare = 4
	rowIdle  = 5
)

// instance is a run of the sample.
type instance struct {
	circuit *air.Circuit
	trace   matrix.Matrix
	public  Block
	code    *Code
	memory  Memory
}

// sample has an operation in every lane of its first row. It is valid if the bit is 0 or 1 and asked is 0.
func sample(t *testing.T, bit, asked uint64) (in instance, valid bool) {
	t.Helper()
	read, write := func(c Cell) Port { return Port{c, Read} }, func(c Cell) Port { return Port{c, Write} }
	next := cellResults - 1
	result := func() Cell { next++; return next }
	c := &Code{
		Pack: []Pack{
			{X: write(cellBlock)}, rowOffer: {X: read(cellBlock), Role: Offer}, rowAsk: {X: write(cellAsked), Role: Ask, Entries: []Cell{cellBlock}},
			rowParts: {X: read(cellBlock)}, rowSpare: {X: write(cellSpare)},
		},
		Node: []Node{
			{Current: cellBlock, Bit: cellBit, Sibling: Port{Cell: cellBlock}, Out: result()},
			{Current: cellExt, Sibling: read(cellBlock), Out: cellParent},
		},
		Sponge: []Sponge{{In: [...]Port{read(cellBlock), read(cellExt), read(cellBlock)}, Out: [...]Cell{result(), result(), result()}, Length: 9}},
		Dot:    []Dot{{Values: [...]Cell{cellBlock, cellBlock}, Alpha: cellExt, Sum: cellExt, Out: result(), Mask: 0xfffb}},
	}
	for i := range BlockLen {
		c.Pack[rowParts].Parts[i] = write(result())
	}
	for range UnitALU.Lanes() {
		c.ALU = append(c.ALU, ALU{A: read(cellExt), B: cellExt, C: cellExt, Out: write(result()), Product: 2, OfA: 3, OfC: 5, Constant: 7})
	}
	c.ALU = append(c.ALU, ALU{Out: write(Zero)}, ALU{A: write(cellExt)}, ALU{Out: write(cellBit), Constant: Field.FromUint(bit)})
	c.Cells = int(next) + 1
	m := make(Memory, c.Cells)
	m[cellExt], m[cellBlock] = Block{11, 12, 13, 14, 15}, Block{1, 2, 3, 4, 5, 6, 7, 8}
	m[cellAsked] = m[cellBlock]
	m[cellAsked][0] += field.Elem(asked)
	valid = true
	for i := range c.ALU {
		valid = c.ALU[i].Execute(m) && valid
	}
	for i := range c.Pack {
		valid = c.Pack[i].Execute(m) && valid
	}
	valid = !slices.Contains([]bool{valid, c.Node[0].Execute(m), c.Node[1].Execute(m), c.Sponge[0].Execute(m), c.Dot[0].Execute(m)}, false)
	columns, err := c.Columns(sampleLogRows)
	if err != nil {
		t.Fatal(err)
	}
	trace := c.Trace(m, sampleLogRows, device.NewCPU(1).For)
	t.Cleanup(trace.Put)
	return instance{Circuit(columns), trace, m[cellBlock], c, m}, valid
}

func (in instance) clone() instance {
	in.trace.Values = slices.Clone(in.trace.Values)
	return in
}

func (in instance) check() error {
	return in.circuit.Check([]matrix.Matrix{in.trace}, [][]field.Elem{in.public[:]})
}

// judge forces the trace into a proof, and returns the verdict of the verifier.
func (in instance) judge(t *testing.T) error {
	t.Helper()
	s, err := system.New(in.circuit, Ext, merkle.Poseidon2, fri.Params{LogBlowup: 1, NumQueries: 2, MaxLogArity: 3}, nil)
	if err != nil {
		t.Fatal(err)
	}
	dev, publics := device.NewCPU(1), [][]field.Elem{in.public[:]}
	k := stark.NewKey(s, dev)
	defer k.Release()
	proof, err := stark.Prove(k, &stark.Witness{Traces: []matrix.Matrix{in.trace}, Publics: publics}, stark.Options{Device: dev, Plan: shard.DefaultPlan(), Force: true})
	if err != nil {
		t.Fatal(err)
	}
	return verifier.Verify(s, &verifier.Statement{LogHeights: []int{sampleLogRows}, Publics: publics}, proof)
}

func TestHonestRunIsAccepted(t *testing.T) {
	for bit := range uint64(2) {
		in, valid := sample(t, bit, 0)
		if err := errors.Join(in.check(), in.judge(t)); err != nil || !valid {
			t.Errorf("bit %d: valid %t, %v", bit, valid, err)
		}
	}
}

func TestColumnsRefuseUnsoundCode(t *testing.T) {
	zero := ALU{Out: Port{Zero, Write}}
	for name, c := range map[string]Code{
		"no writer":          {ALU: []ALU{zero, {B: 1}}},
		"two writers":        {ALU: []ALU{zero, zero}},
		"exchanged operands": {ALU: []ALU{zero, {Out: Port{1, Write}}}, Node: []Node{{Bit: 1, Sibling: Port{Zero, Read}, Out: 2}}},
		"too long":           {ALU: []ALU{zero}, Pack: make([]Pack, 1<<sampleLogRows+1)},
	} {
		c.Cells = 3
		if _, err := c.Columns(sampleLogRows); !errors.Is(err, ErrCode) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// idleOffer is a run in which an idle lane supplies the false entry that an operation asks for.
func idleOffer(t *testing.T) instance {
	in, _ := sample(t, 0, 1)
	at, _ := UnitPack.offsets(0)
	idle := in.trace.Row(rowIdle)[at:]
	copy(idle, in.trace.Row(rowAsk)[at:][:BlockLen])
	idle[packIndex], idle[packCount] = Field.FromUint(listAddresses), Field.FromInt(-1)
	in.trace.Row(rowOffer)[at+packCount] = 0
	return in
}

// The only free cells of an idle row are those of ports that send nothing.
func TestIdleLanesCannotWrite(t *testing.T) {
	honest, _ := sample(t, 0, 0)
	pack, _ := UnitPack.offsets(0)
	for column := range Width {
		in := honest.clone()
		in.trace.Row(rowIdle)[column] = Field.Add(in.trace.Row(rowIdle)[column], Field.One())
		free := column < pack && column%units[UnitALU].main < Degree || column >= pack && column <= pack+packIndex
		if err := in.check(); (err == nil) != free {
			t.Errorf("column %d: %v, but free is %t", column, err, free)
		}
	}
	if idleOffer(t).judge(t) == nil {
		t.Error("the verifier accepts an entry that an idle lane offers")
	}
}

// withSpare returns the run in which the spare cell holds a value, under the program as it now stands.
func (in instance) withSpare(t *testing.T, value Block) instance {
	t.Helper()
	columns, err := in.code.Columns(sampleLogRows)
	if err != nil {
		t.Fatal(err)
	}
	table := in.circuit.Tables[0]
	table.Prep = columns
	in.circuit = &air.Circuit{Name: tableName, Field: Field, Tables: []air.Table{table}}
	in = in.clone()
	at, _ := UnitPack.offsets(0)
	copy(in.trace.Row(rowSpare)[at:], value[:])
	return in
}

// misreadings returns runs that satisfy every constraint, but in which one port disagrees with the bus
// about one element of a cell. There is such a run for each element of each port.
func misreadings(t *testing.T) (list []instance) {
	honest, _ := sample(t, 1, 0)
	c := honest.code
	vary := func(cell Cell) {
		if err := honest.withSpare(t, honest.memory[cell]).check(); err != nil {
			t.Fatalf("a true copy of cell %d is refused: %v", cell, err)
		}
		for i := range BlockLen {
			value := honest.memory[cell]
			value[i] = Field.Add(value[i], Field.One())
			list = append(list, honest.withSpare(t, value))
		}
	}
	node, sponge, dot := &c.Node[0], &c.Sponge[0], &c.Dot[0]
	readers := []*Cell{
		&c.Pack[rowAsk].Index, &node.Current, &node.Bit, &c.Node[1].Sibling.Cell,
		&sponge.In[0].Cell, &sponge.In[1].Cell, &sponge.In[2].Cell, &dot.Values[0], &dot.Values[1], &dot.Alpha, &dot.Sum,
	}
	for i := range UnitALU.Lanes() {
		readers = append(readers, &c.ALU[i].A.Cell, &c.ALU[i].B, &c.ALU[i].C)
	}
	for _, reader := range readers { // is told to read the spare cell, but keeps its old value
		cell := *reader
		*reader = cellSpare
		vary(cell)
		*reader = cell
	}
	for cell := cellResults; int(cell) < c.Cells; cell++ { // is read by the operation that otherwise writes the spare cell
		c.Pack[rowSpare].X = Port{cell, Read}
		vary(cell)
	}
	at, _ := UnitPack.offsets(0)
	for i := range BlockLen { // the answer of a list
		in := honest.clone()
		in.trace.Row(rowAsk)[at+i] = 0
		list = append(list, in)
	}
	// Every result is read through the block port of the pack unit, which therefore needs no runs of its own.
	if messages := len(honest.circuit.Tables[0].Lookups); len(list) != (messages-1)*BlockLen {
		t.Fatalf("%d runs for %d messages", len(list), messages)
	}
	return list
}

func TestBusBindsEveryPort(t *testing.T) {
	for i, in := range misreadings(t) {
		if _, ok := errors.AsType[*air.BalanceError](in.check()); !ok {
			t.Errorf("element %d of port %d: %v", i%BlockLen, i/BlockLen, in.check())
		}
	}

	// An entry cannot be asked for under another index than its own.
	in, _ := sample(t, 1, 0)
	in.code.Pack[rowAsk].Index = cellBit
	in = in.withSpare(t, Block{})
	at, _ := UnitPack.offsets(0)
	in.trace.Row(rowAsk)[at+packIndex] = Field.One()
	if _, ok := errors.AsType[*air.BalanceError](in.check()); !ok || in.judge(t) == nil {
		t.Errorf("an entry under another index: %v", in.check())
	}
}

// miscompute returns the honest run, except that the column which constraint k defines is wrong in the
// first row, and every later column follows from it. It reports false if k defines no column.
func miscompute(honest instance, k int) (instance, bool) {
	in, table := honest.clone(), &honest.circuit.Tables[0]
	row, known := in.trace.Row(0), map[int32]field.Elem{}
	var value func(id int32) field.Elem
	value = func(id int32) (v field.Elem) {
		if v, ok := known[id]; ok {
			return v
		}
		switch n := table.Nodes[id]; n.Op {
		case air.OpConst:
			v = n.Value
		case air.OpMain:
			v = row[n.B]
		case air.OpPrep:
			v = table.Prep[n.B]
		case air.OpAdd:
			v = Field.Add(value(n.A), value(n.B))
		case air.OpSub:
			v = Field.Sub(value(n.A), value(n.B))
		case air.OpMul:
			v = Field.Mul(value(n.A), value(n.B))
		case air.OpNeg:
			v = Field.Neg(value(n.A))
		}
		known[id] = v
		return v
	}
	for j := k; j < len(table.Constraints); j++ {
		n := table.Nodes[table.Constraints[j]]
		defines := n.Op == air.OpSub && table.Nodes[n.B].Op == air.OpMain
		switch {
		case j == k && !defines:
			return in, false
		case j == k:
			row[table.Nodes[n.B].B] = Field.Add(value(n.A), Field.One())
		case defines:
			row[table.Nodes[n.B].B] = value(n.A)
		}
	}
	return in, true
}

// forgeries returns false runs, each of which is meant to break exactly one constraint.
func forgeries(t *testing.T) []instance {
	honest, _ := sample(t, 1, 0)
	notBit, _ := sample(t, 2, 0)
	neverAsks, _ := sample(t, 0, 1)
	pack, _ := UnitPack.offsets(0)
	neverAsks.trace.Row(rowOffer)[pack+packCount], neverAsks.trace.Row(rowAsk)[pack+packCount] = 0, 0
	list := []instance{notBit, neverAsks, idleOffer(t)}
	for i := range BlockLen {
		in := honest.clone()
		in.public[i]++
		list = append(list, in)
	}
	for k := range honest.circuit.Tables[0].Constraints {
		if in, ok := miscompute(honest, k); ok {
			list = append(list, in)
		}
	}
	return list
}

// TestMachineGate shows that the removal of each constraint is noticed: for each there is a false run
// that only this constraint refuses. It also forces these runs, and those that misread the bus, into proofs.
func TestMachineGate(t *testing.T) {
	testenv.Gate(t, "gate-circuits")
	list, forced := forgeries(t), 0
	noticed := make([]bool, len(list[0].circuit.Tables[0].Constraints))
	for i, in := range list {
		broken, ok := errors.AsType[*air.ConstraintError](in.check())
		if !ok {
			t.Fatalf("forgery %d breaks no constraint", i)
		}
		if i%testenv.Scale(t) == 0 {
			if forced++; in.judge(t) == nil {
				t.Errorf("the verifier accepts a run that breaks constraint %d", broken.Constraint)
			}
		}
		table := in.circuit.Tables[0]
		table.Constraints = slices.Delete(slices.Clone(table.Constraints), broken.Constraint, broken.Constraint+1)
		in.circuit = &air.Circuit{Field: Field, Tables: []air.Table{table}}
		if err := in.check(); err != nil {
			t.Errorf("without constraint %d, its forgery is still refused: %v", broken.Constraint, err)
		}
		noticed[broken.Constraint] = true
	}
	if k := slices.Index(noticed, false); k >= 0 {
		t.Errorf("no forgery needs constraint %d", k)
	}
	misread := misreadings(t)
	for i := 0; i < len(misread); i += testenv.Scale(t) {
		if forced++; misread[i].judge(t) == nil {
			t.Errorf("the verifier accepts a misreading of port %d", i/BlockLen)
		}
	}
	removals := len(slices.DeleteFunc(slices.Clone(noticed), func(n bool) bool { return !n }))
	fmt.Printf("machine constraints=%d removals_noticed=%d misreadings=%d forced_and_refused=%d\n", len(noticed), removals, len(misread), forced)
}
