package jobspec

import (
	"rpp-node/cluster/fault"
	"rpp-node/prover/engine/capability"
)

// VersionOfNeeds returns the log version that a node must know to read a registered circuit with these
// features. It is 0 if every node reads it.
func VersionOfNeeds(needs uint64) uint32 { return capability.Set(needs).FormatLogVersion() }

// CheckNeeds refuses a circuit that a voter might be unable to read, given the log version in force. Such a
// voter could neither accept the circuit's jobs nor verify their proofs.
func CheckNeeds(needs uint64, inForce uint32) *fault.Error {
	version := VersionOfNeeds(needs)
	if version <= inForce {
		return nil
	}
	return fault.New(fault.CodeNotFinalised, "the cluster uses log version %d, but the circuit's proof format requires version %d", inForce, version)
}
