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
