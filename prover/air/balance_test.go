package air

import (
	"context"
	"errors"
	"runtime"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Locate finds one unbalanced message among many distinct ones, and also one among many that are
// all unbalanced, without memory for each message.
func TestLocate(t *testing.T) {
	const rows, wrong = 1 << 17, 77777
	f := field.KoalaBear
	b := NewBuilder(f, "pairs", 2, 0)
	b.Send("bus", b.Const(1), 1, b.Main(0))
	b.Provide("bus", b.Const(1), b.Main(1))
	c := Must(&Circuit{Field: f, Tables: []Table{b.Table()}})
	trace := matrix.New(rows, 2)
	fill := func(received func(r int) int) {
		for r := range rows {
			trace.Row(r)[0], trace.Row(r)[1] = f.FromUint(uint64(r)), f.FromUint(uint64(received(r)))
		}
	}
	locate := func(stop func() error) error {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		err := c.Locate([]matrix.Matrix{trace}, [][]field.Elem{nil}, nil, stop)
		if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 4<<20 {
			t.Errorf("Locate allocates %d bytes", after.TotalAlloc-before.TotalAlloc)
		}
		return err
	}
	fill(func(r int) int { return rows - 1 - r })
	if err := locate(nil); err != nil {
		t.Errorf("a balanced bus: %v", err)
	}
	trace.Row(rows - 1 - wrong)[1] = f.FromUint(0) // the message of row wrong is never received
	trace.Row(rows - 1)[1] = f.FromUint(rows)
	if e, ok := errors.AsType[*BalanceError](locate(nil)); !ok || e.Bus != "bus" || e.Row != wrong || e.Excess != 1 {
		t.Errorf("one wrong message: %v", e)
	}
	fill(func(r int) int { return rows + r })
	if e, ok := errors.AsType[*BalanceError](locate(nil)); !ok || e.Row != 0 {
		t.Errorf("all messages wrong: %v", e)
	}
	if err := locate(func() error { return context.Canceled }); !errors.Is(err, context.Canceled) {
		t.Errorf("a search that is stopped: %v", err)
	}
}

// Each row queries one of 256 values, and the first 256 rows provide them.
func TestLocateNamesTheWrongRow(t *testing.T) {
	const rows, query, entry, count = 1024, 0, 1, 2
	f := field.KoalaBear
	b := NewBuilder(f, "bytes", 3, 0)
	b.Provide("byte", b.Main(count), b.Main(entry))
	b.Send("byte", b.Const(1), 1, b.Main(query))
	c := Must(&Circuit{Field: f, Tables: []Table{b.Table()}})
	for name, wrong := range map[string]struct{ row, rows, column, lookup int }{
		"one value out of range":   {900, 1, query, 1},
		"many values out of range": {900, 100, query, 1},
		"a wrong count":            {200, 1, count, 0},
	} {
		trace := matrix.New(rows, 3)
		for r := range rows {
			trace.Row(r)[query] = f.FromUint(uint64(255 - r%256))
			trace.Row(r % 256)[entry] = f.FromUint(uint64(r % 256))
			trace.Row(r % 256)[count] = f.FromUint(rows / 256)
		}
		for r := range wrong.rows {
			trace.Row(wrong.row + r)[wrong.column] = f.FromUint(uint64(1000 + r))
		}
		err := c.Locate([]matrix.Matrix{trace}, [][]field.Elem{nil}, nil, nil)
		if e, ok := errors.AsType[*BalanceError](err); !ok || e.Row != wrong.row || e.Lookup != wrong.lookup {
			t.Errorf("%s: %v, want row %d", name, err, wrong.row)
		}
	}
}
