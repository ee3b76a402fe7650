package client_test

import (
	"context"
	"fmt"
	"log"
	"slices"

	"rpp-node/cluster/client"
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
)

// The cluster proves a circuit that is written in Go: every row holds a square root of the public value.
func ExampleClient_ProveCircuit() {
	f := field.KoalaBear
	b := air.NewBuilder(f, "roots", 1, 1)
	b.AssertEqual(b.Main(0).Square(), b.Public(0))
	circuit, err := p3.Compile(p3.Config{}, b)
	if err != nil {
		log.Fatal(err)
	}
	statement, err := circuit.Statement(p3.Integers{LogHeights: []int{8}, Publics: [][]uint64{{49}}})
	if err != nil {
		log.Fatal(err)
	}
	trace := matrix.Matrix{Width: 1, Values: slices.Repeat([]field.Elem{f.FromUint(7)}, 256)}

	c, err := client.Open("me")
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	files, err := circuit.Export(statement, trace)
	if err != nil {
		log.Fatal(err)
	}
	remote, err := client.NewCircuit(files.Definition)
	if err != nil {
		log.Fatal(err)
	}
	proof, err := c.ProveCircuit(context.Background(), client.CircuitRequest{Circuit: remote, Statement: files.Statement, Traces: files.Traces})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("valid:", circuit.Verify(statement, proof) == nil)
	// Output: valid: true
}
