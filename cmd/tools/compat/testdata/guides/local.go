package main

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
)

func proveAndVerify(circuit *p3.Circuit, statement p3.Statement, traces ...matrix.Matrix) []byte {
	proof := must(circuit.Prove(context.Background(), statement, traces...))
	err := circuit.Verify(statement, proof)
	want(err == nil, err)
	return proof
}

func fibonacci(f *field.Field, config p3.Config) (*p3.Circuit, p3.Statement, matrix.Matrix) {
	b := air.NewBuilder(f, "fibonacci", 2, 1)
	b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
	b.When(b.First(), func() { b.AssertEqual(b.Main(1), b.Const(1)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(1)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(1), b.Main(0).Add(b.Main(1))) })
	b.When(b.Last(), func() { b.AssertEqual(b.Main(1), b.Public(0)) })
	circuit := must(p3.Compile(config, b))

	trace := matrix.New(1<<10, 2)
	x, y := f.FromUint(0), f.FromUint(1)
	for i := range trace.Height() {
		trace.Row(i)[0], trace.Row(i)[1] = x, y
		x, y = y, f.Add(x, y)
	}
	statement := must(circuit.Statement(p3.Integers{LogHeights: []int{10}, Publics: [][]uint64{{uint64(f.Uint(x))}}}))
	return circuit, statement, trace
}

func oneTable() {
	circuit, statement, trace := fibonacci(field.KoalaBear, p3.Config{Strict: true})
	defer circuit.Close()
	proof := proveAndVerify(circuit, statement, trace)
	integers := must(circuit.Integers(statement))
	want(integers.Publics[0][0] == 377841674, integers)

	integers.Publics[0][0]++
	other := must(circuit.Statement(integers))
	err := circuit.Verify(other, proof)
	want(errors.Is(err, p3.ErrRejected), err)
	_, err = circuit.Prove(context.Background(), other, trace)
	want(errors.As(err, new(*air.ConstraintError)), err)
}

func permutationTables(f *field.Field) []*air.Builder {
	counter := air.NewBuilder(f, "counter", 1, 0)
	counter.When(counter.First(), func() { counter.AssertZero(counter.Main(0)) })
	counter.When(counter.Transition(), func() { counter.AssertEqual(counter.Next(0), counter.Main(0).AddConst(1)) })
	counter.Send("numbers", counter.Const(1), 1, counter.Main(0))

	shuffled := air.NewBuilder(f, "shuffled", 1, 0)
	shuffled.Receive("numbers", shuffled.Const(1), 1, shuffled.Main(0))
	return []*air.Builder{counter, shuffled}
}

func permutationTraces(f *field.Field, rows int) []matrix.Matrix {
	counter, shuffled := matrix.New(rows, 1), matrix.New(rows, 1)
	for i := range rows {
		counter.Row(i)[0], shuffled.Row(rows - 1 - i)[0] = f.FromUint(uint64(i)), f.FromUint(uint64(i))
	}
	return []matrix.Matrix{counter, shuffled}
}

func bus() {
	f := field.KoalaBear
	circuit := must(p3.Compile(p3.Config{Strict: true}, permutationTables(f)...))
	statement, traces := p3.Statement{LogHeights: []int{5, 5}}, permutationTraces(f, 32)
	proveAndVerify(circuit, statement, traces...)

	traces[1].Row(7)[0] = f.FromUint(100)
	_, err := circuit.Prove(context.Background(), statement, traces...)
	want(errors.As(err, new(*p3.BusError)), err)
}

func conditions() {
	f := field.KoalaBear
	squares := air.NewBuilder(f, "squares", 4, 0)
	active, x, y, count := squares.Main(0), squares.Main(1), squares.Main(2), squares.Main(3)
	squares.If(active, func() {
		squares.AssertEqual(x.Square(), y)
		squares.Provide("square", count, x, y)
	})
	roots := air.NewBuilder(f, "roots", 1, 0)
	roots.Lookup("square", roots.Const(1), roots.Main(0), roots.FixedPeriodic(4, 9))
	circuit := must(p3.Compile(p3.Config{Strict: true}, squares, roots))

	entries, queries := matrix.New(8, 4), matrix.New(2, 1)
	for i, root := range []uint64{2, 3} {
		copy(entries.Row(i), []field.Elem{f.One(), f.FromUint(root), f.FromUint(root * root), f.One()})
		queries.Row(i)[0] = f.FromUint(root)
	}
	proveAndVerify(circuit, p3.Statement{LogHeights: []int{3, 1}}, entries, queries)
}

func hiding() {
	f := field.KoalaBear
	circuit := must(p3.Compile(p3.Config{Strict: true, Hiding: true, BlindBuses: true}, permutationTables(f)...))
	proveAndVerify(circuit, p3.Statement{LogHeights: []int{8, 8}}, permutationTraces(f, 256)...)
}

func parameters() {
	for _, hash := range []merkle.Kind{merkle.Keccak, merkle.SHA256, merkle.BLAKE3} {
		config := p3.Config{Strict: true, Hash: hash, FRI: p3.DefaultFRI(), Floor: 90, Threads: 1, MemoryLimit: 1 << 30, Logger: slog.Default()}
		proveAndVerify(fibonacci(field.BabyBear, config))
	}
	_, err := p3.Compile(p3.Config{Strict: true, MemoryLimit: 1}, copyTable(field.KoalaBear))
	want(errors.Is(err, p3.ErrMemory), err)
}

// copyTable has one column, which equals a preprocessed column of ones.
func copyTable(f *field.Field) *air.Builder {
	b := air.NewBuilder(f, "copy", 1, 0)
	b.SetPreprocessed(1, slices.Repeat([]field.Elem{f.One()}, 16))
	b.AssertEqual(b.Main(0), b.Prep(0))
	return b
}

func otherColumns() {
	f := field.KoalaBear
	ones := matrix.Matrix{Width: 1, Values: slices.Repeat([]field.Elem{f.One()}, 16)}
	proveAndVerify(must(p3.Compile(p3.Config{Strict: true}, copyTable(f))), p3.Statement{LogHeights: []int{4}}, ones)

	b := air.NewBuilder(f, "periodic", 1, 1)
	b.AssertEqual(b.Main(0), b.NewPeriodic())
	b.BindPublic(0)
	b.OpenNext()
	circuit := must(p3.Compile(p3.Config{Strict: true}, b))
	statement := must(circuit.Statement(p3.Integers{LogHeights: []int{4}, Publics: [][]uint64{{7}}, Periodic: [][][]uint64{{{1, 1}}}}))
	proveAndVerify(circuit, statement, ones)
}

func findings() {
	b := air.NewBuilder(field.KoalaBear, "spare", 2, 1)
	b.AssertEqual(b.Main(0).Square(), b.Public(0))
	b.Allow("unread-column", func() { b.Main(1) })
	b.Allow("always-true", nil)
	circuit := must(p3.Compile(p3.Config{Strict: true, DenyWarnings: true}, b))
	found := must(circuit.Findings())
	want(len(found) == 0, found)
}

func weaknesses() {
	config := p3.Config{Hiding: true}
	_, err := p3.Compile(config, permutationTables(field.KoalaBear)...)
	var weakness *p3.WeaknessError
	want(errors.As(err, &weakness) && weakness.Name == "revealed-bus", err)

	config.AcceptWeaknesses = []string{"revealed-bus"}
	must(p3.Compile(config, permutationTables(field.KoalaBear)...))
}
