// Package tables contains the constraints and the trace generation of the consensus family. The
// family's own table, vote, has one row for each validator of the set and holds all public values.
// The circuit connects this table to the shared tables. docs/chain/circuits/consensus.md explains why the
// circuit is sound. A § next to a constraint names the sentence of that page that the constraint
// enforces.
//
// Traces are generated in three steps, so that tests can insert false values at each step. Fill
// sets the content of each row of vote. Bind computes the derived values (sums, digests and public
// values). Render writes the tables. These steps do not reject false values, because that is the
// task of the circuit. Package consensus checks a witness before it calls this package.
//
// Package consensus and the negative test cases in consensustest use this package. An Assignment, which
// is the trace builder, is not safe for concurrent use. Parallel work runs in a gadget.Loop.
package tables
