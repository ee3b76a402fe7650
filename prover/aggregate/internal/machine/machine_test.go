package machine

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/testenv"
	"rpp-node/prover/verifier"
)

const sampleLogRows = 3

// The cells of the sample.
const (
	cellExt   Cell = iota + 1 // the prover's choice of an extension element
	cellBlock                 // the prover's choice of a block, which is public and is offered in a list
	cellAsked                 // a block that must be in the list
	cellBit
	cellResults // nothing reads these, so only the constraints bind them
)

// The rows of the sample's pack operations, and a row in which every lane is idle.
const (
	rowOffer = 1
	rowAsk   = 2
	rowIdle  = 5
)

// instance is a run of the sample.
type instance struct {
	circuit *air.Circuit
	trace   matrix.Matrix
	public  Block
}

// sample has an operation in every lane of its first row. It is valid if the bit is 0 or 1 and asked is 0.
func sample(t *testing.T, bit, asked uint64) (in instance, valid bool) {
	t.Helper()
	read, write := func(c Cell) Port { return Port{c, Read} }, func(c Cell) Port { return Port{c, Write} }
	next := cellResults - 1
	result := func() Cell { next++; return next }
	c := &Code{
		Pack:   []Pack{{X: write(cellBlock)}, rowOffer: {X: read(cellBlock), Role: Offer}, rowAsk: {X: write(cellAsked), Role: Ask, Entries: []Cell{cellBlock}}},
		Node:   []Node{{Current: cellBlock, Bit: cellBit, Sibling: Port{Cell: cellBlock}, Out: result()}},
		Sponge: []Sponge{{In: [...]Port{read(cellBlock), read(cellExt), read(cellBlock)}, Out: [...]Cell{result(), result(), result()}, Length: 9}},
		Dot:    []Dot{{Values: [...]Cell{cellBlock, cellBlock}, Alpha: cellExt, Sum: cellExt, Out: result(), Mask: 0xfffb}},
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
	valid = !slices.Contains([]bool{valid, c.Node[0].Execute(m), c.Sponge[0].Execute(m), c.Dot[0].Execute(m)}, false)
	columns, err := c.Columns(sampleLogRows)
	if err != nil {
		t.Fatal(err)
	}
	trace := c.Trace(m, sampleLogRows, device.NewCPU(1).For)
	t.Cleanup(trace.Put)
	return instance{Circuit(columns), trace, m[cellBlock]}, valid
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
// that only this constraint refuses. It also forces these runs into proofs.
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
	fmt.Printf("machine constraints=%d removals_noticed=%d forced_and_refused=%d\n", len(noticed), len(list), forced)
}
