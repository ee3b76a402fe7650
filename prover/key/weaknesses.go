package key

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"sync"

	"rpp-node/prover/definition"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// finders is the list of weaknesses. Each function gets a statement whose parts may be missing.
var finders = []struct {
	name weakness.Name
	find func(*system.System, *verifier.Statement) weakness.List
}{
	{weakness.ShortTable, func(s *system.System, st *verifier.Statement) weakness.List { return s.ShortTables(st.LogHeights) }},
	{weakness.FewCodewords, func(s *system.System, _ *verifier.Statement) weakness.List { return s.FewCodewords() }},
	{weakness.ShortSalt, shortSalt},
	{weakness.RevealedBus, revealedBus},
	{weakness.TableBelowCap, func(s *system.System, st *verifier.Statement) weakness.List { return s.TablesBelowCap(st.LogHeights) }},
	{weakness.WeakHash, weakHash},
	{weakness.UnsoundLookup, unsoundLookup},
	{weakness.UnboundPeriodic, unboundPeriodic},
}

// Weaknesses returns those weaknesses of a system whose names are in a set. The statement may be nil, or have only
// its heights. The weaknesses that depend on its missing parts are then omitted.
func Weaknesses(s *system.System, st *verifier.Statement, among weakness.Set) (found weakness.List) {
	if st == nil {
		st = new(verifier.Statement)
	}
	for _, f := range finders {
		if among.Has(f.name) {
			found = append(found, f.find(s, st)...)
		}
	}
	return found
}

// Warning describes the weaknesses that leave the proofs of a system without proven bits. It is empty if there is none.
// If logHeights is nil, it has only those that exist at every height.
func Warning(s *system.System, logHeights []int) string {
	return Weaknesses(s, &verifier.Statement{LogHeights: logHeights}, weakness.Unsound).String()
}

// leastSaltBits is the size below which a salt can be guessed.
const leastSaltBits = 31 * system.MinSalt

func shortSalt(s *system.System, _ *verifier.Statement) weakness.List {
	h, elementBits := s.Hiding(), bits.Len64(uint64(s.Ext.Base.Modulus()))
	least := (leastSaltBits + elementBits - 1) / elementBits
	if !s.Hides() || min(h.Salt, h.FoldSalt) >= least {
		return nil
	}
	return weakness.List{{
		Name:    weakness.ShortSalt,
		Problem: fmt.Sprintf("the salts of the Merkle trees have %d bits (%d in FRI's trees), but each needs %d", h.Salt*elementBits, h.FoldSalt*elementBits, leastSaltBits),
		Remedy:  fmt.Sprintf("use salts of at least %d elements", least),
	}}
}

func revealedBus(s *system.System, _ *verifier.Statement) weakness.List {
	if !s.Hides() {
		return nil
	}
	gaps := lookup.Gaps(s.Circuit, s.Ext.D)
	if len(gaps) == 0 {
		return nil
	}
	return weakness.List{{
		Name:    weakness.RevealedBus,
		Problem: fmt.Sprintf("the lookup terminals let anyone confirm a guess of the messages on bus %q", gaps[0].Bus),
		Remedy:  gaps[0].Remedy,
	}}
}

func unsoundLookup(s *system.System, st *verifier.Statement) weakness.List {
	flaw, found := errors.AsType[*lookup.FlawError](cmp.Or(lookup.CheckWidths(s.Circuit), lookup.CheckCounts(s.Circuit, st.LogHeights)))
	if !found {
		return nil
	}
	return weakness.List{{Name: weakness.UnsoundLookup, Table: flaw.Table, Problem: flaw.Problem, Remedy: flaw.Remedy}}
}

// unboundPeriodic trusts the start of the transcript only for a marked column. The prover may have written the statement,
// and a start that binds the prover's values does not make them the circuit's values.
func unboundPeriodic(s *system.System, st *verifier.Statement) (found weakness.List) {
	if st.Periodic == nil {
		return nil
	}
	startBinds := sync.OnceValue(func() bool { return definition.BindsPeriodic(s, st) })
	for i, columns := range definition.FixedPeriodic(s.Circuit) {
		marked := definition.MarkedPeriodic(&s.Circuit.Tables[i])
		for k, column := range columns {
			if column != nil || marked[k] && startBinds() {
				continue
			}
			problem := "the definition neither fixes periodic column %d of %s nor marks it as a part of the statement"
			if marked[k] {
				problem = "the start of the transcript does not bind periodic column %d of %s"
			}
			found = append(found, weakness.Weakness{
				Name: weakness.UnboundPeriodic, Table: i, Problem: fmt.Sprintf(problem, k, s.Circuit.TableLabel(i)),
				Remedy: "export the definition and the statement again with this release",
			})
			break
		}
	}
	return found
}
