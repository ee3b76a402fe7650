package gpu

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
type run struct {
	*Device
	job    *shard.Job
	x      *field.Ext
	traces []matrix.Matrix
	seen   shard.Seen

	twiddles, inverses driver.Buffer
	claimed            map[residentKey]*resident // the residents that the job has found or made

	commitments map[system.RoundKind]*commitment
	allocated   map[system.RoundKind]*commitment // not yet made
	unextended  map[int]view                     // traces by table, until their lookup columns are made
	terminals   map[int]*field.E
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

	started  map[taskKey]*shard.Result // complete after the next wait
	giveTurn func()                    // nil unless the job has the turn (see Share)
}

// taskKey is a step for one shard.
type taskKey struct {
	step  *shard.Step
	shard int
}

// Take implements shard.Accelerator. It may decline a user's circuit, which then goes to the CPU.
// It runs the known-answer test for the job's scheme, unless the device has passed it. A failure is the job's failure.
func (d *Device) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	if reason := d.declines(j); reason != nil {
		d.usage.Declined = reason.Error()
		return declined{reason}
	}
	if err := d.Prepare(SchemeOf(j.Sys)); err != nil {
		d.err = err
	}
	return d.begin(j, traces)
}

// begin is Take without any conditions.
func (d *Device) begin(j *shard.Job, traces []matrix.Matrix) *run {
	r := &run{
		Device: d, job: j, x: j.Sys.Ext, traces: traces,
		commitments: map[system.RoundKind]*commitment{}, unextended: map[int]view{}, terminals: map[int]*field.E{}, unsound: map[int]bool{},
		ranges: map[treeShard]shardRange{}, trees: map[treeKey]*subtree{}, reduced: map[wordKey]driver.Buffer{}, words: map[wordKey]driver.Buffer{},
		quotients: map[int]view{}, started: map[taskKey]*shard.Result{}, claimed: map[residentKey]*resident{},
		allocated: map[system.RoundKind]*commitment{},
	}
	if j.Sys.Hides() {
		r.weights, r.shipped = newLineWeights(&d.samples), map[maskKey]checksum{}
	}
	d.plan(gpusize.Footprint(j))
	r.claimResidents()
	return r
}

// Release implements shard.Accelerated. After a hiding proof, it wipes the device.
func (r *run) Release() {
	r.endTurn()
	r.arrivals, r.sequels, r.checks, r.host = nil, nil, nil, nil
	r.leaveResidents()
	if r.reclaim(); r.job.Sys.Hides() {
		r.Wipe()
	}
	if r.err != nil && !errors.Is(r.err, shard.ErrWrong) {
		r.usage.Fallbacks++
		r.usage.Failure = r.err.Error()
		if err := r.err; r.driver.Wait() != nil { // A passing error, such as a lack of memory, does not fail a wait.
			r.lost.Store(&err)
		}
	}
	r.err = nil
}

// Start implements shard.Starter. A Commit step for no shard only extends the matrices. For a hiding proof, the host
// may go on to derive the next commitment's masks, while the GPU does the step.
func (r *run) Start(s *shard.Step, shards []int, host device.Device) {
	r.host = host
	first := s.Kind == shard.Commit && s.Tree.Round == system.Main
	if first {
		r.beginTurn(len(shards))
	}
	if s.Kind == shard.Commit && len(shards) == 0 && r.err == nil {
		r.seen = s.Seen
		r.commitment(s.Tree.Round)
	}
	next, ahead := r.roundAhead(s, shards)
	if ahead {
		r.allocate(next) // A fence after the step's kernels would hold up the uploads.
	}
	r.queue(s, shards...)
	if s.Kind != shard.Query { // the queries of all trees are started together, and make one batch
		r.flush()
	}
	if !first {
		r.endTurn()
	}
	if ahead {
		r.deriveAhead(next)
	}
}

// Do implements shard.Accelerated. It waits for the GPU at most once, for all steps that have been started.
func (r *run) Do(s *shard.Step, at int) (_ shard.Result, err error) {
	r.queue(s, at)
	out := r.started[taskKey{s, at}]
	delete(r.started, taskKey{s, at})
	if r.wait(); r.err == nil && s.Kind == shard.Grind {
		out.Nonce, err = r.grind(s, at)
	}
	// The only shard stays on the GPU to the last step, so its checks can run beside the next step. In a split, the GPU
	// may get no further step.
	if r.err != nil || s.Kind == shard.Query || r.job.Shards() > 1 {
		r.runChecks()
	}
	if err = cmp.Or(r.err, err); err != nil {
		return shard.Result{}, err
	}
	r.usage.Tasks++
	return *out, nil
}

// results are those of a step, by shard.
type results map[int]*shard.Result

// queue gives the GPU the work of a step for the shards that have not been started. Their results are complete after the next wait.
func (r *run) queue(s *shard.Step, asked ...int) {
	out := results{}
	for _, at := range asked {
		if r.started[taskKey{s, at}] == nil && r.err == nil {
			out[at] = new(shard.Result)
			r.started[taskKey{s, at}] = out[at]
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
func (r *run) rangesFor(s *shard.Step, shards []int) []shardRange {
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
func (r *run) catchUp(s *shard.Step) {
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
