package steps

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// run is what a device has of one job. Like a participant, it makes whatever a step needs and does not find.
// Matrices are extended whole, which costs little beside hashing; all else is made for ranges of shards.
// Its methods only queue work for the GPU, and what they download is complete after the next wait.
type run[T field.Element] struct {
	*transformer
	job    *shard.Job
	x      field.Arithmetic[T]
	traces []matrix.Matrix
	seen   shard.SeenOf[T]
	host   device.Device // nil until the first Start

	air  airKernels
	fri  friKernels
	mask maskKernels

	commitments map[system.RoundKind]*commitment
	allocated   map[system.RoundKind]*commitment // not yet made
	unextended  map[int]view                     // traces by table, until their lookup columns are made
	terminals   map[int]*T
	unsound     map[int]bool // tables with a denominator that vanishes
	totalled    bool         // terminals and unsound have arrived
	quotients   map[int]view // values that are kept, by table, until they are committed to
	ranges      map[treeShard]shardRange
	trees       map[treeKey]*subtree
	reduced     map[wordKey]driver.Buffer
	words       map[wordKey]driver.Buffer
	searched    search

	weights lineWeights
	shipped map[maskKey]checksum // of the masks and salts

	maskSum view // the negated sum of masks, for the table whose chunks are being masked or checked

	started  map[taskKey[T]]*shard.ResultOf[T] // complete after the next wait
	giveTurn func()                            // nil unless the job has the turn (turn.go)
}

// taskKey is a step for one shard.
type taskKey[T field.Element] struct {
	step  *shard.StepOf[T]
	shard int
}

// Take implements shard.Accelerator. It may decline a user's circuit, which then goes to the CPU.
// It runs the known-answer test for the job's scheme, unless the device has passed it. A failure is the job's failure.
func (d *Device) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	if reason := d.declines(j); reason != nil {
		d.Counts.Declined = reason.Error()
		return shard.Refusal{Err: reason}.Take(j, traces)
	}
	if err := d.Prepare(SchemeOf(j.Sys)); err != nil {
		d.Err = err
	}
	if j.Sys.Ext.Wide() {
		return begin[field.EWide](d, j, traces)
	}
	return begin[field.E](d, j, traces)
}

// begin is Take without any conditions.
func begin[T field.Element](d *Device, j *shard.Job, traces []matrix.Matrix) *run[T] {
	x := j.Sys.Ext
	r := &run[T]{
		transformer: d.transformerOver(x.Base), job: j, x: field.Over[T](x), traces: traces,

		air:  airKernels{d.module(airModule.overExt(x))},
		fri:  friKernels{d.module(friModule.overExt(x))},
		mask: maskKernels{d.module(maskModule.over(x.Base))},

		commitments: map[system.RoundKind]*commitment{}, allocated: map[system.RoundKind]*commitment{},
		unextended: map[int]view{}, terminals: map[int]*T{}, unsound: map[int]bool{}, quotients: map[int]view{},
		ranges: map[treeShard]shardRange{}, trees: map[treeKey]*subtree{},
		reduced: map[wordKey]driver.Buffer{}, words: map[wordKey]driver.Buffer{},
		started: map[taskKey[T]]*shard.ResultOf[T]{},
	}
	if j.Sys.Hides() {
		r.weights, r.shipped = newLineWeights(&d.samples), map[maskKey]checksum{}
	}
	d.Plan(gpusize.Footprint(j), gpusize.AllowanceBytes)
	r.claimResidents()
	return r
}

// Release implements shard.Accelerated. After a hiding proof, it wipes the device.
func (r *run[T]) Release() {
	r.endTurn()
	r.sequels, r.checks = nil, nil
	if r.Reclaim(); r.job.Sys.Hides() {
		r.Wipe()
	}
	if r.Err != nil && !errors.Is(r.Err, shard.ErrWrong) {
		r.NoteFallback(r.Err)
	}
	r.Err = nil
}

// Start implements shard.AcceleratedOf. A Commit step for no shard only extends the matrices. For a hiding proof, the host
// may go on to derive the next commitment's masks, while the GPU does the step.
func (r *run[T]) Start(s *shard.StepOf[T], shards []int, host device.Device) {
	if host != nil {
		r.host, r.Workers = host, host.For
	}
	first := s.Kind == shard.Commit && s.Tree.Round == system.Main
	if first {
		r.beginTurn(len(shards))
	}
	if s.Kind == shard.Commit && len(shards) == 0 && r.Err == nil {
		r.seen = s.Seen
		r.commitment(s.Tree.Round)
	}
	next, ahead := r.roundAhead(s, shards)
	if ahead {
		r.allocate(next) // A fence after the step's kernels would hold up the uploads.
	}
	r.queue(s, shards...)
	if s.Kind != shard.Query { // the queries of all trees are started together, and make one batch
		r.Flush()
	}
	if !first {
		r.endTurn()
	}
	if ahead {
		r.deriveAhead(next)
	}
}

// Do implements shard.AcceleratedOf. It waits for the GPU at most once, for all steps that have been started.
func (r *run[T]) Do(s *shard.StepOf[T], at int) (_ shard.ResultOf[T], err error) {
	r.queue(s, at)
	out := r.started[taskKey[T]{s, at}]
	delete(r.started, taskKey[T]{s, at})
	if r.wait(); r.Err == nil && s.Kind == shard.Grind {
		out.Nonce, err = r.grind(s, at)
	}
	// The only shard stays on the GPU to the last step, so its checks can run beside the next step. In a split, the GPU
	// may get no further step.
	if r.Err != nil || s.Kind == shard.Query || r.job.Shards() > 1 {
		r.runChecks()
	}
	if err = cmp.Or(r.Err, err); err != nil {
		return shard.ResultOf[T]{}, err
	}
	r.Counts.Tasks++
	return *out, nil
}

// results are those of a step, by shard.
type results[T field.Element] map[int]*shard.ResultOf[T]

// queue gives the GPU the work of a step for the shards that have not been started. Their results are complete after the next wait.
func (r *run[T]) queue(s *shard.StepOf[T], asked ...int) {
	out := results[T]{}
	for _, at := range asked {
		if r.started[taskKey[T]{s, at}] == nil && r.Err == nil {
			out[at] = new(shard.ResultOf[T])
			r.started[taskKey[T]{s, at}] = out[at]
		}
	}
	if len(out) == 0 {
		return
	}
	r.seen = s.Seen
	r.catchUp(s)
	for _, shards := range r.rangesFor(s, slices.Sorted(maps.Keys(out))) {
		switch s.Kind {
		case shard.Commit, shard.CommitFold:
			r.commit(out, s.Tree, shards)
		case shard.Evaluate:
			r.evaluate(out, shards, s.Keep && !r.job.Plan.Even) // the chunks of an even plan are combined on the host
		case shard.Open:
			r.open(out, s, shards)
		case shard.Reduce:
			for _, h := range r.job.CutHeights() {
				r.reduce(h, shards)
			}
		case shard.Fold:
			r.codeword(len(s.Seen.Betas), shards)
		case shard.Gather:
			r.gather(out, shards)
		case shard.Query:
			r.query(out, s, shards)
		}
	}
}

// rangesFor returns the ranges in which a step is done for shards in ascending order. The ranges of trees and codewords
// may contain further shards.
func (r *run[T]) rangesFor(s *shard.StepOf[T], shards []int) []shardRange {
	switch s.Kind {
	case shard.Commit, shard.CommitFold, shard.Query:
		if s.Tree == (shard.TreeID{Round: system.Main}) && len(shards) == 1 {
			r.cover(s.Tree, r.neighbourhood(s.Tree, shards[0])) // A coordinator asks for the first step one shard at a time.
		}
		return r.cover(s.Tree, shards)
	case shard.Reduce, shard.Fold, shard.Gather:
		return r.cover(codewords, shards)
	}
	return rangesOf(shards)
}

// catchUp prepares a step that follows the commitments. A device that has joined late makes the commitments that the step
// reads before any codeword, as Footprint assumes. A device that was not asked to open them checks them now.
func (r *run[T]) catchUp(s *shard.StepOf[T]) {
	switch s.Kind {
	case shard.Commit, shard.Evaluate, shard.Grind:
		return
	case shard.Query:
		if !s.Tree.Folding {
			r.commitment(s.Tree.Round)
			r.checkInputs()
			return
		}
	}
	for _, round := range r.job.Rounds {
		r.commitment(round.Kind)
	}
	r.checkInputs()
}
