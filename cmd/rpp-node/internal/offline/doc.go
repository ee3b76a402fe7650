// Package offline implements the commands that prove and verify on this machine, without a cluster:
// prove, verify, witness, circuits, interop, pipe and the hidden participant.
//
// The benchmarks, the demo and the validator commands use its exported functions to load witnesses,
// run a proof and print public values.
package offline
