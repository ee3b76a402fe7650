package gpu

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// run is what a device has of one job. Like a participant, it makes what a step needs and is not there.
// Matrices are extended whole, which costs little beside hashing; all else is made for the shard alone.
type run struct {
	*Device
	job    *shard.Job
	x      *field.Ext
	traces []matrix.Matrix
	seen   shard.Seen

	twiddles, inverses driver.Buffer

	commitments map[system.RoundKind]*commitment
	unextended  map[int]view // traces by table, until their lookup columns are made
	terminals   map[int]*field.E
	unsound     map[int]bool // tables with a denominator that vanishes
	trees       map[treeKey]*subtree
	reduced     map[wordKey]driver.Buffer
	words       map[wordKey]driver.Buffer
}

// Take implements shard.Accelerator.
func (d *Device) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	r := &run{
		Device: d, job: j, x: j.Sys.Ext, traces: traces,
		commitments: map[system.RoundKind]*commitment{}, unextended: map[int]view{}, terminals: map[int]*field.E{}, unsound: map[int]bool{},
		trees: map[treeKey]*subtree{}, reduced: map[wordKey]driver.Buffer{}, words: map[wordKey]driver.Buffer{},
	}
	need := Footprint(j)
	d.usage.Predicted = max(d.usage.Predicted, need)
	if need > Room(d.Info) {
		d.err = fmt.Errorf("the proof needs %d MiB, but %s has only %d MiB", need>>20+1, d.Name, Room(d.Info)>>20)
	}
	if j.Sys.Custom != nil {
		d.err = errors.New("the GPU kernels do not support users' circuits")
	}
	f, log := r.x.Base, j.LogMax()
	r.twiddles, r.inverses = r.powers(1<<log, f.One(), f.Root(log), log), r.powers(1<<log, f.One(), f.RootInv(log), log)
	return r
}

// Release implements shard.Accelerated.
func (r *run) Release() {
	r.free(slices.Collect(maps.Keys(r.live))...)
	if r.err != nil && !errors.Is(r.err, shard.ErrWrong) {
		r.usage.Fallbacks++
		r.usage.Failure = r.err.Error()
	}
	r.err = nil
}

// Do implements shard.Accelerated.
func (r *run) Do(s *shard.Step, at int) (out shard.Result, err error) {
	if r.err != nil {
		return out, r.err
	}
	switch r.seen = s.Seen; s.Kind {
	case shard.Commit, shard.CommitFold:
		out.Digests = slices.Clone(r.subtree(s.Tree, at).top)
	case shard.Evaluate:
		out.Values = r.evaluate(at)
	case shard.Open:
		out.Sums = r.open(s, at)
	case shard.Reduce:
		for _, h := range r.job.CutHeights() {
			r.reduce(h, at)
		}
	case shard.Fold:
		r.codeword(len(s.Seen.Betas), at)
	case shard.Gather:
		out.Values = r.gather(at)
	case shard.Query:
		out = r.query(s, at)
	case shard.Grind:
		from, to := r.job.Nonces(s.Batch, at)
		out.Nonce, err = r.Solve(s.Puzzle, r.job.Sys, r.job.Sys.FRI.QueryPoWBits, from, to)
	}
	if err = cmp.Or(r.err, err); err == nil {
		r.usage.Tasks++
	}
	return out, err
}

// part is a shard's rows of a matrix.
func (r *run) part(v view, at int) view {
	n := v.height >> r.job.Plan.LogShards
	return v.rows(at*n, (at+1)*n)
}
