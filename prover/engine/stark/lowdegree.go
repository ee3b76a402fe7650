package stark

import (
	"fmt"
	"slices"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// foldRound is one folding round as made: by the shards, or here.
type foldRound[T field.Element] struct {
	cutTree
	logArity int
	word     []T // here
}

// lowDegree runs the low-degree test on the opened values: reduce, fold, grind, query.
func (c *coordinator[T]) lowDegree(opened [][][][]T) (*codec.FRIProofOf[T], error) {
	j, messages := c.job, c.sys.Opening()
	messages.Claims(c.t, opened)
	var batchPoW field.Elem
	if formats.Of(c.sys.Protocol().Format).GrindsBatching {
		var err error
		if batchPoW, err = c.grind("batch-pow", messages.BatchPoWBits); err != nil {
			return nil, err
		}
	}
	alpha := messages.Alpha(c.t, j.Arities, j.LogMax())
	// Combine the openings into one codeword for each height (docs/internals/protocol.md §7, reduced openings).
	c.begin(StageReduce)
	c.seen.Claims = shard.NewClaimsOf(j, alpha, opened)
	words, err := c.reduce()
	if err != nil {
		return nil, err
	}
	// Fold down to the final polynomial (§7, folding rounds and final polynomial).
	c.begin(StageFold)
	f := &folding[T]{coordinator: c, words: words, proof: codec.FRIProofOf[T]{BatchPoW: batchPoW}}
	defer func() {
		for _, r := range f.rounds {
			r.crown.Release()
		}
	}()
	if err := f.run(); err != nil {
		return nil, err
	}
	// Find the proof of work that precedes the queries (§6, §7).
	c.begin(StageGrind)
	p := &f.proof
	if p.QueryPoW, err = c.grind(queryPoW, j.Sys.FRI.QueryPoWBits); err != nil {
		return nil, err
	}
	// Draw the query indices, and open the Merkle trees at them (§7, query data; §5).
	c.begin(StageQuery)
	indices := make([]int, j.Sys.FRI.NumQueries)
	for q := range indices {
		indices[q] = c.t.SampleBits("query", j.LogMax())
	}
	return p, c.answer(p, f.rounds, indices)
}

// reduce has the shards make their codewords, and returns those that are not cut, by log height.
func (c *coordinator[T]) reduce() (map[int][]T, error) {
	j := c.job
	red := c.own.NewReducer(c.seen.Claims)
	for r, round := range j.Rounds {
		for m := range round.Mats {
			if !j.Sharded(&round.Mats[m]) {
				red.Take(r, m, c.own.Whole(round.Kind, m))
			}
		}
	}
	words := map[int][]T{}
	for _, h := range red.Heights() {
		words[h] = make([]T, 1<<h)
		red.AddTo(words[h], h, 0, c.seen.Zeta)
	}
	_, err := c.step(c.cut(), shard.StepOf[T]{Kind: shard.Reduce})
	return words, err
}

// folding is the commit phase.
type folding[T field.Element] struct {
	*coordinator[T]
	words  map[int][]T // held here, by log height
	cur    int         // log height of the codeword being folded
	rounds []*foldRound[T]
	proof  codec.FRIProofOf[T]
}

// next is the tree of the round to come.
func (f *folding[T]) next() shard.TreeID { return shard.TreeID{Folding: true, Index: len(f.rounds)} }

func (f *folding[T]) run() error {
	j := f.job
	f.cur = j.LogMax()
	if err := f.gather(); err != nil {
		return err
	}
	for _, a := range j.Arities {
		if err := f.round(a); err != nil {
			return err
		}
	}
	if f.shared && j.Sys.Hides() && !f.hasFinalDegree() {
		return fmt.Errorf("%w: the last FRI codeword has too high a degree", ErrResult)
	}
	f.finish(j.Arities)
	return nil
}

// hasFinalDegree reports whether the whole last codeword agrees with the final polynomial. Every committed cell is folded
// into that codeword, so this finds a wrong cell that the queries would miss, and that would give a second valid proof.
func (f *folding[T]) hasFinalDegree() bool {
	var zero T
	excess := f.interpolate(f.words[f.cur])[1<<f.job.Sys.FRI.LogFinalPolyLen:]
	return !slices.ContainsFunc(excess, func(c T) bool { return c != zero })
}

// gather takes the shards' codewords over, unless they make the next round too.
func (f *folding[T]) gather() error {
	results, err := f.step(f.cut() && !f.job.Cut(f.next()), shard.StepOf[T]{Kind: shard.Gather})
	for _, res := range results {
		for h, v := range res.Values {
			f.words[h] = append(f.words[h], v...)
		}
	}
	return err
}

func (f *folding[T]) round(a int) error {
	j, x := f.job, f.sys.X
	ct, base, err := f.subtrees(shard.CommitFold, f.next())
	if err != nil {
		return err
	}
	r := &foldRound[T]{cutTree: *ct, logArity: a}
	var mats []matrix.Matrix
	if !r.cut {
		r.word = f.words[f.cur]
		mats = []matrix.Matrix{shard.CodewordRowsOf(x, r.word, a)}
	}
	r.crown = j.Crown(f.dev, f.next(), base, mats)
	f.rounds = append(f.rounds, r)
	f.proof.Commits = append(f.proof.Commits, r.cap())
	f.t.ObserveCap("fri-commit", r.cap())
	nonce, err := f.grind("commit-pow", j.Sys.FRI.CommitPoWBits)
	if err != nil {
		return err
	}
	f.proof.CommitPoW = append(f.proof.CommitPoW, nonce)
	beta := challenger.DrawOver[T](x.Ext(), f.t, "beta")
	f.cur -= a
	input := f.words[f.cur] // after a round of the shards, one in the crown: then it was their last
	delete(f.words, f.cur)
	if r.cut {
		f.seen.Betas = append(f.seen.Betas, beta)
		if _, err := f.step(true, shard.StepOf[T]{Kind: shard.Fold}); err != nil {
			return err
		}
		if err := f.gather(); err != nil {
			return err
		}
	} else {
		f.words[f.cur] = shard.FoldWordOf(f.dev, x, r.word, f.cur+a, a, 0, beta)
	}
	if input != nil {
		shard.RollInOf(x, f.words[f.cur], input, a, beta)
	}
	return nil
}

// finish sends the final polynomial.
func (f *folding[T]) finish(arities []int) {
	f.proof.FinalPoly = f.interpolate(f.words[f.cur][:1<<f.job.Sys.FRI.LogFinalPolyLen])
	f.sys.Opening().FinalPoly(f.t, f.proof.FinalPoly, arities)
}

// interpolate returns the coefficients of the polynomial through the first entries of a codeword.
func (f *folding[T]) interpolate(word []T) []T {
	x := f.sys.X
	final := make([]T, len(word))
	col := make([]field.Elem, len(word))
	for e := range x.D {
		for i := range word {
			col[i] = word[i][e]
		}
		ntt.Inverse(x.Base, col) // the first entries are a subgroup, bit-reversed
		for i := range final {
			final[i][e] = col[i]
		}
	}
	return final
}

// answerOrder lists the commitments in the order in which they are opened. A frugal proof opens the traces last,
// because it computes their rows in the memory of the other commitments.
func (c *coordinator[T]) answerOrder() []int {
	var first, last []int
	for r, round := range c.job.Rounds {
		if c.frugal && round.Kind == system.Main {
			last = append(last, r)
		} else {
			first = append(first, r)
		}
	}
	return append(first, last...)
}

// answer opens every tree at the queries.
func (c *coordinator[T]) answer(p *codec.FRIProofOf[T], rounds []*foldRound[T], indices []int) error {
	j := c.job
	var queries []*treeQuery[T]
	for _, round := range j.Rounds {
		queries = append(queries, c.startTreeQuery(c.trees[round.Kind], shard.TreeID{Round: round.Kind}, indices))
	}
	for k, r := range rounds {
		queries = append(queries, c.startTreeQuery(&r.cutTree, shard.TreeID{Folding: true, Index: k}, indices))
	}
	p.Inputs = make([]codec.BatchOpening, len(j.Rounds))
	for _, r := range c.answerOrder() {
		round, ct, at := &j.Rounds[r], queries[r].tree, queries[r].leaves
		rows, siblings, err := c.openTree(queries[r])
		if err != nil {
			return err
		}
		in := codec.BatchOpening{Siblings: siblings, Rows: make([][][]field.Elem, len(at)), Salts: c.salts(shard.TreeID{Round: round.Kind}, at)}
		for q, i := range at {
			in.Rows[q] = make([][]field.Elem, len(round.Mats))
			for m := range round.Mats {
				mat := &round.Mats[m]
				if ct.compact || ct.cut && j.Sharded(mat) {
					in.Rows[q][m] = rows[i][m]
				} else {
					in.Rows[q][m] = slices.Clone(c.own.Whole(round.Kind, m).Row(i >> (ct.logMax - j.LDELog(mat))))
				}
			}
		}
		p.Inputs[r] = in
		if c.frugal {
			c.own.Discard(round.Kind)
		}
	}
	for k, r := range rounds {
		query := queries[len(j.Rounds)+k]
		rows, siblings, err := c.openTree(query)
		if err != nil {
			return err
		}
		at := query.leaves
		out := codec.RoundOpeningOf[T]{LogArity: uint8(r.logArity), Siblings: siblings, Salts: c.salts(query.step.Tree, at)}
		for q, i := range at {
			var row []T
			if r.cut {
				row = c.elements(rows[i][0])
			} else {
				row = slices.Clone(r.word[i<<r.logArity : (i+1)<<r.logArity])
			}
			pos := indices[q] >> (j.LogMax() - r.logMax - r.logArity) & (1<<r.logArity - 1)
			out.Values = append(out.Values, slices.Delete(row, pos, pos+1))
		}
		p.Rounds = append(p.Rounds, out)
	}
	return nil
}

// salts is Job.Salts on all workers.
func (c *coordinator[T]) salts(id shard.TreeID, leaves []int) [][][]field.Elem {
	if c.job.Trees(id).Salt == 0 {
		return nil
	}
	salts, workers := make([][][]field.Elem, len(leaves)), c.dev.Workers()
	parallel.Blocks(c.dev.For, len(leaves), 1+len(leaves)/workers, func(from, to int) { copy(salts[from:], c.job.Salts(id, leaves[from:to])) })
	return salts
}

func (c *coordinator[T]) elements(flat []field.Elem) []T {
	d := c.job.Sys.Ext.D
	out := make([]T, len(flat)/d)
	for i := range out {
		copy(field.Parts(&out[i])[:d], flat[i*d:])
	}
	return out
}

// treeQuery is what the queries open of one tree.
type treeQuery[T field.Element] struct {
	tree           *cutTree
	leaves         []int       // by query
	nodes, inCrown []tree.Node // of the pruned multiproof: all, and those that the coordinator has
	step           shard.StepOf[T]
}

// startTreeQuery finds the leaves and nodes of a tree that the queries open, and starts the step that fetches them.
func (c *coordinator[T]) startTreeQuery(ct *cutTree, id shard.TreeID, indices []int) *treeQuery[T] {
	q := &treeQuery[T]{tree: ct, leaves: make([]int, len(indices))}
	shift := c.job.LogMax() - ct.logMax
	for k, i := range indices {
		q.leaves[k] = i >> shift
	}
	frontier := slices.Compact(slices.Sorted(slices.Values(q.leaves)))
	q.step = shard.StepOf[T]{Kind: shard.Query, Tree: id, Rows: slices.Clone(frontier)}
	merkle.Multiproof(frontier, ct.logMax-merkle.LogCap(c.job.Trees(id).CapHeight, ct.logMax), func(level, index int) {
		n := tree.Node{Width: 1 << (ct.logMax - level), Index: index}
		if q.nodes = append(q.nodes, n); n.Width <= ct.crown.Width() {
			q.inCrown = append(q.inCrown, n)
		} else {
			q.step.Nodes = append(q.step.Nodes, n)
		}
	})
	c.start(ct.cut, &q.step)
	return q
}

// openTree returns the pruned multiproof of a tree, and, where the tree is cut, the shards' rows by leaf.
func (c *coordinator[T]) openTree(q *treeQuery[T]) (map[int][][]field.Elem, []merkle.Digest, error) {
	j, ct := c.job, q.tree
	results, err := c.runStep(ct.cut, &q.step)
	if err != nil {
		return nil, nil, err
	}
	if ct.compact {
		rows, siblings := j.Prep.Open(c.dev, q.step.Rows, q.nodes)
		return rows, siblings, nil
	}
	var siblings []merkle.Digest
	crown := ct.crown.Digests(q.inCrown)
	for _, n := range q.nodes {
		from := &crown
		if n.Width > ct.crown.Width() {
			from = &results[j.Owner(n)].Digests
		}
		siblings, *from = append(siblings, (*from)[0]), (*from)[1:]
	}
	rows := map[int][][]field.Elem{}
	for _, res := range results { // leaves ascend, like the shards
		for _, opened := range res.Opened {
			rows[q.step.Rows[len(rows)]] = opened
		}
	}
	return rows, siblings, nil
}
