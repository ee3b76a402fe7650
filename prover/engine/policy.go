//width:any

package engine

import (
	"errors"

	"rpp-node/prover/engine/split"
)

// The directive at the top says that this file does not depend on the width of a field element, so the provers for
// 31-bit and 64-bit fields share it.

// Policy says how far a circuit is trusted. An attempt may give no valid proof because of the witness, the circuit or
// the hardware, and the policy tells Job.Prove which of them to suspect.
//
// Unless the key's commitment is in doubt (see blameKey), the witness comes first. If the prover has found a
// contradiction, or the policy is Tenant, the rows are checked, and the error is returned. If that finds no
// cause, the proof may be repeated on this CPU alone:
//
//	failed attempt  repetition  BuiltIn          Local            Tenant
//	one GPU         succeeds    shard.ErrWrong   shard.ErrWrong   shard.ErrWrong
//	one GPU         fails       ErrFault         the CPU's error  ErrUnprovable
//	one CPU         succeeds    ErrFault *       its error *      ErrFault
//	one CPU         fails       ErrFault *       its error *      ErrUnprovable
//	split           succeeds    ErrFault *       ErrFault *       ErrFault
//	split           fails       ErrFault *       ErrFault *       ErrUnprovable
//
// In the cases with a *, no repetition is made. A split proof (one that several processes share) also fails at once
// with ErrFault if its participants' results differ, or if it does not fit one process.
// Otherwise, a split to which no helper has contributed counts as an attempt of one GPU or CPU.
type Policy uint8

const (
	// BuiltIn is for the built-in circuit families and for aggregates (recursive proofs). Every valid witness
	// has a proof, so any other failure is an ErrFault.
	BuiltIn Policy = iota
	// Local is for a user's circuit on the user's machine. Our verifier refuses some proofs that Plonky3
	// accepts, such as those of tables below the Merkle cap. The CPU's proof or error is therefore final, and a GPU's
	// refused proof is returned if the CPU makes the same bytes.
	Local
	// Tenant is for a user's circuit in a cluster. Such a circuit may have no valid proof although every row satisfies
	// it. The Raft voters would blame the device for an invalid proof, so the prover verifies every proof itself.
	// Proving is deterministic, so two failures point to the circuit, and a failure followed by a success to a fault.
	Tenant
)

var (
	// ErrFault says that a proof of a valid witness went wrong.
	ErrFault = errors.New("engine: hardware fault or software bug")
	// ErrUnprovable says that a tenant's circuit has no valid proof, although the witness satisfies it.
	ErrUnprovable = errors.New("every row satisfies the circuit, but two attempts gave no valid proof")
	// ErrKey says that a key differs from the key that a spec or a coordinator names.
	ErrKey = errors.New("engine: the key does not match the spec")
	// ErrTooFew ends a split proof whose remaining participants lack the memory for the shards of the lost helpers.
	ErrTooFew = split.ErrTooFew
)
