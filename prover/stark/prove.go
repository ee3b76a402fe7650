package stark

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/challenger"
	"rpp-node/prover/codec"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// Stage names a stage of a proof, for progress and for stage tables.
type Stage string

// The stages, in order.
const (
	StagePrepare  Stage = "prepare"
	StageTrace    Stage = "trace"
	StageLookup   Stage = "lookup"
	StageQuotient Stage = "quotient"
	StageCommit   Stage = "quotient-commit"
	StageOpen     Stage = "open"
	StageReduce   Stage = "reduce"
	StageFold     Stage = "fold"
	StageGrind    Stage = "grind"
	StageQuery    Stage = "query"
	StageDone     Stage = "done"
)

// Options say how a proof is made; none changes its bytes.
type Options struct {
	Device       device.Device
	Plan         shard.Plan
	Participants int // in this process; at least one
	// Accelerator, if set, does the steps of the first participant. Prove does not verify what comes of it.
	Accelerator shard.Accelerator
	// Runner, if set, is asked who runs the job's steps instead. own is the conductor's participant:
	// it may be given shards like any other, and is left alone between steps.
	Runner func(job *shard.Job, own *shard.Participant) shard.Runner
	// Own, with Runner, is the conductor's participant: one of the same key, traces and plan that
	// may have made shards already. It stays the caller's.
	Own *shard.Participant
	// Frugal has a single participant hold one coset of the traces' extension at a time, and make
	// the others again in every stage (Key.FrugalFootprint). It chooses the number of shards.
	Frugal bool
	// Consume gives the traces away: they are extended where they lie, if their buffers
	// have room (matrix.GetWithin), and put back. The witness must not be used again, even
	// after an error.
	Consume bool
	// Force goes on with a witness that breaks the circuit, to a proof that the verifier
	// rejects.
	Force bool
	// Begin, if set, is told when a stage begins.
	Begin func(Stage)
	// Stop, if set, is asked before every step. An error from it ends the proof with that error.
	Stop func() error
	// Transcript, if set, wraps the transcript, for tapes.
	Transcript func(challenger.Transcript) challenger.Transcript
	// Ran, if set, receives how many tasks of each kind ran on shards.
	Ran func(map[shard.Kind]int)
}

// Prove makes the proof of a witness. One that breaks the circuit is an ErrContradiction,
// before the low-degree test begins.
func Prove(k *Key, w *Witness, o Options) (*codec.Proof, error) {
	s := k.Sys
	var kept []matrix.Matrix // to be put back here
	if o.Consume {
		kept = w.Traces
	}
	defer func() {
		for _, t := range kept {
			t.Put()
		}
	}()
	if err := o.Plan.Validate(); err != nil {
		return nil, err
	}
	if s.Hides() && w.Masks == nil {
		return nil, ErrNoMasks
	}
	if err := s.Circuit.CheckShape(w.Traces, w.Publics); err != nil {
		return nil, err
	}
	heights := make([]int, len(w.Traces))
	for i, t := range w.Traces {
		heights[i] = ntt.Log(t.Height())
	}
	if err := s.CheckProvable(heights); err != nil {
		return nil, err
	}
	if err := s.CheckPeriodic(w.Periodic, heights); err != nil {
		return nil, err
	}
	transcript, err := s.Challenger().Start(s.Ext, &w.Start)
	if err != nil {
		return nil, err
	}
	if o.Begin == nil {
		o.Begin = func(Stage) {}
	}
	alone := o.Participants <= 1 && o.Runner == nil && o.Accelerator == nil // others need the traces to the end
	if o.Frugal && alone {
		o.Plan.LogShards = s.FRI.LogBlowup
	}
	job := shard.NewJob(s, k.Prep, k.Programs, heights, w.Publics, o.Plan)
	job.Periodic, job.Masks = w.Periodic, w.Masks
	o.Begin(StagePrepare)
	parts := make([]*shard.Participant, max(1, o.Participants))
	part := shard.Part{Alone: alone, Consume: alone && o.Consume, Frugal: o.Frugal, Accelerator: o.Accelerator}
	for i := range parts {
		parts[i] = shard.NewParticipant(job, w.Traces, o.Device, part)
		part.Accelerator = nil
	}
	local := shard.LocalOf(parts...)
	defer local.Release()
	if alone {
		clear(kept) // they are the participant's: whoever holds the list would keep them in the heap
	}
	c := &conductor{
		job: job, dev: o.Device, runner: local, own: parts[0], t: transcript, begin: o.Begin, force: o.Force, stop: o.Stop,
		trees: map[system.RoundKind]*cutTree{}, shared: o.Runner != nil || o.Accelerator != nil,
	}
	if o.Transcript != nil {
		c.t = o.Transcript(c.t)
	}
	if o.Runner != nil {
		c.own = cmp.Or(o.Own, c.own)
		c.runner = o.Runner(job, c.own)
	}
	defer c.release()
	p, err := c.prove()
	if err != nil {
		return nil, err
	}
	if o.Ran != nil {
		o.Ran(local.Ran())
	}
	o.Begin(StageDone)
	return p, nil
}

// conductor is the coordinator of one proof. It keeps the transcript, and computes the crown: the
// tables and Merkle tree levels that are too small to divide into shards.
type conductor struct {
	job    *shard.Job
	dev    device.Device
	runner shard.Runner
	shared bool // with other devices
	own    *shard.Participant
	t      challenger.Transcript
	begin  func(Stage)
	force  bool
	stop   func() error

	seen  shard.Seen
	trees map[system.RoundKind]*cutTree
}

// release gives back what the conductor holds.
func (c *conductor) release() {
	for k, t := range c.trees {
		if k != system.Preprocessed { // the key's
			t.crown.Release()
		}
	}
}

// cutTree is a tree whose lower levels may lie with the shards.
type cutTree struct {
	logMax int
	cut    bool       // into shards, below the crown
	crown  *tree.Tree // levels from the crown's width, or all of them
}

// cap is a copy: the tree's buffer is given back before the proof is done with it.
func (c *cutTree) cap() []merkle.Digest { return slices.Clone(c.crown.Top()) }

// prove runs the stages in transcript order. The § numbers refer to docs/protocol.md, where §10 gives
// the transcript of batch-stark and §9 that of uni-stark. docs/protocol-0.8.md has the changes in format 0.8.
func (c *conductor) prove() (*codec.Proof, error) {
	s, j := c.job.Sys, c.job
	protocol := s.Protocol()
	p := &codec.Proof{Instances: make([]codec.Opened, len(j.LogHeights))}
	for _, h := range j.LogHeights {
		p.DegreeBits = append(p.DegreeBits, uint64(h+s.LogMasking()))
	}
	// Commit to the main traces: their LDEs (§7, commit) go into one Merkle tree (§5).
	c.begin(StageTrace)
	if err := c.commit(system.Main); err != nil {
		return nil, err
	}
	memory.Shed() // releases the scratch buffers of the LDE
	p.Main = c.trees[system.Main].cap()
	s.Begin(c.t, j.LogHeights, p.Main, j.Publics)
	if j.Prep != nil {
		c.trees[system.Preprocessed] = &cutTree{logMax: ntt.Log(j.Prep.Tree.Width()), crown: j.Prep.Tree}
	}
	p.Terminals = make([]*field.E, len(j.LogHeights))
	if s.Circuit.HasLookups() {
		// Draw the bus challenges, and commit to the LogUp permutation traces (§10).
		c.begin(StageLookup)
		if protocol.Format == system.Format08 {
			p.LookupPoW = new(c.t.Grind("lookup-pow", protocol.LookupPoWBits, c.dev.Workers()))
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
	if protocol.Format == system.Format08 {
		p.OODPoW = c.t.Grind("ood-pow", protocol.OODPoWBits, c.dev.Workers())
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

// step has every shard do a step, if what it is about is cut at all. Afterwards the conductor's
// participant is ready for the rest: not before, or the others would wait for its lookup columns.
func (c *conductor) step(cut bool, s shard.Step) (results []shard.Result, err error) {
	if c.stop != nil {
		if err := c.stop(); err != nil {
			return nil, err
		}
	}
	s.Seen = c.seen
	if cut {
		if results, err = c.runner.RunStep(&s); err != nil {
			return nil, err
		}
	}
	return results, c.own.SetChallenges(&c.seen.Challenges)
}

// cut reports whether any table is.
func (c *conductor) cut() bool { return c.job.LogMax() > c.job.CrownLog() }

// subtrees has the shards make their parts of a tree, and returns the level at which they end.
func (c *conductor) subtrees(k shard.Kind, id shard.TreeID) (ct *cutTree, base []merkle.Digest, err error) {
	ct = &cutTree{logMax: c.job.LogLeaves(id), cut: c.job.Cut(id)}
	results, err := c.step(ct.cut, shard.Step{Kind: k, Tree: id})
	for _, res := range results {
		base = append(base, res.Digests...)
	}
	return ct, base, err
}

// commit commits to the matrices of one kind: subtrees by the shards, the rest here.
func (c *conductor) commit(k system.RoundKind) error {
	j := c.job
	r, id := j.Round(k), shard.TreeID{Round: k}
	ct, base, err := c.subtrees(shard.Commit, id)
	if err != nil {
		return err
	}
	small := make([]matrix.Matrix, len(r.Mats))
	for i := range r.Mats {
		if !j.Sharded(&r.Mats[i]) {
			small[i] = c.own.Whole(k, i)
		}
	}
	ct.crown = c.dev.Tree(j.Suite, base, c.own.Leaves(id, small), 1<<merkle.LogCap(j.Sys.FRI.CapHeight, ct.logMax))
	c.trees[k] = ct
	return nil
}

// quotient collects the quotient values of every table: those of the shards, then the others.
func (c *conductor) quotient() ([]shard.Result, error) {
	j := c.job
	results, err := c.step(c.cut(), shard.Step{Kind: shard.Evaluate})
	if err != nil {
		return nil, err
	}
	own := shard.Result{Values: map[int][]field.E{}}
	for i := range j.LogHeights {
		n, got := 1<<j.LogQuotient(i), 0
		for _, res := range results {
			got += len(res.Values[i])
		}
		if !j.EvaluatedByShards(i) {
			own.Values[i], n = c.own.Quotient(i, 0, n), 0
		}
		if got != n {
			return nil, fmt.Errorf("%w: %d quotient values, want %d", ErrResult, got, n)
		}
	}
	return append(results, own), nil
}

// open evaluates every polynomial at its points. Shards give partial sums.
func (c *conductor) open() ([][][][]field.E, error) {
	j, x := c.job, c.job.Sys.Ext
	out := make([][][][]field.E, len(j.Rounds))
	place := map[system.RoundKind]int{}
	opener := shard.NewOpener(j, c.dev.For, c.seen.Zeta)
	for r := range j.Rounds {
		kind := j.Rounds[r].Kind
		place[kind] = r
		out[r] = make([][][]field.E, len(j.Rounds[r].Mats))
		for m := range j.Rounds[r].Mats {
			if mat := &j.Rounds[r].Mats[m]; !j.Sharded(mat) {
				out[r][m] = opener.Sums(mat, c.own.Whole(kind, m), 0)
			}
		}
	}
	results, err := c.step(c.cut(), shard.Step{Kind: shard.Open, Spread: c.shared})
	if err != nil {
		return nil, err
	}
	for _, res := range results {
		for _, s := range res.Sums {
			dst := &out[place[s.Round]][s.Mat]
			if *dst == nil {
				*dst = s.Points
				continue
			}
			for k := range s.Points {
				for i, v := range s.Points[k] {
					(*dst)[k][i] = x.Add((*dst)[k][i], v)
				}
			}
		}
	}
	return out, nil
}

// splitCodewords separates the opened values of the random columns from those of the other columns.
func (c *conductor) splitCodewords(opened [][][][]field.E) (values, codewords [][][][]field.E) {
	for r, matrices := range opened {
		random := c.job.Sys.RandomColumns(c.job.Rounds[r].Kind)
		front, back := make([][][]field.E, len(matrices)), make([][][]field.E, len(matrices))
		for m, points := range matrices {
			for _, v := range points {
				n := len(v) - random
				front[m], back[m] = append(front[m], v[:n:n]), append(back[m], v[n:])
			}
		}
		values, codewords = append(values, front), append(codewords, back)
	}
	return values, codewords
}

// fillOpened puts the opened values, given by commitment, matrix and point, into the proof.
func (c *conductor) fillOpened(p *codec.Proof, opened [][][][]field.E) {
	if c.job.Sys.Hides() {
		opened, p.Codewords = c.splitCodewords(opened)
	}
	for r := range c.job.Rounds {
		for m, mat := range c.job.Rounds[r].Mats {
			o, points := &p.Instances[mat.Table], opened[r][m]
			var next []field.E
			if mat.Next {
				next = points[1]
			}
			switch c.job.Rounds[r].Kind {
			case system.Main:
				o.MainLocal, o.MainNext = points[0], next
			case system.Quotient:
				o.Quotient = append(o.Quotient, points[0])
			case system.Preprocessed:
				o.PrepLocal, o.PrepNext = points[0], next
			case system.Permutation:
				o.PermLocal, o.PermNext = points[0], next
			case system.Random:
				o.Random = points[0]
			}
		}
	}
}
