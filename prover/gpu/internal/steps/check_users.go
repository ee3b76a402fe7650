package steps

import (
	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
)

// exam returns a proof that needs the kernels of the scheme.
func (s Scheme) exam() (*exam, error) {
	e := standardExam(field.ChallengeExt(s.base(), s.Degree), s.Hash)
	if s.BuiltIn {
		return e, nil
	}
	e.logs, e.widths, e.protocol = []int{6, 5}, []int{37, 3}, new(system.DefaultProtocol(s.Hash, e.fri))
	e.protocol.Challenger = s.Challenger
	e.smallStrips = true
	if s.Hash == merkle.SHA256 { // One scheme of each field is enough for a quotient with more chunks than the blow-up.
		e.degree = 2 + 1<<e.fri.LogBlowup
	}
	if s.Hash == merkle.BLAKE3 { // A row of four chunks needs both ways in which the hash joins them.
		e.widths[1] = 800 / field.ElemWords
	}
	if s.Hides {
		e.protocol.Format, e.protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: s.Degree, Salt: 4, FoldSalt: 4}
		e.logs[1] += s.Degree / 8 // The openings in a larger extension need more masks.
	}
	if s.OwnConstants {
		return e, e.drawPermutations(2, 3)
	}
	return e, nil
}

// drawPermutations gives the exam's protocol five different permutations with so many rounds.
func (e *exam) drawPermutations(fullHalf, partial int) (err error) {
	var p [5]*poseidon2.Perm
	for i, width := range system.PermutationWidths(e.hash, e.protocol.Challenger) {
		c := poseidon2.Constants{Initial: e.values(fullHalf * width), Internal: e.values(partial), Terminal: e.values(fullHalf * width)}
		if p[i], err = poseidon2.FromConstants(e.x.Base, width, c); err != nil {
			return err
		}
	}
	e.protocol.Permutations = &system.Permutations{Leaf: p[0], Node: p[1], FoldLeaf: p[2], FoldNode: p[3], Challenger: p[4]}
	return nil
}

// userTable adds two periodic columns to a table, and reads them and the selectors in its lookups if it has any.
func (e *exam) userTable(i int, t air.Table) (air.Table, [][]field.Elem) {
	b := air.Extend(e.x.Base, &t, 0, 0)
	short, long := b.NewPeriodic(), b.NewPeriodic()
	b.AssertZero(short.Mul(b.Main(0)).Add(long))
	if len(t.Lookups) > 0 {
		b.Send("selected", b.First().Add(short), 1, b.Last().Scale(3).Add(long), b.Transition())
	}
	more := b.Table()
	more.Constraints, more.Lookups = append(more.Constraints, t.Constraints...), append(more.Lookups, t.Lookups...)
	return more, [][]field.Elem{e.values(1 << (e.logs[i] / 3)), e.values(1 << (e.logs[i] - i%2*e.logs[i]/2))}
}

// setUser is set for the circuit of a user.
func (e *exam) setUser(c *air.Circuit, w *stark.Witness) (*stark.Key, *stark.Witness, error) {
	rules := make([]lookup.Rules, len(c.Tables))
	w.Periodic = make(air.Periodic, len(c.Tables))
	for i, t := range c.Tables {
		c.Tables[i], w.Periodic[i] = e.userTable(i, t)
		rules[i] = lookup.Rules{LogHeight: e.logs[i], Periods: []int{len(w.Periodic[i][0]), len(w.Periodic[i][1])}, Hiding: e.protocol.Hiding != system.Hiding{}}
	}
	s, err := system.NewCustom(lookup.Pack(c, rules), e.x, e.hash, e.fri, *e.protocol)
	if err != nil {
		return nil, nil, err
	}
	for i := range c.Tables {
		s.PrepSalts = append(s.PrepSalts, e.values(int(s.PrepSaltElements(i))))
	}
	w.Masks = mask.New(e.x.Base, new([mask.SeedBytes]byte), nil, nil, w.Traces) // the witness is no secret
	return stark.NewKey(s, device.NewCPU(1)), w, nil
}
