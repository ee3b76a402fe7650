package fri

import (
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/challenger/separator"
)

// MessagesOf are the parts of an opening's transcript that differ between the formats. The prover
// and the verifier both make these calls.
type MessagesOf[T field.Element] struct {
	Ext    *field.Ext
	Params Params
	// Row has the properties of the proof format. Nil stands for the first format.
	Row          *formats.Row
	BatchPoWBits int
}

func (m *MessagesOf[T]) properties() *formats.Row { return formats.OrFirst(m.Row) }

// Claims absorbs the claimed values, given by commitment, matrix and point. In format 0.8, the
// proof of work of BatchPoWBits follows.
func (m *MessagesOf[T]) Claims(t challenger.Transcript, claimed [][][][]T) {
	if m.properties().Separators {
		m.openingSeparator(claimed).Absorb(t)
	}
	for _, commitment := range claimed {
		for _, matrix := range commitment {
			for _, values := range matrix {
				challenger.AbsorbOver(m.Ext, t, "opened", values...)
			}
		}
	}
}

// Alpha draws the challenge that batches the claims, and begins the low-degree test of a codeword
// of 2^logHeight values that is folded with the given log arities.
func (m *MessagesOf[T]) Alpha(t challenger.Transcript, arities []int, logHeight int) T {
	alpha := challenger.DrawOver[T](m.Ext, t, "fri-alpha")
	if m.properties().Separators {
		foldingSeparator(m.Ext, &m.Params, arities, logHeight).Absorb(t)
	}
	return alpha
}

// FinalPoly absorbs the final polynomial. Format 0.7 then absorbs the arities.
func (m *MessagesOf[T]) FinalPoly(t challenger.Transcript, coefficients []T, arities []int) {
	challenger.AbsorbOver(m.Ext, t, "final-poly", coefficients...)
	if !m.properties().SendsArities {
		return
	}
	for _, a := range arities {
		t.Observe("log-arity", m.Ext.Base.FromUint(uint64(a)))
	}
}

func (m *MessagesOf[T]) openingSeparator(claimed [][][][]T) *separator.Separator {
	s := separator.New("p3-fri-pcs", m.Ext)
	s.Label(len(claimed))
	for _, commitment := range claimed {
		s.Label(len(commitment))
		for _, matrix := range commitment {
			s.Label(len(matrix))
			for _, values := range matrix {
				s.Elements("claimed_evaluations", len(values))
			}
		}
	}
	if m.BatchPoWBits > 0 {
		s.ProofOfWork("batch_pow", m.BatchPoWBits)
	}
	s.Challenge("alpha")
	s.Protocol("low_degree_test")
	return s
}

func foldingSeparator(x *field.Ext, p *Params, arities []int, logHeight int) *separator.Separator {
	s := separator.New("p3-fri", x)
	s.Label(p.LogBlowup, p.MaxLogArity)
	s.Label(arities...)
	for range arities {
		s.Commitment("commit_phase_commitment")
		if p.CommitPoWBits > 0 {
			s.ProofOfWork("commit_pow", p.CommitPoWBits)
		}
		s.Challenge("fold_challenge")
	}
	s.Elements("final_poly", 1<<p.LogFinalPolyLen)
	if p.QueryPoWBits > 0 {
		s.ProofOfWork("query_pow", p.QueryPoWBits)
	}
	s.Indices("query_indices", p.NumQueries, logHeight)
	return s
}
