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
			salted, done := r.saltedRows(t.mats[0], id, at)
			defer done() // queries open the rows without their salts
			t.blocks[t.leaves] = salted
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
	t.nodes = r.newNodes(t.leaves, 0)
	stop := min(r.length(j.CrownLog()), t.leaves)
	top := r.hashLevels(t.nodes, t, id, stop)
	r.then(func() { t.top = digests(top) })
	r.audit(t, j.Trees(id).Suite, stop)
	if j.Sys.Hides() {
		r.hashAgain(t, id, stop)
	}
	r.trees[treeKey{id, at}] = t
	return t
}

// newNodes allocates the nodes of a subtree. For a hiding proof, it fills them with a word.
func (r *run) newNodes(leaves int, word uint32) view {
	v := r.newColumns(2*leaves, digestWords)
	if r.job.Sys.Hides() {
		r.set(v, word)
	}
	return byRows(v.buffer, v.height, v.width)
}

// hashLevels hashes the rows of a subtree into a buffer of nodes, and downloads the level of width stop.
func (r *run) hashLevels(to view, t *subtree, id shard.TreeID, stop int) []field.Elem {
	leaves, nodes := treeHashers(r.job.Sys, id.Folding)
	for width := t.leaves; width >= stop; width /= 2 {
		v, rows := t.blocks[width]
		if rows {
			r.hash(leaves, "leaves", width, to.buffer, v, v.width)
		}
		if width < t.leaves {
			r.hash(nodes, "nodes", width, to.buffer, rows)
		}
	}
	return r.download(to.buffer, stop*digestWords, stop*digestWords)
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
