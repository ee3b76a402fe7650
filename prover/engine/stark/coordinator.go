package stark

import (
	"fmt"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// coordinator runs the stages of one proof. It keeps the transcript, and computes the crown: the
// tables and Merkle tree levels that are too small to divide into shards.
type coordinator[T field.Element] struct {
	job    *shard.Job
	sys    system.Typed[T]
	dev    device.Device
	runner shard.RunnerOf[T]
	shared bool // with other devices
	sole   bool // own does all shards
	frugal bool // own holds one coset at a time
	own    shard.ParticipantOf[T]
	t      challenger.Transcript
	begin  func(Stage)
	force  bool
	stop   func() error

	seen  shard.SeenOf[T]
	trees map[system.RoundKind]*cutTree
}

// release gives back what the coordinator holds.
func (c *coordinator[T]) release() {
	for k, t := range c.trees {
		if k != system.Preprocessed || t.crown != c.job.Prep.Tree {
			t.crown.Release()
		}
	}
}

// cutTree is a tree whose lower levels may lie with the shards.
type cutTree struct {
	logMax  int
	cut     bool       // into shards, below the crown
	compact bool       // the tree of a compact key, which opens the rows and nodes itself
	crown   *tree.Tree // levels from the crown's width, or all of them
}

// cap is a copy: the tree's buffer is given back before the proof is done with it.
func (c *cutTree) cap() []merkle.Digest { return slices.Clone(c.crown.Top()) }

// prove runs the stages in transcript order. The § numbers refer to docs/internals/protocol.md, where §10 gives
// the transcript of batch-stark and §9 that of uni-stark. docs/internals/protocol.md has the changes in format 0.8.
func (c *coordinator[T]) prove() (*codec.ProofOf[T], error) {
	s, j := c.sys, c.job
	protocol := s.Protocol()
	p := &codec.ProofOf[T]{Instances: make([]codec.OpenedOf[T], len(j.LogHeights))}
	for _, h := range j.LogHeights {
		p.DegreeBits = append(p.DegreeBits, uint64(h+s.LogMasking()))
	}
	// Commit to the main traces: their LDEs (§7, commit) go into one Merkle tree (§5).
	c.begin(StageTrace)
	if err := c.commitAndCompile(); err != nil {
		return nil, err
	}
	memory.Shed() // releases the scratch buffers of the LDE
	p.Main = c.trees[system.Main].cap()
	s.Begin(c.t, j.LogHeights, p.Main, j.Publics)
	if err := c.commitKey(); err != nil {
		return nil, err
	}

	p.Terminals = make([]*T, len(j.LogHeights))
	if s.Circuit.HasLookups() {
		// Draw the bus challenges, and commit to the LogUp permutation traces (§10).
		c.begin(StageLookup)
		if formats.Of(protocol.Format).GrindsLookups {
			nonce, err := c.grind(lookupPoW, protocol.LookupPoWBits)
			if err != nil {
				return nil, err
			}
			p.LookupPoW = &nonce
		}
		c.seen.Lookups = s.Lookup(c.t)
		if err := c.commit(system.Permutation); err != nil {
			return nil, contradiction(err)
		}
		p.Permutation = c.trees[system.Permutation].cap()
		p.Terminals = c.own.Terminals()
		s.Permutation(c.t, p.Permutation, p.Terminals)
	}
	// Draw α, and evaluate the folded constraints divided by the vanishing polynomial (§8).
	c.begin(StageQuotient)
	c.seen.Alpha = s.Alpha(c.t)
	values, err := c.quotient()
	if err != nil {
		return nil, err
	}
	c.seen.Chunks = c.own.Split(values)
	clear(values)
	// Commit to the quotient chunks (§8), and draw the out-of-domain point ζ (§9, §10).
	c.begin(StageCommit) // a caller that limits memory can now reclaim the quotient values
	if err := c.commit(system.Quotient); err != nil {
		return nil, err
	}
	p.Quotient = c.trees[system.Quotient].cap()
	s.Quotient(c.t, p.Quotient)
	if s.Hides() {
		// Commit to the random polynomials that mask FRI's codewords.
		if err := c.commit(system.Random); err != nil {
			return nil, err
		}
		p.Random = c.trees[system.Random].cap()
		s.Random(c.t, p.Random)
	}
	if formats.Of(protocol.Format).GrindsOutOfDomain {
		if p.OODPoW, err = c.grind("ood-pow", protocol.OODPoWBits); err != nil {
			return nil, err
		}
	}
	c.seen.Zeta = s.OutOfDomain(c.t)
	// Evaluate every committed polynomial at ζ, and at the next row where needed (§9, §10).
	c.begin(StageOpen)
	opened, err := c.open()
	if err != nil {
		return nil, err
	}
	c.fillOpened(p, opened)
	// Check the verifier's equation at ζ (§9, §10), so that an invalid witness fails before FRI.
	if !c.force {
		if err := c.checkClaim(p); err != nil {
			return nil, err
		}
	}
	// Prove the opened values with FRI: reduce, fold, grind and query (§7).
	fri, err := c.lowDegree(opened)
	if err != nil {
		return nil, err
	}
	p.FRI = *fri
	return p, nil
}

// step has every shard do a step, if what it is about is cut at all. Afterwards the coordinator's
// participant is ready for the rest: not before, or the others would wait for its lookup columns.
func (c *coordinator[T]) step(cut bool, s shard.StepOf[T]) ([]shard.ResultOf[T], error) {
	s.Seen = c.seen
	return c.runStep(cut, &s)
}

// start lets an accelerator that has all shards begin a step, so that runStep need not wait for each of several.
func (c *coordinator[T]) start(cut bool, s *shard.StepOf[T]) {
	if s.Seen = c.seen; cut && c.sole {
		for i := range c.job.Shards() {
			c.own.Start(s, i)
		}
	}
}

// runStep is step for one that has its decisions.
func (c *coordinator[T]) runStep(cut bool, s *shard.StepOf[T]) (results []shard.ResultOf[T], err error) {
	if c.stop != nil {
		if err := c.stop(); err != nil {
			return nil, err
		}
	}
	if cut {
		if results, err = c.runner.RunStep(s); err != nil {
			return nil, err
		}
	}
	return results, c.own.SetChallenges(&c.seen.Challenges)
}

// cut reports whether any table is.
func (c *coordinator[T]) cut() bool { return c.job.LogMax() > c.job.CrownLog() }

// subtrees has the shards make their parts of a tree, and returns the level at which they end.
func (c *coordinator[T]) subtrees(k shard.Kind, id shard.TreeID) (ct *cutTree, base []merkle.Digest, err error) {
	ct = &cutTree{logMax: c.job.LogLeaves(id), cut: c.job.Cut(id)}
	results, err := c.step(ct.cut, shard.StepOf[T]{Kind: k, Tree: id})
	for _, res := range results {
		base = append(base, res.Digests...)
	}
	return ct, base, err
}

// commit commits to the matrices of one kind: subtrees by the shards, the rest here.
func (c *coordinator[T]) commit(k system.RoundKind) error {
	ct, base, err := c.subtrees(shard.Commit, shard.TreeID{Round: k})
	if err == nil {
		err = c.confirm(k)
	}
	if err == nil {
		c.addCrown(k, ct, base)
	}
	return err
}

// A confirmer is a runner whose other participants can confirm the masks of the crown. Confirm need not wait for them.
type confirmer[T field.Element] interface {
	Confirm(*shard.StepOf[T]) error
}

// confirm begins the Confirm steps that belong to a commitment of a hiding proof.
func (c *coordinator[T]) confirm(k system.RoundKind) error {
	others, ok := c.runner.(confirmer[T])
	if !ok || !c.job.Sys.Hides() {
		return nil
	}
	if c.job.HasUncut(k) {
		if err := others.Confirm(&shard.StepOf[T]{Kind: shard.Confirm, Seen: c.seen, Tree: shard.TreeID{Round: k}}); err != nil {
			return err
		}
	}
	if k != system.Main {
		return nil
	}
	return others.Confirm(&shard.StepOf[T]{Kind: shard.Confirm, Tree: shard.StreamsTree})
}

// commitKey finds the tree over the preprocessed columns. The shards hash a divided key, unless an earlier proof of
// this coordinator has done so.
func (c *coordinator[T]) commitKey() (err error) {
	j, id := c.job, shard.TreeID{Round: system.Preprocessed}
	if j.Prep == nil {
		return nil
	}
	ct := &cutTree{logMax: j.LogLeaves(id), cut: j.Cut(id), compact: j.Prep.Open != nil, crown: j.Prep.Tree}
	cache, width := j.Prep.Cache, 1<<j.CrownLog()
	if cache == nil {
		c.trees[id.Round] = ct
		return nil
	}
	base := cache.Digests(width, 0, width)
	if base == nil {
		if _, base, err = c.subtrees(shard.Commit, id); err != nil {
			return err
		}
	}
	c.addCrown(id.Round, ct, base)
	if !slices.Equal(ct.crown.Top(), j.Sys.PrepCap) {
		return divided.ErrCommitment
	}
	cache.PutDigests(width, 0, base)
	return nil
}

// addCrown completes the tree of a commitment, whose shards end in base.
func (c *coordinator[T]) addCrown(k system.RoundKind, ct *cutTree, base []merkle.Digest) {
	j := c.job
	r, id := j.Round(k), shard.TreeID{Round: k}
	small := make([]matrix.Matrix, len(r.Mats))
	for i := range r.Mats {
		if !j.Sharded(&r.Mats[i]) {
			small[i] = c.own.Whole(k, i)
		}
	}
	ct.crown = j.Crown(c.dev, id, base, small)
	c.trees[k] = ct
}

// quotient collects the quotient values of every table: those of the shards, unless an accelerator keeps
// them, and then the others.
func (c *coordinator[T]) quotient() ([]shard.ResultOf[T], error) {
	j := c.job
	results, err := c.step(c.cut(), shard.StepOf[T]{Kind: shard.Evaluate, Keep: c.sole})
	if err != nil {
		return nil, err
	}
	own := shard.ResultOf[T]{Values: map[int][]T{}}
	for i := range j.LogHeights {
		n, got := 1<<j.LogQuotient(i), 0
		for _, res := range results {
			got += len(res.Values[i])
		}
		if !j.EvaluatedByShards(i) {
			if own.Values[i], err = c.own.Quotient(i); err != nil {
				return nil, err
			}
			n = 0
		} else if c.sole && results[0].Kept {
			n = 0
		}
		if got != n {
			return nil, fmt.Errorf("%w: %d quotient values, want %d", ErrResult, got, n)
		}
	}
	return append(results, own), nil
}
