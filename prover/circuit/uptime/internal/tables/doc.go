// Package tables contains the constraints and the trace generation of the uptime family. The
// family's own table, beat, has one row for the start of each window and one row for each
// heartbeat, and holds all public values. The circuit connects this table to the shared tables.
// docs/chain/circuits/uptime.md explains why the circuit is sound. A § next to a constraint names the
// sentence of that page that the constraint enforces.
//
// Traces are generated in four steps, so that tests can insert false values at each step. Fill sets
// the content of each row. Settle sets the digits for the range checks. Bind computes the derived
// values (digests, roots and public values). Render writes the tables. These steps do not reject
// false values, because that is the task of the circuit. Package uptime checks a witness before it
// calls this package.
//
// Package uptime and the negative test cases in uptimetest use this package. An Assignment, which is the
// trace builder, is not safe for concurrent use. Parallel work runs in a gadget.Loop.
package tables
