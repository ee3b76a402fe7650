// Package tables contains the constraints and the trace generation of the pruning family. The
// family has two tables of its own. The table chain has one row for each header and holds all
// public values. The table slot has one row for each transaction position in a block. The circuit
// connects them to the shared tables. docs/chain/circuits/pruning.md explains why the circuit is sound. A
// § next to a constraint names the sentence of that page that the constraint enforces.
//
// Traces are generated in three steps, so that tests can insert false values at each step. Fill
// sets the content of each slot. Bind computes the derived values (roots, headers, digests and
// public values). Render writes the tables. These steps do not reject false values, because that is
// the task of the circuit. Package pruning checks a witness before it calls this package.
//
// Package pruning and the negative test cases in pruningtest use this package. An Assignment, which is
// the trace builder, is not safe for concurrent use. Parallel work runs in a gadget.Loop.
package tables
