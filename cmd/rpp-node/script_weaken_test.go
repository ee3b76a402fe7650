package main

import (
	"os"

	"github.com/rogpeppe/go-internal/testscript"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
)

func scriptWeaken(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && (len(args) == 2 || len(args) == 3 && args[2] == "lookup"), "weaken FILE OUT [lookup]")
	s, err := definition.Decode([]byte(ts.ReadFile(args[0])))
	ts.Check(err)
	if len(args) == 3 {
		addUnsoundLookup(s)
	} else {
		ts.Check(removeRound(s))
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), definition.Encode(s), 0o600))
}

// addUnsoundLookup makes each row of the first table send the message (a) and receive the message (0, a).
func addUnsoundLookup(s *system.System) {
	b := air.Extend(s.Ext.Base, &s.Circuit.Tables[0], 0, 0)
	b.Local(air.LocalTuple{Fields: []air.Expr{b.Main(0)}, Count: b.Const(1), Weight: 1},
		air.LocalTuple{Fields: []air.Expr{b.Const(0), b.Main(0)}, Count: b.Const(1).Neg()})
	table := b.Table()
	table.Packed, table.LogChunks = true, 1
	s.Circuit.Tables[0], s.Custom.Kind = table, system.Batch
}

func removeRound(s *system.System) error {
	wide, constants := poseidon2.New(s.Ext.Base, 24), poseidon2.New(s.Ext.Base, 16).Constants()
	constants.Internal = constants.Internal[1:]
	weak, err := poseidon2.FromConstants(s.Ext.Base, 16, constants)
	s.Custom.Permutations = &system.Permutations{Leaf: wide, Node: weak, FoldLeaf: wide, FoldNode: weak, Challenger: wide}
	return err
}
