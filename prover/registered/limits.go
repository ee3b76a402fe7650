package registered

import (
	"cmp"
	"errors"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/challenger"
	"rpp-node/prover/circuit"
	"rpp-node/prover/container"
	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/system"
)

// The limits of a job's inputs and of its proof, in bytes.
const (
	MaxBodyBytes      = 16 << 20
	MaxValuesBytes    = 256 << 20
	MaxStatementBytes = container.MaxStatementBytes
	// MaxWitnessBytes bounds the witness of a stored job, and MaxAttachedBytes that of an attached job.
	MaxWitnessBytes  = circuit.MaxWitnessBytes
	MaxAttachedBytes = 16 << 30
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

// MaxCells bounds the work of one proof (Job.Cost.Cells).
const MaxCells = 1 << 31

// MaxWorkNanoseconds is the CPU time that MaxCells stand for on one AVX2 core.
const MaxWorkNanoseconds = MaxCells * driver.CellCost

var (
	// ErrLimit is wrapped by the errors for a circuit or a job that exceeds one of the limits.
	ErrLimit = errors.New("outside the limits of a cluster")
	// ErrDefinition is wrapped by the errors for a definition that is malformed or contradicts itself.
	ErrDefinition = errors.New("invalid circuit definition")
)

// atMost refuses a number that exceeds its limit.
func atMost[N int | int64](what string, n, limit N) error {
	if n > limit {
		return fmt.Errorf("%w: %s: %d, but the limit is %d", ErrLimit, what, n, limit)
	}
	return nil
}

func between(what string, n, least, most int) error {
	if n < least || n > most {
		return fmt.Errorf("%w: %s: %d, want %d to %d", ErrLimit, what, n, least, most)
	}
	return nil
}

// Check refuses a system that package definition has read, if a cluster does not accept it. A system
// with preprocessed columns must have their commitment, which proving.NewCustom computes.
func Check(s *system.System) error {
	if s.HasPreprocessed() && len(s.PrepCap) == 0 {
		return fmt.Errorf("%w: it lacks the commitment to its preprocessed columns", ErrDefinition)
	}
	return checkLimits(s)
}

func checkLimits(s *system.System) error {
	return cmp.Or(
		checkTables(s.Circuit), checkScheme(s),
		atMost("operations of the constraints and lookups", driver.Operations(s), MaxOperations),
		atMost("bytes of preprocessed values", definition.ValuesBytes(s), MaxValuesBytes),
	)
}

// checkTables counts the parts of a circuit, which need not be valid.
func checkTables(c *air.Circuit) error {
	var nodes, constraints, columns, lookups int
	for i := range c.Tables {
		t := &c.Tables[i]
		nodes += len(t.Nodes)
		constraints += len(t.Constraints)
		columns += t.Width + t.PrepWidth + t.Periodic
		lookups += len(t.Lookups)
	}
	return cmp.Or(
		atMost("tables", len(c.Tables), MaxTables),
		atMost("nodes", nodes, MaxNodes),
		atMost("constraints", constraints, MaxConstraints),
		atMost("columns", columns, MaxColumns),
		atMost("lookup columns", lookups, MaxLookups),
	)
}

func checkScheme(s *system.System) error {
	f, p := &s.FRI, s.Protocol()
	err := cmp.Or(
		atMost("proof-of-work bits", max(f.CommitPoWBits, f.QueryPoWBits, p.LookupPoWBits, p.OODPoWBits, p.BatchPoWBits), MaxPoWBits),
		atMost("queries", f.NumQueries, MaxQueries),
		between("log of the blow-up", f.LogBlowup, 1, MaxLogBlowup),
		atMost("log of the arity", f.MaxLogArity, MaxLogArity),
		atMost("log of the final polynomial's length", f.LogFinalPolyLen, MaxLogFinalPolyLen),
		atMost("cap height", max(f.CapHeight, p.FoldCapHeight), MaxCapHeight),
	)
	if p.Permutations == nil {
		return err
	}
	for _, perm := range p.Permutations.All() {
		c := perm.Constants()
		err = cmp.Or(err,
			between("full rounds of Poseidon2", (len(c.Initial)+len(c.Terminal))/perm.Width(), MinFullRounds, MaxFullRounds),
			between("partial rounds of Poseidon2", len(c.Internal), MinPartialRounds, MaxPartialRounds),
		)
	}
	return err
}
