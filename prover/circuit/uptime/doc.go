// Package uptime is the circuit family that proves hours of uptime: a validator signed heartbeats,
// each heartbeat is anchored in a header of the chain, no gap between them exceeds the limit, and
// the validator's timetoke record was updated correctly for these hours. docs/chain/circuits/uptime.md
// defines the statement and explains why the circuit is sound. That page also
// specifies the witness format.
//
// A Variant is one size of the circuit, and has its own keys. It covers one validator's window of
// heartbeats, or a batch of windows. Circuit builds its tables. Traces generates the traces from a
// Witness. Statement computes the public values by the chain's own rules, without a trace, and
// Publics is their typed form. Sample generates signed witnesses.
//
// The registry of families uses this package for keys, proving and commands. All functions are
// deterministic: equal witnesses give equal traces. A decoded witness has passed Check. No
// goroutine outlives a call.
package uptime
