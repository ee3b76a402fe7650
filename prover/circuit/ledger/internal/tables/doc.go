// Package tables contains the constraints and the trace generation of the two ledger families. The
// families' own table is named access, and the circuit connects it to the shared tables.
// docs/chain/circuits/state.md explains why the circuit is sound. A § next to a constraint names the
// sentence of that page, or of transaction.md, that the constraint enforces.
//
// Traces are generated in three steps, so that tests can insert false values at each step. Fill
// sets the content of each row of access. Conclude computes the public values. Render writes the
// tables. These steps do not reject false values, because that is the task of the circuit. Package
// ledger checks a witness before it calls this package.
//
// Package ledger and the negative test cases in ledgertest use this package. An Assignment, which is the
// trace builder, is not safe for concurrent use. Parallel work runs in a gadget.Loop.
package tables
