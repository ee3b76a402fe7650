package crew

import (
	"encoding/binary"
	"math"

	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// magic begins an invitation; its last byte is the version of the format.
var magic = [8]byte{'R', 'P', 'P', 'S', 'T', 'E', 'P', 1}

// maxLog is above the log of every height.
const maxLog = 32

// Invitation asks a helper to take part in a proof.
type Invitation struct {
	Fingerprint [32]byte // of the key
	ChainID     uint64
	Plan        shard.Plan
	Witness     []byte
}

func (m *Invitation) visit(c *coder) {
	begins, chain := magic, binary.LittleEndian.AppendUint64(nil, m.ChainID)
	c.bytes(begins[:])
	c.want(begins == magic, "no invitation of version 1")
	c.bytes(m.Fingerprint[:])
	if c.bytes(chain); c.mode == reading {
		m.ChainID = binary.LittleEndian.Uint64(chain)
	}
	number(c, &m.Plan.LogShards, shard.MaxLogShards)
	number(c, &m.Plan.LogCrown, maxLog)
	number(c, &m.Plan.LogGather, maxLog)
	c.bytes(counted(c, &m.Witness, math.MaxInt32))
}

// request asks for a step of some shards. One for none ends the job.
type request struct {
	job    *shard.Job
	shards []int
	step   shard.Step
}

func (m *request) visit(c *coder) {
	j, s := m.job, &m.step
	for i := range counted(c, &m.shards, j.Shards()) {
		number(c, &m.shards[i], j.Shards()-1)
	}
	if len(m.shards) == 0 {
		return
	}
	number(c, &s.Kind, shard.Grind)
	visitSeen(c, j, &s.Seen)
	number(c, &s.Tree.Round, system.Permutation)
	s.Tree.Folding = c.flag(s.Tree.Folding)
	number(c, &s.Tree.Index, len(j.Arities))
	leaves, queries := 1<<j.LogMax(), j.Sys.FRI.NumQueries
	for i := range counted(c, &s.Rows, queries) {
		number(c, &s.Rows[i], leaves-1)
	}
	for i := range counted(c, &s.Nodes, queries*maxLog) {
		number(c, &s.Nodes[i].Width, leaves)
		number(c, &s.Nodes[i].Index, leaves-1)
	}
	c.words(counted(c, &s.Puzzle, maxPuzzle(j)), math.MaxUint32)
	number(c, &s.Batch, j.Batches()-1)
}

// maxPuzzle words hold a sponge; or a digest, the final polynomial and the arities.
func maxPuzzle(j *shard.Job) int { return 2*maxLog + j.Sys.Ext.D<<j.Sys.FRI.LogFinalPolyLen }

func visitSeen(c *coder, j *shard.Job, s *shard.Seen) {
	x := j.Sys.Ext
	if optional(c, &s.Lookups) {
		c.ext(x, &s.Lookups.Beta)
		c.exts(x, sized(c, &s.Lookups.Prefix, len(j.Sys.Layout.BusNames)))
	}
	c.ext(x, &s.Alpha)
	c.ext(x, &s.Zeta)
	if mats := j.Round(system.Quotient).Mats; c.flag(s.Chunks != nil) {
		for i := range sized(c, &s.Chunks, len(mats)) {
			if c.mode == reading {
				s.Chunks[i].Width = x.D
			}
			if j.Sharded(&mats[i]) {
				c.elems(x, sized(c, &s.Chunks[i].Values, x.D<<mats[i].LogHeight))
			}
		}
	}
	if optional(c, &s.Claims) {
		c.ext(x, &s.Claims.Alpha)
		starts, sums := sized(c, &s.Claims.Starts, len(j.Rounds)), sized(c, &s.Claims.Sums, len(j.Rounds))
		for r, round := range j.Rounds {
			starts, sums := sized(c, &starts[r], len(round.Mats)), sized(c, &sums[r], len(round.Mats))
			for i := range round.Mats {
				points := len(j.Points(&round.Mats[i], s.Zeta))
				c.exts(x, sized(c, &starts[i], points))
				c.exts(x, sized(c, &sums[i], points))
			}
		}
	}
	c.exts(x, counted(c, &s.Betas, len(j.Arities)))
}

// maxRequest bounds the bytes of a job's requests.
func maxRequest(j *shard.Job) int {
	const numbers, challenges = 16, 4
	elements := challenges + len(j.Sys.Layout.BusNames) + len(j.Arities)
	for _, round := range j.Rounds {
		elements += 4 * len(round.Mats)
	}
	for _, m := range j.Round(system.Quotient).Mats {
		elements += 1 << m.LogHeight
	}
	return 4 * (numbers + j.Shards() + j.Sys.FRI.NumQueries*(1+2*maxLog) + maxPuzzle(j) + j.Sys.Ext.D*elements)
}
