package steps

import (
	"math/bits"
	"slices"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu/internal/hardware"
)

// The kernels of a stream run one after another, so each launch must fill the GPU by itself. One shard of 32 rarely
// does, so a launch covers all neighbouring shards of a request.

// shardRange is the shards [from, to), which share their launches and buffers. Their number is a power of two, which
// checksums need, and which lets the pool reuse the buffers.
type shardRange struct{ from, to int }

func (s shardRange) count() int { return s.to - s.from }

func (s shardRange) contains(at int) bool { return s.from <= at && at < s.to }

// rangesOf divides distinct shards in ascending order into ranges.
func rangesOf(shards []int) (ranges []shardRange) {
	for len(shards) > 0 {
		n := 1
		for n < len(shards) && shards[n] == shards[0]+n {
			n++
		}
		n = 1 << floorLog(n)
		ranges = append(ranges, shardRange{shards[0], shards[0] + n})
		shards = shards[n:]
	}
	return ranges
}

func floorLog(n int) int { return bits.Len(uint(n)) - 1 }

// treeShard is a shard of a tree.
type treeShard struct {
	id    shard.TreeID
	shard int
}

// codewords stands for all codewords and their trees. They have the same ranges, because each is computed from the last.
var codewords = shard.TreeID{Folding: true}

// cover returns the ranges of a tree that contain some shards in ascending order. A shard stays in the range in which it
// was first needed, so nothing is computed or stored twice.
func (r *run[T]) cover(id shard.TreeID, shards []int) (ranges []shardRange) {
	if id.Folding {
		id = codewords
	}
	missing := slices.DeleteFunc(slices.Clone(shards), func(at int) bool { return r.ranges[treeShard{id, at}].count() > 0 })
	for _, s := range rangesOf(missing) {
		for at := s.from; at < s.to; at++ {
			r.ranges[treeShard{id, at}] = s
		}
	}
	for _, at := range shards {
		ranges = append(ranges, r.ranges[treeShard{id, at}])
	}
	return slices.Compact(ranges)
}

// neighbourhood returns a shard and as many of its neighbours as fill the GPU with the leaves of a tree.
func (r *run[T]) neighbourhood(id shard.TreeID, at int) (shards []int) {
	n := min(hardware.Pieces(gpusize.FillThreads, r.shardLength(r.job.LogLeaves(id))), r.job.Shards())
	for i := range n {
		shards = append(shards, at/n*n+i)
	}
	return shards
}

// shardLength is one shard's part of 2^log rows.
func (r *run[T]) shardLength(log int) int { return 1 << (log - r.job.Plan.LogShards) }

// part is a range's rows of a matrix.
func (r *run[T]) part(v view, s shardRange) view {
	n := v.height >> r.job.Plan.LogShards
	return v.rows(s.from*n, s.to*n)
}

// portion returns part i of a list that consists of count equal parts.
func portion[T any](list []T, i, count int) []T {
	n := len(list) / count
	return slices.Clip(list[i*n : (i+1)*n])
}

// stripes are count runs of committed rows, each from another shard. The runs have the same length, which is a
// power of two, and begin stride rows apart.
type stripes struct{ first, count, length, stride int }

// oneStripe is the rows [from, to).
func oneStripe(from, to int) stripes { return stripes{from, 1, to - from, to - from} }

// stripesOf returns the rows that a range uses of a matrix with 2^log committed rows. rows gives those of one shard.
// The shards that have any must be neighbours.
func (r *run[T]) stripesOf(s shardRange, log int, rows func(at int) (from, to int)) (out stripes) {
	for at := s.from; at < s.to; at++ {
		from, to := rows(at)
		if from >= to {
			continue
		}
		if out.count == 0 {
			out = stripes{first: from, length: to - from, stride: r.shardLength(log)}
		}
		out.count++
	}
	return out
}

// rows is the number of rows in all stripes.
func (s stripes) rows() int { return s.count * s.length }

// shard returns the shard of stripe i.
func (s stripes) shard(i int) int { return s.first/s.stride + i }

// position is the number of rows that stripes of the same length have in all earlier shards.
func (s stripes) position() int { return s.shard(0) * s.length }
