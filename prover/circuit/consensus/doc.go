// Package consensus is the circuit family that proves a quorum: validators with more than two
// thirds of the voting power of a set have signed the same block at the same height, epoch, slot,
// round and phase. docs/chain/circuits/consensus.md defines the statement and explains why the circuit is
// sound. That page also specifies the witness format.
//
// A Variant is one size of the circuit, and has its own keys. Circuit builds its tables. Traces
// generates the traces from a Witness. Statement computes the public values by native hashing,
// without a trace, and Publics is their typed form. Sample generates realistic witnesses.
//
// The registry of families uses this package for keys, proving and commands. All functions are
// deterministic: equal witnesses give equal traces. A decoded witness has passed Check. No
// goroutine outlives a call.
package consensus
