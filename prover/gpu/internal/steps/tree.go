package steps

import (
	"slices"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
)

type treeKey struct {
	id     shard.TreeID
	shards shardRange
}

// subtree is a range's part of a tree, up to the crown.
type subtree struct {
	leaves int
	nodes  view            // node i of a level of n is row n + i
	mats   []view          // as queries open them
	blocks map[int]view    // as levels hash them, by width
	top    []merkle.Digest // the narrowest level, after the next wait
}

// digestCells is the size of a digest of any hash.
const digestCells = poseidon2.DigestLen

func digests(cells []field.Elem) (out []merkle.Digest) {
	out = slices.Grow(out, len(cells)/digestCells)
	for d := range slices.Chunk(cells, digestCells) {
		out = append(out, merkle.Digest(field.Words(d)))
	}
	return out
}

// commit downloads the top of a range's part of a tree.
func (r *run[T]) commit(out results[T], id shard.TreeID, shards shardRange) {
	t := r.subtree(id, shards)
	r.then(func() {
		for at, result := range out {
			if shards.contains(at) {
				result.Digests = slices.Clone(portion(t.top, at-shards.from, shards.count()))
			}
		}
	})
}

func (r *run[T]) subtree(id shard.TreeID, shards shardRange) *subtree {
	if t := r.trees[treeKey{id, shards}]; t != nil {
		return t
	}
	j := r.job
	t := &subtree{leaves: shards.count() * r.shardLength(j.LogLeaves(id)), blocks: map[int]view{}}
	if id.Folding {
		t.mats = []view{byRows(r.codeword(id.Index, shards), t.leaves, r.x.D<<j.Arities[id.Index])}
		if t.blocks[t.leaves] = t.mats[0]; j.Folds.Salt > 0 {
			salted, done := r.saltedRows(t.mats[0], id, shards)
			defer done() // queries open the rows without their salts
			t.blocks[t.leaves] = salted
		}
	} else {
		c := r.commitment(id.Round)
		for _, v := range c.mats {
			t.mats = append(t.mats, r.part(v, shards))
		}
		for height, v := range c.blocks {
			t.blocks[shards.count()*(height>>j.Plan.LogShards)] = r.part(v, shards)
		}
	}
	t.nodes = r.newNodes(t.leaves, 0)
	stop := min(shards.count()*r.shardLength(j.CrownLog()), t.leaves)
	top := r.hashLevels(t.nodes, t, id, stop)
	r.then(func() { t.top = digests(top) })
	r.audit(t, j.Trees(id).Suite, stop)
	if j.Sys.Hides() {
		r.hashAgain(t, id, stop)
	}
	r.trees[treeKey{id, shards}] = t
	return t
}

// newNodes allocates the nodes of a subtree. For a hiding proof, it fills them with a value.
func (r *run[T]) newNodes(leaves int, value field.Elem) view {
	v := r.newColumns(2*leaves, digestCells)
	if r.job.Sys.Hides() {
		r.set(v, value)
	}
	return byRows(v.buffer, v.height, v.width)
}

// groupLevels is the most levels of a tree or of a fold that one launch computes. A group has at least one value in each.
var groupLevels = floorLog(gpusize.Group) + 1

// joinedLevels returns how many levels of nodes one launch computes, from the given width towards the width stop.
// Half of a launch's items rest in each further level, so a level that fills the GPU has a launch of its own.
func joinedLevels(width, stop int) int {
	if width > gpusize.FillThreads {
		return 1
	}
	return min(floorLog(width/stop)+1, groupLevels)
}

// hashLevels hashes the rows of a subtree into a buffer of nodes, and downloads the level of width stop.
func (r *run[T]) hashLevels(to view, t *subtree, id shard.TreeID, stop int) []field.Elem {
	leaves, nodes := treeHashers(r.job.Sys, id.Folding)
	for width := t.leaves; width >= stop; width /= 2 {
		if v, ok := t.blocks[width]; ok {
			r.kernelsOf(leaves).leaves(leavesArgs{tree: to.buffer, m: v, width: v.width, constants: leaves.constants})
		}
	}
	for width := t.leaves / 2; width >= stop; {
		levels, rows := joinedLevels(width, stop), 0
		for level := range levels {
			if _, ok := t.blocks[width>>level]; ok {
				rows |= 1 << level
			}
		}
		r.kernelsOf(nodes).nodes(nodesArgs{items: width, tree: to.buffer, rows: rows, levels: levels, constants: nodes.constants})
		width >>= levels
	}
	return r.download(to.buffer, stop*digestCells, stop*digestCells)
}

// query downloads those of the rows and nodes of a tree that lie in a range, for the shards that have a result.
func (r *run[T]) query(out results[T], s *shard.StepOf[T], shards shardRange) {
	t := r.subtree(s.Tree, shards)
	var nodes, leaves []uint32
	var owners []*shard.ResultOf[T] // of the nodes
	for _, n := range s.Nodes {
		if at := r.job.Owner(n); shards.contains(at) && out[at] != nil {
			width := n.Width >> r.job.Plan.LogShards
			nodes = append(nodes, uint32(shards.count()*width+n.Index-shards.from*width))
			owners = append(owners, out[at])
		}
	}
	siblings := r.pick(t.nodes, nodes)
	r.then(func() {
		for i, digest := range digests(siblings.Values) {
			owners[i].Digests = append(owners[i].Digests, digest)
		}
	})
	var opened [][][]field.Elem // by leaf and matrix
	length := t.leaves / shards.count()
	for _, leaf := range s.Rows {
		if at := leaf / length; shards.contains(at) && out[at] != nil {
			rows := make([][]field.Elem, len(t.mats))
			leaves = append(leaves, uint32(leaf-shards.from*length))
			opened = append(opened, rows)
			out[at].Opened = append(out[at].Opened, rows)
		}
	}
	for i, v := range t.mats {
		if v.width == 0 {
			continue
		}
		rows := r.pick(v, t.above(leaves, v.height))
		for k := range leaves {
			opened[k][i] = slices.Clip(rows.Row(k))
		}
	}
}

// above are the places of leaves' ancestors in the level of that width.
func (t *subtree) above(leaves []uint32, width int) []uint32 {
	out := make([]uint32, len(leaves))
	for i, leaf := range leaves {
		out[i] = leaf / uint32(t.leaves/width)
	}
	return out
}
