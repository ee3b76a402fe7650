// Command gocalls times the first and the second proof of a process through the Go package, and prints their seconds as
// JSON. The first time includes building and compiling the circuit. With -write, it exports the circuit instead.
//
// prover/rust/conformance/programs/interfaces has the same circuit, parameters and flags.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"time"

	"rpp-node/prover/merkle"
	"rpp-node/prover/p3"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit/lint"
)

func main() {
	var t table
	flag.IntVar(&t.logRows, "log-rows", 10, "logarithm of the rows")
	flag.IntVar(&t.width, "width", 50, "main columns")
	flag.IntVar(&t.preprocessed, "preprocessed", 0, "preprocessed columns")
	flag.IntVar(&t.messages, "messages", 0, "messages of each row, an even number")
	flag.BoolVar(&t.hiding, "hiding", false, "make hiding proofs")
	stem := flag.String("write", "", "write `STEM`.circuit, STEM.statement, and two witnesses STEM-first.traces and STEM-later.traces")
	flag.Parse()
	work := timeCalls
	if *stem != "" {
		work = func(t table) error { return export(t, *stem) }
	}
	if err := work(t); err != nil {
		fmt.Fprintln(os.Stderr, "gocalls:", err)
		os.Exit(1)
	}
}

func (t table) compile() (*p3.Circuit, error) {
	var codes []string // The flags can describe a table with any warning, such as one with unread columns.
	for _, code := range lint.Codes() {
		codes = append(codes, string(code))
	}
	return p3.Compile(p3.Config{
		Hash: merkle.Keccak, Hiding: t.hiding, Floor: -1, Tolerate: codes, Logger: slog.New(slog.DiscardHandler),
		FRI: fri.Params{LogBlowup: 2, MaxLogArity: 3, NumQueries: 50, CapHeight: 3},
	}, t.builder())
}

func (t table) statement() p3.Statement { return p3.Statement{LogHeights: []int{t.logRows}} }

func timeCalls(t table) error {
	trace := t.trace(0)
	start := time.Now()
	circuit, err := t.compile()
	if err != nil {
		return err
	}
	firstProof, firstErr := circuit.Prove(context.Background(), t.statement(), trace)
	first := time.Since(start)
	laterProof, laterErr := circuit.Prove(context.Background(), t.statement(), trace)
	later := time.Since(start) - first
	if err := errors.Join(firstErr, laterErr); err != nil {
		return err
	}
	if err := errors.Join(circuit.Verify(t.statement(), firstProof), circuit.Verify(t.statement(), laterProof)); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]float64{"first": first.Seconds(), "later": later.Seconds()})
}

// export writes two witnesses, because a cluster would answer a repeated job with the proof that it has.
func export(t table, stem string) error {
	circuit, err := t.compile()
	if err != nil {
		return err
	}
	for i, call := range []string{"first", "later"} {
		files, err := circuit.Export(t.statement(), t.trace(i))
		if err != nil {
			return err
		}
		for ending, content := range map[string][]byte{".circuit": files.Definition, ".statement": files.Statement, "-" + call + ".traces": files.Traces} {
			if err := os.WriteFile(stem+ending, content, 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
