package lint

import (
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// A kind of count has its signs and its values. Its node is a main column, a constant or a preprocessed column.
type countKind struct {
	node      node
	signs     signs
	low, high int64
	free      bool
}

const mainNode, constantNode, portNode = 0, 1, 2

func TestPackedWeightIsDividedAmongItsMessages(t *testing.T) {
	nodes := []air.Node{mainNode: {Op: air.OpMain}, constantNode: {Op: air.OpConst, Value: 1}, portNode: {Op: air.OpPrep}}
	c := &air.Circuit{Field: field.KoalaBear, Tables: []air.Table{{Width: 1, PrepWidth: 1, Prep: []field.Elem{1}, Nodes: nodes}}}
	table := newTable(c, 0, field.Bytes(c.Tables[0].Prep), nil, &budget{left: sharedWork})
	var (
		bit, three, silent  = countKind{signs: positive, high: 1}, countKind{signs: positive, high: 3}, countKind{}
		receipt, undeclared = countKind{signs: negative, low: -2}, countKind{signs: positive | negative, low: -2}
		unmeasured          = countKind{signs: negative}
		constantReceipt     = countKind{node: constantNode, signs: negative, low: -2, high: -2}
		port, writingPort   = countKind{node: portNode, signs: positive | negative, low: -9, high: 2}, countKind{node: portNode, signs: negative, low: -9, high: -1}
		free, entry         = countKind{signs: positive, free: true}, countKind{signs: negative, free: true}
	)
	for _, row := range []struct {
		name   string
		kind   air.LookupKind
		counts []countKind
		total  int64
		want   []int64
	}{
		{"enough for all", air.Global, []countKind{three, bit, receipt, silent}, 6, []int64{3, 1, 2, 0}},
		{"the large count is blamed", air.Global, []countKind{three, bit}, 3, []int64{2, 1}},
		{"less than one for each query", air.Global, []countKind{bit, bit, three}, 1, []int64{1, 1, 1}},
		{"no weight at all", air.Global, []countKind{three, bit}, 0, []int64{0, 0}},
		{"queries come before receipts", air.Global, []countKind{undeclared, unmeasured, three}, 3, []int64{0, 0, 3}},
		{"the only receipt gets the rest", air.Global, []countKind{receipt, bit}, 2, []int64{1, 1}},
		{"the rest may belong to either receipt", air.Global, []countKind{receipt, receipt, bit}, 2, []int64{0, 0, 1}},
		{"the rest may belong to a free count", air.Global, []countKind{receipt, entry, bit}, 2, []int64{0, 1, 1}},
		{"a constant receipt may be an entry", air.Global, []countKind{constantReceipt, bit}, 2, []int64{0, 1}},
		{"a port needs only its positive counts", air.Global, []countKind{port, writingPort, receipt}, 4, []int64{2, 0, 2}},
		{"a free count is a query", air.Global, []countKind{free, entry, bit}, 2, []int64{1, 0, 1}},
		{"nothing is left for a free count", air.Global, []countKind{free, bit}, 1, []int64{0, 1}},
		{"each branch has the whole weight", air.Exclusive, []countKind{three, receipt, free, entry}, 3, []int64{3, 3, 3, 0}},
	} {
		var messages []*message
		for _, k := range row.counts {
			values := &span{seen: true, low: extreme{value: k.low}, high: extreme{value: k.high}, free: k.free}
			messages = append(messages, &message{t: table, count: k.node, signs: k.signs, silent: k == silent, values: values})
		}
		messages[0].weight = row.total
		shareWeight(row.kind, messages)
		if !slices.EqualFunc(messages, row.want, func(m *message, want int64) bool { return m.weight == want && m.guessed }) {
			var got []int64
			for _, m := range messages {
				got = append(got, m.weight)
			}
			t.Errorf("%s: the weights are %d, want %d", row.name, got, row.want)
		}
	}
}

func TestSpanHasOnlyTheValuesThatWereSeen(t *testing.T) {
	for _, values := range [][]int64{{3, 5}, {-5, -3}, {-7, 2}} {
		var s span
		if s.covers(0) {
			t.Error("an empty span covers 0")
		}
		s.include(values[0], "")
		s.include(values[1], "")
		if s.covers(values[0]-1) || !s.covers(values[0]) || !s.covers(values[1]) || s.covers(values[1]+1) {
			t.Errorf("the span of %d is %+v", values, s)
		}
	}
}

// Each stage gets its own allowance, so a table is still checked after another table has used up the shared work.
func TestTableIsCheckedWithoutSharedWorkOrTheReportSaysSo(t *testing.T) {
	for _, c := range []struct {
		length  int // of an expression that each row evaluates
		checked bool
	}{{1, true}, {500, false}} {
		b := air.NewBuilder(field.KoalaBear, "t", 1, 1)
		b.SetPreprocessed(2, slices.Repeat([]field.Elem{field.KoalaBear.One()}, 2<<10))
		long := b.Public(0)
		for range c.length {
			long = long.Square().Add(b.Main(0))
		}
		b.AssertEqual(b.Prep(0).Mul(long), b.Prep(1).Mul(long))
		circuit := &air.Circuit{Field: field.KoalaBear, Tables: []air.Table{b.Table()}}
		r := &reporter{circuit: circuit, groups: map[group]int{}}
		newTable(circuit, 0, field.Bytes(circuit.Tables[0].Prep), nil, &budget{left: -sharedWork}).check(r)
		if report := r.finish(); (len(report.Findings) > 0) != c.checked || (len(report.Unchecked) == 0) != c.checked {
			t.Errorf("%+v: the report is %v", c, report)
		}
	}
}
