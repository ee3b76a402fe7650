package jobspec

import "rpp-node/prover/circuit"

// Allowed returns a test for the circuits that new jobs may use while the given version of the
// log is in force. A circuit that came with a later log version must wait until the upgrade is
// finalised, because voters of the previous release cannot verify its proofs. This applies to the
// first version of a new family too.
func Allowed(logVersion uint32) func(*circuit.Variant) bool {
	return func(v *circuit.Variant) bool { return v.LogVersion != 0 && v.LogVersion <= logVersion }
}
