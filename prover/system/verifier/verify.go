package verifier

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/weakness"
)

// Statement is what a proof is to be about. LogHeights must come from the key or the
// caller, never from the proof.
type Statement struct {
	LogHeights []int
	Publics    [][]field.Elem
	// Users' circuits may also have periodic columns, and a transcript that has been used before.
	Periodic air.Periodic
	Start    challenger.State
}

// VerifyBytes decodes a proof of at most limit bytes and verifies it.
//
// It applies no security floor: it accepts a valid proof even if the system's parameters are so weak that
// proofs can be forged. The packages [rpp-node/prover/p3] and [rpp-node/prover/proof] also check the security level.
func VerifyBytes(s *system.System, st *Statement, b []byte, limit int) error {
	return VerifyBytesOn(nil, s, st, b, limit)
}

// VerifyBytesOn is VerifyBytes with a loop, such as a device's method For, that makes independent checks at
// the same time. The result is the same with every loop.
func VerifyBytesOn(loop func(n int, body func(from, to int)), s *system.System, st *Statement, b []byte, limit int) error {
	if err := cmp.Or(required.NonZero("system", s), required.NonNil("statement", st)); err != nil {
		return err
	}
	if s.Ext.Wide() {
		return verifyBytes[field.EWide](loop, s, st, b, limit)
	}
	return verifyBytes[field.E](loop, s, st, b, limit)
}

func verifyBytes[T field.Element](loop parallel.Loop, s *system.System, st *Statement, b []byte, limit int) error {
	pool := &memories[field.Stride[T]()]
	m, ok := pool.Get().(*memory[T])
	if !ok {
		m = new(memory[T])
	}
	p, err := codec.DecodeOf(s.Codec(), &m.proof, b, limit)
	if err != nil {
		return reject(err)
	}
	m.fri.Loop = loop
	m.fri.AllowBelowCap = s.Accepted.Has(weakness.TableBelowCap)
	if err := newVerification(s, st, p, &m.fri).run(); err != nil {
		return reject(err)
	}
	m.fri.Loop = nil // the pool must not keep a device alive
	pool.Put(m)
	return nil
}

// checkArguments refuses a missing system, statement or decoded proof.
func checkArguments(s *system.System, st *Statement, proof any) error {
	return cmp.Or(required.NonZero("system", s), required.NonNil("statement", st), required.NonNil("proof", proof))
}

type verification[T field.Element] struct {
	system.Typed[T]
	st  *Statement
	p   *codec.ProofOf[T]
	t   challenger.Transcript
	fri *fri.VerifierOf[T]

	format       *formats.Row
	invalidStart error          // why there is no transcript
	rounds       []system.Round // once the shape is checked
}

// newVerification prepares one in the memory of another low-degree test.
func newVerification[T field.Element](s *system.System, st *Statement, p *codec.ProofOf[T], f *fri.VerifierOf[T]) *verification[T] {
	protocol := s.Protocol()
	f.Ext, f.Suite, f.Params, f.Folds = s.Ext, s.Suite(), s.FRI, new(s.Folds())
	format := formats.Of(protocol.Format)
	f.Row = format
	f.BatchPoWBits, f.Salt = protocol.BatchPoWBits, protocol.Hiding.Salt
	t, err := s.Challenger().Start(s.Ext, &st.Start)
	return &verification[T]{Typed: system.Over[T](s), st: st, p: p, t: t, fri: f, format: format, invalidStart: err}
}

// begin makes the checks that precede the transcript.
func (v *verification[T]) begin() error {
	if err := cmp.Or(v.ValidateParameters(), v.invalidStart); err != nil {
		return err
	}
	checkHeights := v.CheckHeights
	if v.fri.AllowBelowCap {
		checkHeights = v.CheckProvable
	}
	if err := checkHeights(v.st.LogHeights); err != nil {
		return err
	}
	if err := v.CheckPublics(v.st.Publics); err != nil {
		return err
	}
	if err := v.CheckPeriodic(v.st.Periodic, v.st.LogHeights); err != nil {
		return err
	}
	return v.checkShape()
}

func (v *verification[T]) run() error {
	if err := v.begin(); err != nil {
		return err
	}
	claim, err := v.replay()
	if err != nil {
		return err
	}
	checks := [...]func() error{
		func() error { return v.fri.Verify(v.t, v.openings(claim.Point.Zeta), &v.p.FRI) },
		func() error { return v.CheckClaim(claim) },
	}
	_, err = parallel.FirstError(v.fri.Loop, len(checks), func(_, i int) error { return checks[i]() })
	return err
}

// replay absorbs the proof up to ζ and draws the challenges.
func (v *verification[T]) replay() (*system.ClaimOf[T], error) {
	p, hs := v.p, v.st.LogHeights
	claim := &system.ClaimOf[T]{Publics: v.st.Publics, Opened: p.Instances, Terminals: p.Terminals, Periodic: v.st.Periodic}
	v.Begin(v.t, hs, p.Main, v.st.Publics)
	if v.Circuit.HasLookups() {
		if v.format.GrindsLookups && !v.t.CheckWitness("lookup-pow", v.Custom.LookupPoWBits, *p.LookupPoW) {
			return nil, fmt.Errorf("%w: lookups", fri.ErrPoW)
		}
		claim.Lookups = v.Lookup(v.t)
		v.Permutation(v.t, p.Permutation, p.Terminals)
	}
	claim.Alpha = v.Alpha(v.t)
	v.Quotient(v.t, p.Quotient)
	if v.Hides() {
		v.Random(v.t, p.Random)
	}
	if v.format.GrindsOutOfDomain && !v.t.CheckWitness("ood-pow", v.Custom.OODPoWBits, p.OODPoW) {
		return nil, fmt.Errorf("%w: out-of-domain point", fri.ErrPoW)
	}
	var err error
	claim.Point, err = v.PointAt(v.OutOfDomain(v.t), hs)
	return claim, err
}

// checkShape compares every list of opened values with the circuit's shape.
func (v *verification[T]) checkShape() error {
	p, n := v.p, len(v.Circuit.Tables)
	if len(p.Instances) != n || len(p.DegreeBits) != n || len(p.Terminals) != n {
		return fmt.Errorf("%w: %d instances, %d heights, %d terminals for %d tables", ErrInstanceCount, len(p.Instances), len(p.DegreeBits), len(p.Terminals), n)
	}
	for i, h := range v.st.LogHeights {
		if h += v.LogMasking(); p.DegreeBits[i] != uint64(h) {
			return fmt.Errorf("%w: %s: 2^%d rows, want 2^%d", ErrDegreeBits, v.Circuit.TableLabel(i), p.DegreeBits[i], h)
		}
	}
	if (p.Permutation != nil) != v.Circuit.HasLookups() || (p.Random != nil) != v.Hides() {
		return ErrCapPresence
	}
	if (p.LookupPoW != nil) != (v.format.GrindsLookups && v.Circuit.HasLookups()) {
		return fmt.Errorf("%w: the witness for the lookups is missing, or is present although the circuit does not use it", fri.ErrPoW)
	}
	if err := v.checkCaps(); err != nil {
		return err
	}
	for i := range v.Circuit.Tables {
		if err := v.checkOpened(i); err != nil {
			return fmt.Errorf("%w (%s)", err, v.Circuit.TableLabel(i))
		}
	}
	return v.checkCodewords()
}

// checkCodewords compares the opened values of the random columns with the shapes of the commitments.
func (v *verification[T]) checkCodewords() error {
	all := v.p.Codewords
	if want := width(len(v.rounds), v.Hides()); len(all) != want {
		return fmt.Errorf("%w: random codewords of %d commitments, want %d", ErrOpenedWidth, len(all), want)
	}
	for i, matrices := range all {
		r := &v.rounds[i]
		fits := func(points [][]T, m system.Mat) bool {
			wrong := func(values []T) bool { return len(values) != v.RandomColumns(r.Kind) }
			return len(points) == 1+width(1, m.Next) && !slices.ContainsFunc(points, wrong)
		}
		if !slices.EqualFunc(matrices, r.Mats, fits) {
			return fmt.Errorf("%w: the random codewords of the %s commitment", ErrOpenedWidth, r.Kind)
		}
	}
	return nil
}

// checkCaps compares the length of every commitment that is opened, the key's included,
// with what its tallest matrix demands.
func (v *verification[T]) checkCaps() error {
	if !v.HasPreprocessed() && len(v.PrepCap) > 0 {
		return fmt.Errorf("%w: %d digests in the key, want none", system.ErrPreprocessed, len(v.PrepCap))
	}
	v.rounds = v.Rounds(v.st.LogHeights)
	for _, r := range v.rounds {
		n, want := len(v.roundCap(r.Kind)), 1<<merkle.LogCap(v.FRI.CapHeight, v.Shape(&r).LogMax())
		switch {
		case n == want:
		case r.Kind == system.Preprocessed:
			return fmt.Errorf("%w: %d digests in the key, want %d", system.ErrPreprocessed, n, want)
		default:
			return fmt.Errorf("%w: %s: %d, want %d", merkle.ErrCapLength, r.Kind, n, want)
		}
	}
	return nil
}

func (v *verification[T]) checkOpened(i int) error {
	t, l, o := &v.Circuit.Tables[i], &v.Layout.Tables[i], &v.p.Instances[i]
	perm := l.Width() * v.Ext.D
	for _, c := range []struct {
		name      string
		got, want int
	}{
		{"main at ζ", len(o.MainLocal), t.Width},
		{"main at ζω", len(o.MainNext), width(t.Width, t.MainNext)},
		{"preprocessed at ζ", len(o.PrepLocal), t.PrepWidth},
		{"preprocessed at ζω", len(o.PrepNext), width(t.PrepWidth, t.PrepNext)},
		{"permutation at ζ", len(o.PermLocal), perm},
		{"permutation at ζω", len(o.PermNext), perm},
		{"random polynomial", len(o.Random), width(v.Ext.D, v.Hides())},
		{"quotient chunks", len(o.Quotient), 1 << l.LogChunks},
	} {
		if c.got != c.want {
			return fmt.Errorf("%w: %s: %d, want %d", ErrOpenedWidth, c.name, c.got, c.want)
		}
	}
	// An option that is there but empty would be a second encoding of the same proof.
	if (o.MainNext != nil) != t.MainNext || (o.PrepLocal != nil) != (t.PrepWidth > 0) || (o.PrepNext != nil) != (t.PrepWidth > 0 && t.PrepNext) || (o.Random != nil) != v.Hides() {
		return fmt.Errorf("%w: the proof contains values that the circuit does not open", ErrOpenedWidth)
	}
	for c, q := range o.Quotient {
		if len(q) != v.Ext.D {
			return fmt.Errorf("%w: quotient chunk %d: %d, want %d", ErrOpenedWidth, c, len(q), v.Ext.D)
		}
	}
	if (v.p.Terminals[i] != nil) != (perm > 0) {
		return ErrTerminals
	}
	return nil
}

func width(w int, opened bool) int {
	if opened {
		return w
	}
	return 0
}

// openings lists the claims, commitment by commitment.
func (v *verification[T]) openings(zeta T) []fri.RoundOf[T] {
	out, x := make([]fri.RoundOf[T], 0, len(v.rounds)), v.Evaluator()
	for i, r := range v.rounds {
		fr := fri.RoundOf[T]{Cap: v.roundCap(r.Kind), Mats: make([]fri.MatOf[T], 0, len(r.Mats))}
		claims := make([]fri.OpeningOf[T], 0, 2*len(r.Mats))
		for k, m := range r.Mats {
			o := &v.p.Instances[m.Table]
			var here, next []T
			switch r.Kind {
			case system.Main:
				here, next = o.MainLocal, o.MainNext
			case system.Quotient:
				here = o.Quotient[m.Chunk]
			case system.Preprocessed:
				here, next = o.PrepLocal, o.PrepNext
			case system.Permutation:
				here, next = o.PermLocal, o.PermNext
			case system.Random:
				here = o.Random
			}
			from := len(claims)
			claims = append(claims, fri.OpeningOf[T]{Z: zeta, Values: here})
			if m.Next {
				claims = append(claims, fri.OpeningOf[T]{Z: x.MulBase(zeta, v.RowStep(&m)), Values: next})
			}
			if v.Hides() {
				for point, random := range v.p.Codewords[i][k] {
					claims[from+point].Values = slices.Concat(claims[from+point].Values, random)
				}
			}
			fr.Mats = append(fr.Mats, fri.MatOf[T]{LogHeight: m.LogHeight + v.FRI.LogBlowup, Width: m.Width, Openings: claims[from:]})
		}
		out = append(out, fr)
	}
	return out
}

func (v *verification[T]) roundCap(k system.RoundKind) []merkle.Digest {
	switch k {
	case system.Main:
		return v.p.Main
	case system.Quotient:
		return v.p.Quotient
	case system.Preprocessed:
		return v.PrepCap
	case system.Random:
		return v.p.Random
	default:
		return v.p.Permutation
	}
}
