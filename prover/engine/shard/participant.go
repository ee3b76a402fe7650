package shard

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// To let several machines share a proof, the extended rows are cut into equal ranges, the shards, and the prover's work
// is cut into steps (see Kind). A coordinator runs the transcript. For each step, it asks the participants for the
// results of their shards, and combines them. This file is the participant's side, and Do is its main entry.
//
// For example, in a Commit step a participant extends the columns to a shard's rows, and hashes those into a Merkle
// subtree. It returns the subtree's top digests, the "crown nodes". From the crown nodes of all shards, the coordinator
// builds the top of the tree, the crown. The participant keeps the subtree for the Query step.

// participant implements ParticipantOf, which documents the exported methods. It computes rows, subtrees and codewords
// on demand, and caches them. A step's result never depends on the contents of these caches. One goroutine at a time
// uses a participant; only forms has a lock.
//
// Rows are extended in blocks of one or more shards, and each block lies in a buffer called a slot (see buffers). The
// mode says how many slots there are.
type participant[T field.Element] struct {
	job        *Job
	x          field.Arithmetic[T]
	dev        device.Device
	challenges system.Challenges[T]

	mode PartMode

	accel             AcceleratedOf[T]            // nil without an accelerator, or after its failure
	accelShards       []int                       // the shards for which the accelerator has done a Commit step
	accelKeptQuotient bool                        // the accelerator has kept some quotient values, so buffers.chunks lacks them
	accelCrownNodes   map[treeKey][]merkle.Digest // the top level of each of the accelerator's subtrees, in a hiding proof

	buffers
	forms traceForms // the traces in their present form, for TraceColumns

	// These lie in the Go heap, and are computed when they are first needed.
	terminals            []*T                    // the total of the lookup fractions, by table; nil until makeLookups
	keyCrownNodesByShard map[int][]merkle.Digest // the top level of each subtree over the preprocessed columns
	checksums            map[treeKey][32]byte    // zero unless the proof needs them
	usedCachedKeyNodes   bool                    // keyCrownNodes has returned digests from the key's cache
	reducedOpenings      map[codewordKey][]T
	codewords            map[codewordKey][]T // the FRI codewords, as they are committed to
	directlyReducedShard map[int]int         // by log height, the shard from which extendReduced extends
	claimsVerified       map[int]bool        // by log height, whether that extension has passed its check
	reduceShardCount     int                 // the number of shards requested in the latest Reduce step
	prunedByShard        map[int]prunedRows  // by shard, during a Query step

	// Statistics, for Ran and Made. cacheKeyBlocks also depends on runCounts.
	runCounts map[Kind]int // the number of shards run, by kind of step
	work      Work
}

// newParticipant may write to the traces, and hands them to the accelerator if there is one.
func newParticipant[T field.Element](j *Job, traces []matrix.Matrix, dev device.Device, part Part) *participant[T] {
	// Some cells of the traces may not be computed yet (Job.Deferred). Only a proof that is not hiding (zero-knowledge)
	// can leave them to the accelerator.
	acceleratorCompletesTraces := !j.Sys.Hides() && FillsPermutations(part.Accelerator, j.Sys.Ext.Base)
	if !acceleratorCompletesTraces {
		j.completeTraces(traces, dev)
	}
	var accel AcceleratedOf[T]
	if part.Accelerator != nil {
		accel = part.Accelerator.Take(j, traces).(AcceleratedOf[T])
	}
	p := &participant[T]{
		job:                  j,
		x:                    field.Over[T](j.Sys.Ext),
		dev:                  dev,
		accel:                accel,
		mode:                 part.Mode,
		buffers:              newBuffers(traces, part.Consume, part.slots()),
		accelCrownNodes:      map[treeKey][]merkle.Digest{},
		keyCrownNodesByShard: map[int][]merkle.Digest{},
		checksums:            map[treeKey][32]byte{},
		claimsVerified:       map[int]bool{},
		reducedOpenings:      map[codewordKey][]T{},
		codewords:            map[codewordKey][]T{},
		directlyReducedShard: map[int]int{},
		runCounts:            map[Kind]int{},
	}
	if part.Mode == SharedFrugal {
		p.reserveForQueries()
	}
	for _, trace := range traces {
		p.forms.byTable = append(p.forms.byTable, traceForm{values: trace, order: ntt.Natural})
	}
	return p
}

func (p *participant[T]) Adopt(j *Job) {
	p.job = j
	p.ownsTraces = true
}

func (p *participant[T]) Job() *Job { return p.job }

func (p *participant[T]) Ran() map[Kind]int { return p.runCounts }

func (p *participant[T]) Made() Work { return p.work }

// Expect extends the shards' rows ahead of the steps that will need them.
func (p *participant[T]) Expect(shards []int) {
	for _, r := range p.job.Rounds {
		if len(shards) == 0 || !p.canExtend(r.Kind) {
			continue
		}
		switch {
		case p.accel != nil:
			p.extendOnAccelerator(r.Kind)
		case r.Kind == system.Main || !p.sharesSlot(): // A shared slot would be overwritten before its use.
			p.extendShards(r.Kind, shards...)
		}
	}
}

func (p *participant[T]) ExtendTrace(table int, shards []int) {
	if p.job.Sharded(&p.job.Round(system.Main).Mats[table]) {
		p.extendMatrices(system.Main, []int{table}, shards)
	}
}

func (p *participant[T]) ExtendChunks(chunks []matrix.Matrix, arrived, shards []int) {
	if p.job.Sys.Hides() || p.accel != nil || p.chunks != nil || !p.assignSlots(shards) {
		return
	}
	mats := p.job.Round(system.Quotient).Mats
	p.chunks = chunks
	defer func() { p.chunks = nil }()
	p.extendMatrices(system.Quotient, slices.DeleteFunc(slices.Clone(arrived), func(i int) bool { return !p.job.Sharded(&mats[i]) }), shards)
}

func (p *participant[T]) DiscardChunkRows() {
	if p.chunks == nil {
		p.discard(system.Quotient)
	}
}

// canExtend reports whether a commitment has its inputs yet, so that it can be extended. The random polynomials could
// be extended at any time, but they wait for the quotient, so that the traces can be freed first.
func (p *participant[T]) canExtend(k system.RoundKind) bool {
	switch k {
	case system.Main, system.Preprocessed:
		return true
	case system.Permutation:
		return p.terminals != nil
	case system.Quotient, system.Random:
		return p.chunks != nil
	}
	return false
}

// SetChallenges stores the transcript's challenges. When they first include the lookup challenges, it computes the
// lookup columns.
func (p *participant[T]) SetChallenges(c *system.Challenges[T]) error {
	p.challenges = *c
	if c.Lookups == nil || p.terminals != nil {
		return nil
	}
	err := p.makeLookups()
	retryOnCPU := p.fallBackToCPU(err)
	if retryOnCPU {
		return p.SetChallenges(c)
	}
	if err != nil {
		p.dropLookups()
		return err
	}
	// The lookup columns have now been made from the traces, so traces that have been extended can be freed.
	if p.mode == Alone {
		p.extendAll(system.Main) // This does nothing unless the steps have come out of order.
		p.dropExtendedTraces()
	} else if p.ownsTraces && p.accel == nil {
		p.dropExtendedTraces()
		memory.Shed()
	}
	return nil
}

// Do runs a step for the shards, and returns their results in the same order. It first stores the challenges and the
// quotient's chunks that the step carries. On the CPU, doBatch then does the work that the shards have in common. Unless
// that completes the step, doEachShard does the rest.
func (p *participant[T]) Do(s *StepOf[T], shards ...int) ([]ResultOf[T], error) {
	if err := p.checkShards(s, shards); err != nil {
		return nil, err
	}
	p.Start(s, shards...) // The accelerator starts first, because SetChallenges may wait for it.
	if err := p.SetChallenges(&s.Seen.Challenges); err != nil {
		return nil, err
	}
	p.setChunks(s.Seen.Chunks)
	if s.Kind == Reduce {
		p.reduceShardCount = len(shards)
	}
	order := p.orderHeldBlockFirst(p.sharedSlotBlockFor(s), shards)
	if !p.runsOnAccelerator(s) && len(shards) > 0 {
		results := p.doBatch(s, shards, order[0])
		stepIsComplete := results != nil
		if stepIsComplete {
			p.runCounts[s.Kind] += len(shards)
			return results, nil
		}
	}
	return p.doEachShard(s, shards, order)
}

// setChunks keeps the quotient's chunks from the first step that has them, and restores those that are lost.
func (p *participant[T]) setChunks(chunks []matrix.Matrix) {
	if p.chunks == nil {
		p.chunks = slices.Clone(chunks)
	}
	// If the accelerator has failed, the chunks of the quotient that it kept are lost.
	if p.accelKeptQuotient && p.accel == nil && p.chunks != nil {
		p.restoreChunks()
	}
}

// doEachShard runs a step for one shard after another. order lists the indices into shards. If the accelerator fails,
// the whole step may start again on the CPU (see fallBackToCPU).
func (p *participant[T]) doEachShard(s *StepOf[T], shards, order []int) ([]ResultOf[T], error) {
	defer clear(p.prunedByShard)
	out := make([]ResultOf[T], len(shards))
	for doneCount, i := range order {
		if s.Kind == Commit && s.Tree.Round != system.Random {
			p.reportProgress(doneCount, doneCount+1, len(shards))
		}
		var err error
		out[i], err = p.doShard(s, shards[i])
		if p.runsOnAccelerator(s) {
			retryOnCPU := p.fallBackToCPU(err)
			if retryOnCPU {
				return p.Do(s, shards...)
			}
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// doBatch does the part of a step that is faster for all shards at once, beginning with shards[first]. It returns the
// results if that completes the step, and nil if doShard must still run for each shard.
func (p *participant[T]) doBatch(s *StepOf[T], shards []int, first int) []ResultOf[T] {
	switch {
	case s.Kind == Evaluate:
		return p.evaluate(shards)
	case s.Kind == Open:
		allFit := p.assignSlots(shards)
		if allFit {
			return p.open(s, shards...)
		}
	case s.Kind == Query:
		p.prunedByShard = p.computePrunedRows(s, shards)
	case s.Kind == Commit && !s.Tree.Folding: // One interpolation of the columns serves all blocks.
		p.extendShards(s.Tree.Round, slices.Concat(shards[first:], shards[:first])...)
		if s.Tree == keyTree { // For the preprocessed columns, doShard gets the digests.
			return nil
		}
		allFit := p.assignSlots(shards)
		if allFit {
			p.buildSubtrees(&s.Seen, s.Tree, shards)
		}
	case s.Kind == CommitFold && s.Tree.Folding:
		p.buildSubtrees(&s.Seen, s.Tree, shards)
	case s.Kind == Fold && len(s.Seen.Betas) > 0:
		p.fold(&s.Seen, len(s.Seen.Betas), shards)
	}
	return nil
}

// checkShards returns ErrStep if the step or a shard is invalid for the job.
func (p *participant[T]) checkShards(s *StepOf[T], shards []int) error {
	if err := checkStep(p.job, s); err != nil {
		return err
	}
	if slices.ContainsFunc(shards, func(i int) bool { return i < 0 || i >= p.job.Shards() }) {
		return fmt.Errorf("%w: shards %v of %d", ErrStep, shards, p.job.Shards())
	}
	return nil
}

// doShard runs a step for one shard. Reduce and Fold only fill the participant's caches, and have an empty result.
func (p *participant[T]) doShard(s *StepOf[T], shard int) (r ResultOf[T], err error) {
	j, seen := p.job, &s.Seen
	p.runCounts[s.Kind]++
	if p.runsOnAccelerator(s) {
		return p.doOnAccelerator(s, shard)
	}
	switch s.Kind {
	case Commit, CommitFold:
		r.Digests = p.crownNodes(s, shard)
	case Evaluate:
		r = p.evaluate([]int{shard})[0]
	case Open:
		r = p.open(s, shard)[0]
	case Reduce:
		for _, h := range j.CutHeights() {
			p.reduce(seen, h, shard)
		}
	case Fold:
		p.codeword(seen, len(seen.Betas), shard)
	case Gather:
		r = p.gather(seen, shard)
	case Query:
		err = p.checkAcceleratorSubtree(s, shard)
		if err == nil {
			r = p.query(s, shard)
		}
	case Grind:
		from, to := j.NoncesOf(s.Bits, s.Batch, shard)
		bits := cmp.Or(s.Bits, j.Sys.FRI.QueryPoWBits)
		r.Nonce, err = j.Sys.Challenger().Solve(s.Puzzle, j.Sys.Ext.Base, bits, from, to, p.dev.Workers())
	case Confirm:
		r.Checksum = p.maskChecksum(s.Tree)
	default:
		err = fmt.Errorf("shard: unknown step %d", s.Kind)
	}
	return r, err
}

func (p *participant[T]) Release() {
	p.takeTraceForms()
	p.releaseExcept(nil)
}

// releaseExcept frees all buffers, except those whose first element's address is in kept.
func (p *participant[T]) releaseExcept(kept map[*field.Elem]bool) {
	if p.accel != nil {
		p.accel.Release()
		p.accel = nil
	}
	p.cacheKeyBlocks()
	p.release(kept)
	p.reducedOpenings = nil
	p.codewords = nil
}
