package registered

import (
	"cmp"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/system"
)

// atMost refuses a number that exceeds its limit.
func atMost[N int | int64](what string, n, limit N) error {
	if n > limit {
		return fmt.Errorf("%w: %s: %d, but the limit is %d", ErrLimit, what, n, limit)
	}
	return nil
}

func between(what string, n, least, most int) error {
	if n < least {
		return fmt.Errorf("%w: %s: %d is %w of %d", ErrLimit, what, n, ErrMinimum, least)
	}
	return atMost(what, n, most)
}

// Check refuses a system that package definition has read, if a cluster does not accept it. A system
// with preprocessed columns must have their commitment, which CommitValues computes. The limits come first, so that
// a caller can learn them before it spends that work.
func Check(s *system.System) error {
	if err := checkLimits(s); err != nil {
		return err
	}
	if s.HasPreprocessed() && len(s.PrepCap) == 0 {
		return fmt.Errorf("%w: it lacks the commitment to its preprocessed columns", ErrDefinition)
	}
	return nil
}

func checkLimits(s *system.System) error {
	return cmp.Or(
		checkTables(s.Circuit), checkScheme(s), ForCluster(s.FewCodewords().Refusal()),
		atMost("operations of the constraints and lookups", engine.Operations(s), MaxOperations),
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
