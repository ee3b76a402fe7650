package p3_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
)

// This program proves the value of the 1,024th Fibonacci number in the field.
func Example() {
	f := field.KoalaBear
	b := air.NewBuilder(f, "fibonacci", 2, 1) // two columns and one public value
	b.When(b.First(), func() { b.AssertZero(b.Main(0)) })
	b.When(b.First(), func() { b.AssertEqual(b.Main(1), b.Const(1)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(0), b.Main(1)) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(1), b.Main(0).Add(b.Main(1))) })
	b.When(b.Last(), func() { b.AssertEqual(b.Main(1), b.Public(0)) })
	circuit, err := p3.Compile(p3.Config{}, b)
	if err != nil {
		log.Fatal(err)
	}
	defer circuit.Close()

	trace := matrix.New(1<<10, 2)
	x, y := f.FromUint(0), f.FromUint(1)
	for i := range trace.Height() {
		trace.Row(i)[0], trace.Row(i)[1] = x, y
		x, y = y, f.Add(x, y)
	}
	statement, err := circuit.Statement(p3.Integers{LogHeights: []int{10}, Publics: [][]uint64{{377841674}}})
	if err != nil {
		log.Fatal(err)
	}
	proof, err := circuit.Prove(context.Background(), statement, trace)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(statement, proof) == nil)
	// Output: valid: true
}

// permutationTables describes a table that counts from 0, and a table that has the same numbers in any order.
func permutationTables(f *field.Field) []*air.Builder {
	counter := air.NewBuilder(f, "counter", 1, 0)
	counter.When(counter.First(), func() { counter.AssertZero(counter.Main(0)) })
	counter.When(counter.Transition(), func() { counter.AssertEqual(counter.Next(0), counter.Main(0).AddConst(1)) })
	counter.Send("numbers", counter.Const(1), 1, counter.Main(0))

	shuffled := air.NewBuilder(f, "shuffled", 1, 0)
	shuffled.Receive("numbers", shuffled.Const(1), 1, shuffled.Main(0))
	return []*air.Builder{counter, shuffled}
}

// permutationTraces fills the second table in descending order.
func permutationTraces(f *field.Field, rows int) []matrix.Matrix {
	counter, shuffled := matrix.New(rows, 1), matrix.New(rows, 1)
	for i := range rows {
		counter.Row(i)[0] = f.FromUint(uint64(i))
		shuffled.Row(rows - 1 - i)[0] = f.FromUint(uint64(i))
	}
	return []matrix.Matrix{counter, shuffled}
}

// A bus shows that two tables contain the same numbers.
func Example_bus() {
	f := field.KoalaBear
	circuit, err := p3.Compile(p3.Config{}, permutationTables(f)...)
	if err != nil {
		log.Fatal(err)
	}
	statement := p3.Statement{LogHeights: []int{5, 5}}
	traces := permutationTraces(f, 32)
	proof, err := circuit.Prove(context.Background(), statement, traces...)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(statement, proof) == nil)

	traces[0].Row(7)[0] = f.FromUint(100)
	_, err = circuit.Prove(context.Background(), statement, traces...)
	fmt.Println(err)
	// Output:
	// valid: true
	// witness does not satisfy the circuit: table "counter": constraint 1 does not vanish on row 6 (example_test.go:52)
}

// Only the active rows of a table offer their squares, and the other table looks up a repeating pattern.
func Example_conditions() {
	f := field.KoalaBear
	squares := air.NewBuilder(f, "squares", 4, 0)
	active, x, y, count := squares.Main(0), squares.Main(1), squares.Main(2), squares.Main(3)
	squares.If(active, func() {
		squares.AssertEqual(x.Square(), y)
		squares.Provide("square", count, x, y)
	})
	roots := air.NewBuilder(f, "roots", 1, 0)
	roots.Lookup("square", roots.Const(1), roots.Main(0), roots.FixedPeriodic(4, 9))
	circuit, err := p3.Compile(p3.Config{}, squares, roots)
	if err != nil {
		log.Fatal(err)
	}

	entries, queries := matrix.New(8, 4), matrix.New(2, 1)
	for i, root := range []uint64{2, 3} {
		copy(entries.Row(i), []field.Elem{f.One(), f.FromUint(root), f.FromUint(root * root), f.One()})
		queries.Row(i)[0] = f.FromUint(root)
	}
	statement := p3.Statement{LogHeights: []int{3, 1}}
	proof, err := circuit.Prove(context.Background(), statement, entries, queries)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(statement, proof) == nil)
	// Output: valid: true
}

// A hiding proof does not reveal the order of the numbers.
func Example_hiding() {
	f := field.KoalaBear
	circuit, err := p3.Compile(p3.Config{Hiding: true, BlindBuses: true}, permutationTables(f)...)
	if err != nil {
		log.Fatal(err)
	}
	statement := p3.Statement{LogHeights: []int{8, 8}}
	proof, err := circuit.Prove(context.Background(), statement, permutationTraces(f, 256)...)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(statement, proof) == nil)
	// Output: valid: true
}

// The file has the proof that Plonky3 makes for the same two tables in prover/rust/tests/local/go_library.rs.
func ExampleCircuit_Verify() {
	circuit, err := p3.Compile(p3.Config{}, permutationTables(field.KoalaBear)...)
	if err != nil {
		log.Fatal(err)
	}
	proof, err := os.ReadFile("testdata/permutation.proof")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(p3.Statement{LogHeights: []int{5, 5}}, proof) == nil)
	// Output: valid: true
}
