//width:any

package registered

import (
	"errors"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/weakness"
)

// The limits of a job's inputs and of its proof, in bytes.
const (
	MaxBodyBytes      = 16 << 20
	MaxValuesBytes    = definition.MaxValuesBytes
	MaxStatementBytes = container.MaxStatementBytes
	// MaxWitnessBytes bounds the witness of a stored job, and MaxAttachedBytes that of an attached job.
	MaxWitnessBytes  = 64 << 20
	MaxAttachedBytes = definition.MaxTracesBytes
	MaxProofBytes    = container.MaxRegisteredProofBytes
)

// The limits of a circuit. Each one counts all tables together.
const (
	MaxTables      = air.MaxTables
	MaxNodes       = 1 << 20
	MaxConstraints = 1 << 20
	// MaxColumns counts the main, preprocessed and periodic columns.
	MaxColumns = 1 << 17
	MaxLookups = 1 << 13
	// MaxOperations bounds the programs that a device compiles from the nodes, the constraints and
	// the lookups. A lookup's message takes several hundred operations.
	MaxOperations = 1 << 22
)

// The limits of a scheme.
const (
	MaxPoWBits         = challenger.MaxPoWBits
	MaxQueries         = 1 << 10
	MaxLogBlowup       = 8
	MaxLogArity        = 8
	MaxLogFinalPolyLen = 12
	MaxCapHeight       = 16
	// Poseidon2 with fewer rounds would let a tenant choose challenges for which the prover divides
	// by zero. With more rounds, it would slow the voters down.
	MinFullRounds, MaxFullRounds       = 6, 16
	MinPartialRounds, MaxPartialRounds = 8, 64
)

// MaxCells guards the arithmetic on the work of one proof (Job.Cost.Cells). It stands for about 2,000 CPU hours.
// Memory, the time limit and the tenant's quotas are what bounds a real job.
const MaxCells = 1 << 46

var (
	// ErrLimit is wrapped by the errors for a circuit or a job that exceeds one of the limits.
	ErrLimit = errors.New("outside the limits of a cluster")
	// ErrMinimum is wrapped in addition to ErrLimit if a number is too small.
	ErrMinimum = errors.New("below the minimum")
	// ErrDefinition is wrapped by the errors for a definition that is malformed or contradicts itself.
	ErrDefinition = errors.New("invalid circuit definition")
	// ErrWitness is wrapped by the errors for a witness blob that is malformed.
	ErrWitness = errors.New("invalid witness of a registered circuit")
)

// ForCluster takes an error from reading a job's definition or statement. The voters verify every proof and accept no
// weakness that the protocol itself refuses, so the error of such a weakness must not offer to accept it.
func ForCluster(err error) error { return weakness.Forbid(err, "a cluster makes no such proof") }
