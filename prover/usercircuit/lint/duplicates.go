package lint

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
)

const correctTheCopy = "check the intended cell, or remove the copy"

// checkDuplicates finds the constraints that are a constant multiple of an earlier one.
func (s *survey) checkDuplicates(r *reporter) {
	conditions := s.findConditions()
	first := map[class]int{}
	for k, id := range s.Constraints {
		if len(s.factors[k]) == 0 || !s.varies[id] || s.reported[k] {
			continue
		}
		// Builder.If and general gadgets assert at each call that their condition is a bit.
		if x, isBitCheck := s.checkedBit(node(id)); isBitCheck && (conditions[s.samples[x]] || !s.varies[x]) {
			continue
		}
		class := s.classOf(node(id))
		original, known := first[class]
		if !known {
			first[class] = k
			continue
		}
		r.add(mistake{
			DuplicateConstraint, Warning, "{} repeats an earlier constraint",
			fmt.Sprintf("if a copy of constraint %d was meant for another cell, that cell is not checked", original), correctTheCopy,
		}, s.at(Constraint, k))
	}
}

// findConditions returns the polynomials that are a factor of a count, or a guard of a constraint.
func (s *survey) findConditions() map[samples]bool {
	marked := make([]bool, len(s.Nodes))
	for _, m := range s.messages {
		marked[m.count] = true
	}
	for k, id := range s.Constraints {
		if _, isBitCheck := s.checkedBit(node(id)); !isBitCheck {
			marked[id] = len(s.factors[k]) > 1 || marked[id]
			continue
		}
		for _, guard := range s.guardsOfBitCheck(node(id)) {
			marked[guard] = true
		}
	}
	conditions := map[samples]bool{}
	for id, n := range slices.Backward(s.Nodes) {
		if !marked[id] {
			continue
		}
		conditions[s.samples[id]] = true
		if n.Op == air.OpMul || n.Op == air.OpNeg {
			a, b := operands(n)
			marked[a], marked[b] = true, true
		}
	}
	return conditions
}

// checkDuplicateQueries finds the lookups in a table of entries that repeat an earlier one.
func (s *survey) checkDuplicateQueries(r *reporter, queries map[*message]bool) {
	type query struct {
		bus    busID
		count  samples
		fields uint64
	}
	first := map[query]int{}
	for _, m := range s.messages {
		if !queries[m] || !slices.ContainsFunc(m.fields, func(id air.NodeID) bool { return s.varies[id] }) {
			continue
		}
		key := query{bus: s.busOf(m), count: s.samples[m.count]}
		for _, id := range m.fields {
			for _, value := range s.samples[id] {
				key.fields = mix(key.fields ^ uint64(value))
			}
		}
		original, known := first[key]
		if !known {
			first[key] = m.lookup
			continue
		}
		r.add(mistake{
			DuplicateConstraint, Warning, "{} repeats an earlier query",
			fmt.Sprintf("if a copy of lookup %d was meant for another cell, that cell is not checked", original), correctTheCopy,
		}, m.place())
	}
}

// checkForcedGuards finds the constraints that have all factors of another one, which consists of a fixed selector and a
// flag. For example, First·flag = 0 leaves no row to First·flag·x = 0.
func (s *survey) checkForcedGuards(r *reporter) {
	forced := map[[2]class]int{} // by selector and flag: the constraint that makes the flag zero
	for k, factors := range s.factors {
		if len(factors) != 2 || s.varies[factors[0]] == s.varies[factors[1]] {
			continue
		}
		selector, flag := factors[0], factors[1]
		if s.varies[selector] {
			selector, flag = flag, selector
		}
		forced[[2]class{s.classOf(selector), s.classOf(flag)}] = k
	}
	if len(forced) == 0 {
		return
	}
	for k, factors := range s.factors {
		varying := s.varyingOf(factors)
		_, isBitCheck := s.checkedBit(node(s.Constraints[k]))
		if len(varying) < 2 || len(varying) == len(factors) || isBitCheck || s.reported[k] {
			continue
		}
		if reason, found := s.findForcedGuard(factors, varying, forced); found {
			r.add(mistake{
				NoRow, Warning, "{} applies to no row, because another constraint makes one of its guards zero on the rows that it selects",
				fmt.Sprintf("every trace that satisfies constraint %d also satisfies it", reason),
				"correct its guards; to constrain the first row of a part of the table, mark that row in a column of its own",
			}, s.at(Constraint, k))
		}
	}
}

func (s *survey) findForcedGuard(factors, varying []node, forced map[[2]class]int) (reason int, found bool) {
	guards := make([]class, len(varying))
	for i, id := range varying {
		guards[i] = s.classOf(id)
	}
	for _, id := range factors {
		if s.varies[id] {
			continue
		}
		selector := s.classOf(id)
		for _, guard := range guards {
			if reason, found := forced[[2]class{selector, guard}]; found {
				return reason, true
			}
		}
	}
	return 0, false
}
