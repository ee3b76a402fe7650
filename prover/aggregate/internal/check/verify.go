package check

import (
	"errors"
	"fmt"
	"slices"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

var base = machine.Field

// ErrSystem is wrapped by the error for a system whose proofs the machine cannot verify.
var ErrSystem = errors.New("the machine cannot verify proofs of this system")

// Statement is what a proof is verified against. The caller must bind all its cells.
type Statement struct {
	LogHeights []int
	// Seed and Publics, which are given by table, hold one base element in each cell.
	Seed    []program.Cell
	Publics [][]program.Cell
	// Preprocessed is the commitment to the preprocessed columns, one digest in each cell.
	Preprocessed []program.Cell
}

// Source returns the proof that a run verifies. It comes from a decoder, so its elements are reduced.
type Source func(*program.Run) *codec.Proof

// Verify records the verification of a proof of s. The seed and the commitment of s are ignored in
// favour of those of the statement. A run fails exactly if the native verifier rejects the proof,
// except with the probability that coversTop describes.
func Verify(b *program.Builder, s *system.System, st *Statement, proof Source) error {
	if s.Ext != machine.Ext || s.Hash != merkle.Poseidon2 || s.Custom != nil {
		return fmt.Errorf("%w: it must have the protocol of the built-in families, KoalaBear with degree %d, and Poseidon2", ErrSystem, machine.Degree)
	}
	if err := s.CheckHeights(st.LogHeights); err != nil {
		return fmt.Errorf("%w: %w", ErrSystem, err)
	}
	named := *s
	named.Seed, named.PrepCap = elemNames(st.Seed), nil
	for _, c := range st.Preprocessed {
		named.PrepCap = append(named.PrepCap, digestName(c))
	}
	statement := &verifier.Statement{LogHeights: st.LogHeights}
	for _, cells := range st.Publics {
		statement.Publics = append(statement.Publics, elemNames(cells))
	}
	b.Section("the transcript")
	messages := takeMessages(b, &named, statement, proof)
	t := &transcript{b: b}
	rest, err := verifier.Record(&named, statement, messages, t, newEvaluator(b))
	if err != nil {
		return fmt.Errorf("%w: %w", ErrSystem, err)
	}
	q := &queries{b: b, params: s.FRI, proof: proof}
	for _, i := range rest.Indices {
		q.bits = append(q.bits, t.indices[i])
	}
	q.fold(rest, &messages.FRI, q.reduce(rest))
	q.checkSiblingCounts()
	return nil
}

// takeMessages takes everything that a proof sends to the transcript as advice. It returns a proof
// that holds the names of those cells.
func takeMessages(b *program.Builder, s *system.System, st *verifier.Statement, proof Source) *codec.Proof {
	names, count := blank(s, st.LogHeights), 0
	eachMessage(names, func(*merkle.Digest) { count++ }, func(*field.E) { count++ }, func(*field.Elem) { count++ })
	advice := b.Advise(count, func(r *program.Run, out []program.Block) error {
		p := proof(r)
		if err := verifier.CheckShape(s, st, p); err != nil {
			return err
		}
		out = out[:0]
		eachMessage(p,
			func(d *merkle.Digest) { out = append(out, BlockOf(*d)) },
			func(e *field.E) { out = append(out, machine.BlockOf(*e)) },
			func(e *field.Elem) { out = append(out, program.Block{*e}) })
		return nil
	})
	take := func(n int) program.Cell {
		a := advice[0]
		advice = advice[1:]
		return b.Take(a, n)
	}
	eachMessage(names,
		func(d *merkle.Digest) { *d = digestName(take(machine.BlockLen)) },
		func(e *field.E) { *e = extName(program.Of(take(machine.Degree))) },
		func(e *field.Elem) { *e = elemName(take(1)) })
	return names
}

// eachMessage visits the values of a proof that do not belong to a query.
func eachMessage(p *codec.Proof, digest func(*merkle.Digest), ext func(*field.E), elem func(*field.Elem)) {
	for _, commitment := range append([]codec.Cap{p.Main, p.Permutation, p.Quotient}, p.FRI.Commits...) {
		for i := range commitment {
			digest(&commitment[i])
		}
	}
	lists := [][]field.E{p.FRI.FinalPoly}
	for _, o := range p.Instances {
		lists = append(append(lists, o.MainLocal, o.MainNext, o.PrepLocal, o.PrepNext, o.PermLocal, o.PermNext), o.Quotient...)
	}
	for _, list := range lists {
		for i := range list {
			ext(&list[i])
		}
	}
	for _, terminal := range p.Terminals {
		if terminal != nil {
			ext(terminal)
		}
	}
	for i := range p.FRI.CommitPoW {
		elem(&p.FRI.CommitPoW[i])
	}
	elem(&p.FRI.QueryPoW)
}

// blank returns a proof of zeros that passes verifier.CheckShape.
func blank(s *system.System, logHeights []int) *codec.Proof {
	n, queries := len(logHeights), s.FRI.NumQueries
	p := &codec.Proof{Instances: make([]codec.Opened, n), Terminals: make([]*field.E, n)}
	for _, h := range logHeights {
		p.DegreeBits = append(p.DegreeBits, uint64(h))
	}
	commitment := func(logHeight int) codec.Cap { return make(codec.Cap, 1<<merkle.LogCap(s.FRI.CapHeight, logHeight)) }
	for _, r := range s.Rounds(logHeights) {
		c := commitment(s.Shape(&r).LogMax())
		for _, m := range r.Mats {
			o, here, next := &p.Instances[m.Table], make([]field.E, m.Width), []field.E(nil)
			if m.Next {
				next = make([]field.E, m.Width)
			}
			switch r.Kind {
			case system.Main:
				p.Main, o.MainLocal, o.MainNext = c, here, next
			case system.Quotient:
				p.Quotient, o.Quotient = c, append(o.Quotient, here)
			case system.Preprocessed:
				o.PrepLocal, o.PrepNext = here, next
			case system.Permutation:
				p.Permutation, o.PermLocal, o.PermNext, p.Terminals[m.Table] = c, here, next, new(field.E)
			}
		}
		p.FRI.Inputs = append(p.FRI.Inputs, codec.BatchOpening{Rows: make([][][]field.Elem, queries)})
	}
	h := slices.Max(logHeights) + s.FRI.LogBlowup
	for _, a := range s.Arities(logHeights) {
		h -= a
		p.FRI.Commits, p.FRI.CommitPoW = append(p.FRI.Commits, commitment(h)), append(p.FRI.CommitPoW, 0)
		p.FRI.Rounds = append(p.FRI.Rounds, codec.RoundOpening{LogArity: uint8(a), Values: slices.Repeat([][]field.E{make([]field.E, 1<<a-1)}, queries)})
	}
	p.FRI.FinalPoly = make([]field.E, 1<<s.FRI.LogFinalPolyLen)
	return p
}
