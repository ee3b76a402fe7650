package system

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// Rounds lists the opened commitments of a proof over tables of the given heights.
func (s *System) Rounds(logHeights []int) []Round {
	rounds := s.BriefRounds(logHeights)
	for i, r := range rounds {
		if r.Kind != Quotient {
			continue
		}
		count := 0
		for _, m := range r.Mats {
			count += s.Copies(Quotient, m.Table)
		}
		chunks := make([]Mat, 0, count)
		for _, m := range r.Mats {
			for m.Chunk = range s.Copies(Quotient, m.Table) {
				chunks = append(chunks, m)
			}
		}
		rounds[i].Mats = chunks
	}
	return rounds
}

// Copies is the number of matrices of equal shape that a table has in a commitment to which it contributes.
func (s *System) Copies(k RoundKind, table int) int {
	if k == Quotient {
		return 1 << s.Layout.Tables[table].LogChunks
	}
	return 1
}

// BriefRounds is Rounds with only the first chunk of each quotient, so its cost does not grow with the chunks. Each matrix
// stands for as many matrices as Copies says.
func (s *System) BriefRounds(logHeights []int) []Round {
	var mats [Random + 1][]Mat
	for i := range s.Circuit.Tables {
		t, l := &s.Circuit.Tables[i], &s.Layout.Tables[i]
		add := func(k RoundKind, m Mat) {
			m.Table, m.LogHeight, m.Width = i, logHeights[i]+s.LogMasking(), m.Width+s.RandomColumns(k)
			mats[k] = append(mats[k], m)
		}
		add(Main, Mat{Width: t.Width, Next: t.MainNext})
		add(Quotient, Mat{Width: s.Ext.D})
		if t.PrepWidth > 0 {
			add(Preprocessed, Mat{Width: t.PrepWidth, Next: t.PrepNext})
		}
		if w := l.Width(); w > 0 {
			add(Permutation, Mat{Width: w * s.Ext.D, Next: true})
		}
		if s.Hides() {
			add(Random, Mat{Width: s.Ext.D})
		}
	}
	rounds := make([]Round, 0, len(mats))
	for _, k := range [...]RoundKind{Random, Main, Quotient, Preprocessed, Permutation} {
		if len(mats[k]) > 0 {
			rounds = append(rounds, Round{Kind: k, Mats: mats[k]})
		}
	}
	return rounds
}

// RowStep is the generator of the trace domain of a matrix. The next row of the point ζ is ζ·RowStep.
func (s *System) RowStep(m *Mat) field.Elem { return s.Ext.Base.Root(m.LogHeight - s.LogMasking()) }

// Arities returns the log2 arities of the FRI folding rounds for traces of the given log2 heights.
func (s *System) Arities(logHeights []int) []int {
	committed := make([]int, len(logHeights))
	for i, h := range logHeights {
		committed[i] = h + s.LogCosets()
	}
	return s.FRI.Schedule(committed)
}

// LeastProofBytes is the size of the values that a proof opens, which are most of a large proof.
func (s *System) LeastProofBytes(logHeights []int) int64 {
	var columns, siblings, salts int64
	for _, r := range s.BriefRounds(logHeights) {
		for _, m := range r.Mats {
			copies := int64(s.Copies(r.Kind, m.Table))
			columns += copies * int64(m.Width)
			salts += copies * int64(s.Hiding().Salt)
		}
	}
	for _, a := range s.Arities(logHeights) {
		siblings += 1<<a - 1
		salts += int64(s.Hiding().FoldSalt)
	}
	d := int64(s.Ext.D)
	return field.WordBytes * (d*(columns+1<<s.FRI.LogFinalPolyLen) + int64(s.FRI.NumQueries)*(columns+salts+d*siblings))
}

// Shape is the round's shape as its tree sees it.
func (s *System) Shape(r *Round) *merkle.Shape {
	var sh merkle.Shape
	for _, m := range r.Mats {
		sh.LogHeights = append(sh.LogHeights, m.LogHeight+s.FRI.LogBlowup)
		sh.Widths = append(sh.Widths, m.Width)
	}
	return &sh
}
