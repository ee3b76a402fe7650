package fri

import (
	"cmp"
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/internal/slab"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// OpeningOf claims that the columns of a matrix have these values at Z.
type OpeningOf[T field.Element] struct {
	Z      T
	Values []T
}

// MatOf is one committed matrix and the claims about it. Its width is that of every
// claim; each matrix has at least one.
type MatOf[T field.Element] struct {
	LogHeight int // of the committed matrix
	Width     int
	Openings  []OpeningOf[T]
}

// RoundOf is a commitment and its matrices.
type RoundOf[T field.Element] struct {
	Cap  []merkle.Digest
	Mats []MatOf[T]
}

// Trees says how Merkle trees are hashed and where they end.
type Trees struct {
	Suite     merkle.Suite
	CapHeight int
	Salt      int // random elements after each row; 0 unless the proof hides
}

// VerifierOf checks openings against commitments. It keeps its memory from one Verify to the
// next and belongs to one goroutine.
type VerifierOf[T field.Element] struct {
	Ext    *field.Ext
	Suite  merkle.Suite
	Params Params
	// Row has the properties of the proof format. Nil stands for the first format.
	Row          *formats.Row
	BatchPoWBits int
	// Folds are the trees over the codewords. If it is nil, they are like the trees over the inputs.
	Folds *Trees
	// Salt is the number of elements after each row in the trees over the inputs.
	Salt int
	// AllowBelowCap accepts a matrix with fewer rows than its cap has digests, as Plonky3 does. Nothing binds the
	// rows of such a matrix, so the check is then unsound.
	AllowBelowCap bool
	// Loop, such as a device's method For, checks several Merkle trees at the same time. It may be nil, and the
	// result does not depend on it.
	Loop func(n int, body func(from, to int))

	ints     slab.Slab[int]
	elems    slab.Slab[field.Elem]
	exts     slab.Slab[T]
	rows     slab.Slab[[]field.Elem]
	queries  slab.Slab[[][]field.Elem]
	powers   field.PowersOf[T]
	checkers []merkle.Checker
}

func (v *VerifierOf[T]) properties() *formats.Row { return formats.OrFirst(v.Row) }

// Verify checks that the claims of all rounds hold, given that the transcript has
// absorbed the commitments. It absorbs the claimed values first.
func (v *VerifierOf[T]) Verify(t challenger.Transcript, rounds []RoundOf[T], p *codec.FRIProofOf[T]) error {
	s := session[T]{VerifierOf: v, checks: strict[T](), t: t, rounds: rounds, p: p}
	return s.run()
}

type session[T field.Element] struct {
	*VerifierOf[T]
	checks  checks[T]
	x       field.Arithmetic[T]
	folds   Trees
	t       challenger.Transcript
	rounds  []RoundOf[T]
	p       *codec.FRIProofOf[T]
	heights []int // of the matrices, all rounds
	logMax  int
	arities []int
	alpha   T
	betas   []T
	indices []int
}

// CheckShape makes only those checks of Verify that depend on no value and precede the transcript.
func (v *VerifierOf[T]) CheckShape(rounds []RoundOf[T], p *codec.FRIProofOf[T]) error {
	s := session[T]{VerifierOf: v, checks: strict[T](), rounds: rounds, p: p}
	return s.begin()
}

// ChallengesOf are what the transcript of an opening gives.
type ChallengesOf[T field.Element] struct {
	Alpha   T     // batches the claims
	Arities []int // log2 of each fold's arity
	Betas   []T   // of each fold
	Indices []int // of each query, as Transcript.SampleBits returned them
}

// Replay is the part of Verify that ends with the transcript. It opens no tree and folds nothing.
func (v *VerifierOf[T]) Replay(t challenger.Transcript, rounds []RoundOf[T], p *codec.FRIProofOf[T]) (*ChallengesOf[T], error) {
	s := session[T]{VerifierOf: v, checks: strict[T](), t: t, rounds: rounds, p: p}
	if err := s.begin(); err != nil {
		return nil, err
	}
	if err := s.replay(); err != nil {
		return nil, err
	}
	return &ChallengesOf[T]{s.alpha, s.arities, s.betas, s.indices}, nil
}

// begin derives the schedule from the claims and checks the shape of the proof.
func (s *session[T]) begin() error {
	s.ints.Reuse()
	s.elems.Reuse()
	s.exts.Reuse()
	s.rows.Reuse()
	s.queries.Reuse()
	s.x = field.Over[T](s.Ext)
	s.folds = *cmp.Or(s.Folds, &Trees{s.Suite, s.Params.CapHeight, s.Salt})
	for _, r := range s.rounds {
		for _, m := range r.Mats {
			s.heights = append(s.heights, m.LogHeight)
			s.logMax = max(s.logMax, m.LogHeight)
		}
	}
	s.arities = s.Params.Schedule(s.heights)
	return s.checkShape()
}

func (s *session[T]) run() error {
	if err := s.begin(); err != nil {
		return err
	}
	if err := s.replay(); err != nil {
		return err
	}
	if err := s.openInputs(); err != nil {
		return err
	}
	rows, err := s.fold()
	if err != nil {
		return err
	}
	return s.openRounds(rows)
}

// checkShape compares every length in the proof with what the parameters demand, before
// anything is hashed. The widths of rows, the counts of siblings and the caps of the inputs,
// which the caller has absorbed, are checked with the trees.
func (s *session[T]) checkShape() error {
	p, n := s.p, len(s.arities)
	if err := s.checkRowCounts(); err != nil {
		return err
	}
	if len(p.Commits) != n || len(p.CommitPoW) != n || len(p.Rounds) != n {
		return fmt.Errorf("%w: %d commitments, %d witnesses, %d openings, want %d", ErrRoundCount, len(p.Commits), len(p.CommitPoW), len(p.Rounds), n)
	}
	if err := s.checks.inputCount(len(p.Inputs), len(s.rounds)); err != nil {
		return err
	}
	for i := range p.Inputs {
		if len(p.Inputs[i].Rows) != s.Params.NumQueries {
			return fmt.Errorf("%w: commitment %d: %d, want %d", ErrQueryCount, i, len(p.Inputs[i].Rows), s.Params.NumQueries)
		}
	}
	h := s.logMax
	for i := range p.Rounds {
		r := &p.Rounds[i]
		h -= s.arities[i]
		if want := 1 << merkle.LogCap(s.folds.CapHeight, h); len(p.Commits[i]) != want {
			return fmt.Errorf("%w: round %d: %d, want %d", merkle.ErrCapLength, i, len(p.Commits[i]), want)
		}
		if s.properties().SendsArities && int(r.LogArity) != s.arities[i] {
			return fmt.Errorf("%w: round %d: %d, want %d", ErrArity, i, r.LogArity, s.arities[i])
		}
		if len(r.Values) != s.Params.NumQueries {
			return fmt.Errorf("%w: round %d: %d, want %d", ErrQueryCount, i, len(r.Values), s.Params.NumQueries)
		}
		for q, v := range r.Values {
			if len(v) != 1<<s.arities[i]-1 {
				return fmt.Errorf("%w: round %d query %d: %d, want %d", ErrSiblingValues, i, q, len(v), 1<<s.arities[i]-1)
			}
		}
	}
	return s.checks.finalPolyLen(len(p.FinalPoly), 1<<s.Params.LogFinalPolyLen)
}

// checkRowCounts refuses a matrix with fewer rows than its commitment has digests, which
// would join the tree above the cap, so that nothing would tie its rows to the commitment;
// and one with fewer rows than the folded codeword at last, which would never join it.
func (s *session[T]) checkRowCounts() error {
	for i, r := range s.rounds {
		top := 0
		for _, m := range r.Mats {
			top = max(top, m.LogHeight)
		}
		least := s.Params.LogBlowup + s.Params.LogFinalPolyLen
		if !s.AllowBelowCap {
			least = max(least, merkle.LogCap(s.Params.CapHeight, top))
		}
		for j, m := range r.Mats {
			if m.LogHeight < least {
				return fmt.Errorf("%w: commitment %d matrix %d: 2^%d, want at least 2^%d", ErrTooShort, i, j, m.LogHeight, least)
			}
		}
	}
	return nil
}

// replay absorbs the proof in the prover's order and draws every challenge.
func (s *session[T]) replay() error {
	messages := MessagesOf[T]{Ext: s.Ext, Params: s.Params, BatchPoWBits: s.BatchPoWBits}
	messages.Row = s.Row
	messages.Claims(s.t, s.claimed())
	if s.properties().GrindsBatching && !s.t.CheckWitness("batch-pow", s.BatchPoWBits, s.p.BatchPoW) {
		return fmt.Errorf("%w: batching", ErrPoW)
	}
	s.alpha = messages.Alpha(s.t, s.arities, s.logMax)
	for i, c := range s.p.Commits {
		s.t.ObserveCap("fri-commit", c)
		if !s.t.CheckWitness("commit-pow", s.Params.CommitPoWBits, s.p.CommitPoW[i]) {
			return fmt.Errorf("%w: round %d", ErrPoW, i)
		}
		s.betas = append(s.betas, challenger.DrawOver[T](s.Ext, s.t, "beta"))
	}
	messages.FinalPoly(s.t, s.p.FinalPoly, s.arities)
	if !s.t.CheckWitness("query-pow", s.Params.QueryPoWBits, s.p.QueryPoW) {
		return fmt.Errorf("%w: queries", ErrPoW)
	}
	s.indices = s.ints.Take(s.Params.NumQueries, 0)[:0]
	for range s.Params.NumQueries {
		s.indices = append(s.indices, s.t.SampleBits("query", s.logMax))
	}
	return nil
}

// claimed lists the claimed values by commitment, matrix and point.
func (s *session[T]) claimed() [][][][]T {
	out := make([][][][]T, len(s.rounds))
	for i, r := range s.rounds {
		out[i] = make([][][]T, len(r.Mats))
		points := make([][]T, 0, 2*len(r.Mats))
		for j, m := range r.Mats {
			from := len(points)
			for _, o := range m.Openings {
				points = append(points, o.Values)
			}
			out[i][j] = points[from:]
		}
	}
	return out
}

func (s *session[T]) openInputs() error {
	list := make([]treeOpening, len(s.p.Inputs))
	for i := range list {
		r, in, at := &s.rounds[i], &s.p.Inputs[i], s.ints.Take(len(s.indices), 0)
		shape := merkle.Shape{LogHeights: s.ints.Take(len(r.Mats), 0)[:0], Widths: s.ints.Take(len(r.Mats), 0)[:0]}
		for j, m := range r.Mats {
			shape.LogHeights = append(shape.LogHeights, m.LogHeight)
			shape.Widths = append(shape.Widths, s.checks.rowWidth(m.Width, in, j))
		}
		for q, idx := range s.indices {
			at[q] = idx >> (s.logMax - shape.LogMax())
		}
		list[i] = s.opening(Trees{s.Suite, s.Params.CapHeight, s.Salt}, shape, r.Cap, at, in)
	}
	if i, err := s.checkOpenings(list); err != nil {
		return fmt.Errorf("%w: commitment %d: %w", ErrInputOpening, i, err)
	}
	return nil
}
