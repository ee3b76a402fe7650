package main

import (
	"os"

	"github.com/rogpeppe/go-internal/testscript"

	"rpp-node/prover/definition"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
)

func scriptWeaken(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) == 2, "weaken FILE OUT")
	s, err := definition.Decode([]byte(ts.ReadFile(args[0])))
	ts.Check(err)
	wide, constants := poseidon2.New(s.Ext.Base, 24), poseidon2.New(s.Ext.Base, 16).Constants()
	constants.Internal = constants.Internal[1:]
	weak, err := poseidon2.FromConstants(s.Ext.Base, 16, constants)
	ts.Check(err)
	s.Custom.Permutations = &system.Permutations{Leaf: wide, Node: weak, FoldLeaf: wide, FoldNode: weak, Challenger: wide}
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), definition.Encode(s), 0o600))
}
