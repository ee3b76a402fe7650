// Package offline implements the commands that prove and verify on this machine, without a cluster:
// prove, verify, aggregate, witness, circuits, interop and the hidden participant.
//
// Other commands use its exported functions to load witnesses, read the files of a user's own
// circuit, run a proof, verify an aggregate and print public values.
package offline
