package gpu

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
)

type treeKey struct {
	id    shard.TreeID
	shard int
}

// subtree is a shard's part of a tree, up to the crown.
type subtree struct {
	leaves int
	nodes  view            // node i of a level of n is row n + i
	mats   []view          // as queries open them
	blocks map[int]view    // as levels hash them, by width
	top    []merkle.Digest // the narrowest level, after the next wait
}

const digestWords = len(merkle.Digest{})

func digests(words []field.Elem) (out []merkle.Digest) {
	out = slices.Grow(out, len(words)/digestWords)
	for d := range slices.Chunk(field.Words(words), digestWords) {
		out = append(out, merkle.Digest(d))
	}
	return out
}

func (r *run) subtree(id shard.TreeID, at int) *subtree {
	if t := r.trees[treeKey{id, at}]; t != nil {
		return t
	}
	j := r.job
	t := &subtree{leaves: r.length(j.LogLeaves(id)), blocks: map[int]view{}}
	if id.Folding {
		t.mats = []view{byRows(r.codeword(id.Index, at), t.leaves, r.x.D<<j.Arities[id.Index])}
		if t.blocks[t.leaves] = t.mats[0]; j.Folds.Salt > 0 {
			t.blocks[t.leaves] = r.saltedRows(t.mats[0], id, at)
			defer r.free(t.blocks[t.leaves].buffer) // queries open the rows without their salts
		}
	} else {
		c := r.commitment(id.Round)
		for _, v := range c.mats {
			t.mats = append(t.mats, r.part(v, at))
		}
		for height, v := range c.blocks {
			t.blocks[height>>j.Plan.LogShards] = r.part(v, at)
		}
	}
	t.nodes = byRows(r.alloc(2*t.leaves*digestWords), 2*t.leaves, digestWords)
	leaves, nodes := treeHashers(j.Sys, id.Folding)
	stop := min(r.length(j.CrownLog()), t.leaves)
	for width := t.leaves; width >= stop; width /= 2 {
		v, rows := t.blocks[width]
		if rows {
			r.hash(leaves, "leaves", width, t.nodes.buffer, v, v.width)
		}
		if width < t.leaves {
			r.hash(nodes, "nodes", width, t.nodes.buffer, rows)
		}
	}
	top := r.download(t.nodes.buffer, stop*digestWords, stop*digestWords)
	r.then(func() { t.top = digests(top) })
	r.audit(t, j.Trees(id).Suite, stop)
	r.trees[treeKey{id, at}] = t
	return t
}

// query downloads those of the rows and nodes of a tree that lie in a shard.
func (r *run) query(out *shard.Result, s *shard.Step, at int) {
	t := r.subtree(s.Tree, at)
	var nodes, leaves []uint32
	for _, n := range s.Nodes {
		if width := n.Width >> r.job.Plan.LogShards; r.job.Owner(n) == at {
			nodes = append(nodes, uint32(width+n.Index%width))
		}
	}
	siblings := r.pick(t.nodes, nodes)
	r.then(func() { out.Digests = digests(siblings.Values) })
	for _, leaf := range s.Rows {
		if leaf/t.leaves == at {
			leaves, out.Opened = append(leaves, uint32(leaf%t.leaves)), append(out.Opened, make([][]field.Elem, len(t.mats)))
		}
	}
	for i, v := range t.mats {
		if v.width == 0 {
			continue
		}
		rows := r.pick(v, t.above(leaves, v.height))
		for k := range leaves {
			out.Opened[k][i] = slices.Clip(rows.Row(k))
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
