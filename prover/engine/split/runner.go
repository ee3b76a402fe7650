package split

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
)

// In a split proof, several devices share the work. They are the members of a group: one coordinator and its helpers.
// The STARK prover knows the mathematics, and the Coordinator knows which member computes which shard (a range of the
// committed rows). This file connects the two:
//
//  1. Prove starts the prover (stark.CoordinateOf), which runs the transcript on the coordinator.
//  2. The prover calls runner.RunStep for each piece of work that is divided into shards, such as a commitment.
//  3. newStep wraps that work in a step. This hides the field's element type, because the Coordinator is not generic.
//  4. Coordinator.runStep gets a result for each shard from some member, and RunStep returns them to the prover.
//
// A hiding (zero-knowledge) proof adds random masks to its polynomials, and salts to its Merkle leaves. A crown is the
// top of a Merkle tree, stored as the digests at which the shards' subtrees meet it (crowns.go).

// Prove runs the prover on the group, and returns the encoded proof. A hiding proof is returned only if no member
// disputes its masks or Merkle subtrees. Call AssignShards first.
func (c *Coordinator) Prove(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	return c.state.Participant.coordinate(c, k, w, o)
}

func (p *participant[T]) coordinate(c *Coordinator, k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	o.Accelerator, o.Consume = nil, false // The participant state already has the GPU and the traces.
	c.checkStop = o.Stop
	loadedWitness := *w
	loadedWitness.Masks = c.state.Job.Masks // The coordinator must use the salts that the helpers confirm.
	newRunner := func(*shard.Job, shard.ParticipantOf[T]) shard.RunnerOf[T] { return runner[T]{c, p} }
	proof, err := stark.CoordinateOf(k, &loadedWitness, o, p.ParticipantOf, newRunner)
	if err == nil {
		err = c.finishMaskChecks()
	}
	if err == nil && k.Sys.Hides() {
		err = c.confirmTrees()
	}
	if err == nil { // A helper may have disputed the masks since finishMaskChecks returned.
		err = c.maskError()
	}
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(k.Sys.Codec(), nil, proof), nil
}

// runner implements shard.RunnerOf with a Coordinator.
type runner[T field.Element] struct {
	*Coordinator
	local *participant[T]
}

// Confirm starts a check of the coordinator's masks by the helpers (masks.go). If a helper disagrees, a later RunStep
// or the end of the proof returns the error.
func (r runner[T]) Confirm(s *shard.StepOf[T]) error { return r.startMaskCheck(r.newStep(s)) }

// newStep prepares a step for the members.
func (r runner[T]) newStep(s *shard.StepOf[T]) *step {
	j := r.state.Job
	st := &step{
		kind:               s.Kind,
		label:              stepLabel(s.Kind, s.Tree),
		isFirst:            s.Kind == shard.Commit && s.Tree.Round == system.Main,
		buildsSubtrees:     (s.Kind == shard.Commit && s.Tree.Round != system.Preprocessed) || s.Kind == shard.CommitFold,
		extendsMatrices:    s.Kind == shard.Commit,
		isQuery:            s.Kind == shard.Query,
		tree:               s.Tree,
		isGrinding:         s.Kind == shard.Grind,
		isHeavy:            s.Kind == shard.Evaluate,
		extendsExtraCosets: s.Kind == shard.Evaluate && quotientExceedsBlowup(j),
		pinsShards:         s.Kind == shard.Reduce,
		hasChunks:          s.Seen.Chunks != nil,
		extendable:         extendableRounds{s.Seen.Lookups != nil, s.Seen.Chunks != nil},
	}
	var chunksDigest Digest
	if st.hasChunks {
		// The quotient's chunks are the same in all later steps, so they are encoded and hashed once.
		if r.chunkFrames == nil {
			r.chunkFrames, r.chunksDigest = encodeChunks(r.local.dev.For, s.Seen.Chunks)
		}
		chunksDigest = r.chunksDigest
	}
	st.digest = stepDigest(j, s, chunksDigest)
	st.executor = &stepExecutor[T]{request[T]{job: j, chunksDigest: chunksDigest, step: *s}, r.local}
	return st
}

// RunStep has the group compute a step, and returns the results by shard. After a commitment, it may send the crown to
// the helpers, so that a helper that replaces a lost coordinator need not repeat the step.
func (r runner[T]) RunStep(s *shard.StepOf[T]) ([]shard.ResultOf[T], error) {
	if err := r.maskError(); err != nil {
		return nil, err
	}
	st := r.newStep(s)
	untypedResults, err := r.runStep(st)
	if err != nil {
		return nil, err
	}
	results := make([]shard.ResultOf[T], len(untypedResults))
	for i := range results {
		results[i] = untypedResults[i].(shard.ResultOf[T])
	}
	// If the proving key's tree was cached, no step has produced its crown, so that is sent with the first step's crown.
	if st.isFirst {
		r.recordCachedKeyCrown()
	}
	if r.shouldShareCrown(st) {
		r.recordCrown(st, results)
		r.shareCrowns()
	}
	return results, nil
}

// quotientExceedsBlowup reports whether the shards evaluate a quotient on more rows than its table has committed. A
// member must then extend further cosets for each block (the shards that are extended together) in a request. A batch
// should therefore consist of whole blocks.
func quotientExceedsBlowup(j *shard.Job) bool {
	for table := range j.Sys.Circuit.Tables {
		if j.EvaluatedByShards(table) && j.Sys.LogExtension(table) > j.Sys.LogCosets() {
			return true
		}
	}
	return false
}

// extendableRounds says which of the later commitments have their inputs at a step, so that a member can extend their
// rows. The lookup columns need their challenges, and the quotient needs its chunks. join.go compares two such values
// to find out whether a new helper has extended all the rows that it needs by now.
type extendableRounds struct{ lookups, quotient bool }

// step describes a shard.StepOf independently of its element type, and records its results.
//
// Most flags guide the code that distributes the shards (barrier.go). A shard can move to an idle member in the first step
// (steal.go), or to a new helper (join.go), so long work is usually requested in portions, which leaves shards to move:
//
//	isFirst          one shard in each request
//	isHeavy          a batch, if helpers can join, and the pending shards would take longer than batchStepAfter
//	extendsMatrices  likewise, with batchCommitAfter
type step struct {
	kind               shard.Kind
	label              string // its name in the journal
	digest             Digest // see stepDigest
	isFirst            bool   // it commits to the traces
	buildsSubtrees     bool   // its members build and keep Merkle subtrees; false for the preprocessed columns
	extendsMatrices    bool   // it extends and hashes the matrices of a commitment
	isQuery            bool   // it opens a Merkle tree
	tree               shard.TreeID
	isGrinding         bool // it is a proof of work, which needs no rows
	isHeavy            bool // it evaluates the constraints
	extendsExtraCosets bool // see quotientExceedsBlowup
	pinsShards         bool // from this step on, moving a shard to a new helper would cost more than it saves
	hasChunks          bool // its inputs include the chunks of the quotient
	extendable         extendableRounds
	executor           interface {
		// request encodes the step for a helper. expected has the shards whose rows it should extend ahead of their
		// requests, and unsent has the crowns that it lacks.
		request(shards, expected []int, chunks chunkDelivery, unsent crowns) frame
		// receive reads a helper's result for one shard.
		receive(l *Link, shard int) (shardResult, error)
		// compute does the step on the coordinator's own participant.
		compute(shards, expected []int) ([]shardResult, error)
		// restore returns the results in a crown, or nil if the crown is malformed.
		restore(k *crown) []shardResult
	}

	// These fields have, by shard, the source, the digest and the checksum of the result that was used.
	computedBy               []*member
	resultDigests, checksums []Digest
}

// stepExecutor implements step.executor for the element type T. template is the request without the fields that differ
// from call to call.
type stepExecutor[T field.Element] struct {
	template request[T]
	local    *participant[T]
}

func (t *stepExecutor[T]) request(shards, expectedShards []int, delivery chunkDelivery, unsent crowns) frame {
	r := t.template
	r.crowns = unsent
	r.shards = shards
	r.expectedShards = expectedShards
	r.delivery = delivery
	return encodeFrame(r.visit)
}

func (t *stepExecutor[T]) receive(l *Link, shard int) (shardResult, error) {
	j, s := t.template.job, &t.template.step
	result := blankResult(j, s, shard)
	m := newResultMessage(j, s, &result, new(Digest))
	digest, err := l.receiveFrame(encodedBytes(m.visit), m.visit)
	return m.shardResult(digest), err
}

func (t *stepExecutor[T]) compute(shards, expected []int) ([]shardResult, error) {
	r := t.template
	r.shards = shards
	r.expectedShards = expected
	shardResults, _, err := t.local.runRequest(&r)
	return shardResults, err
}
