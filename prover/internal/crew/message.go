package crew

import (
	"encoding/binary"
	"math"

	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// magic begins an invitation; its last byte is the version of the format.
var magic = [8]byte{'R', 'P', 'P', 'S', 'T', 'E', 'P', 3}

// maxLog is above the log of every height.
const maxLog = 32

// Invitation asks a helper to take part in a proof.
type Invitation struct {
	Fingerprint [32]byte // of the key
	ChainID     uint64
	Plan        shard.Plan
	Witness     []byte // empty for helpers who have it
}

func (m *Invitation) visit(c *coder) {
	begins, chain := magic, binary.LittleEndian.AppendUint64(nil, m.ChainID)
	c.bytes(begins[:])
	c.want(begins == magic, "the message is not an invitation of protocol version 3")
	c.bytes(m.Fingerprint[:])
	if c.bytes(chain); c.mode == reading {
		m.ChainID = binary.LittleEndian.Uint64(chain)
	}
	visitPlan(c, &m.Plan)
	c.bytes(counted(c, &m.Witness, math.MaxInt32))
}

func visitPlan(c *coder, p *shard.Plan) {
	number(c, &p.LogShards, shard.MaxLogShards)
	number(c, &p.LogCrown, maxLog)
	number(c, &p.LogGather, maxLog)
}

func visitShards(c *coder, shards *[]int, of int) {
	for i := range counted(c, shards, of) {
		number(c, &(*shards)[i], of-1)
	}
}

// ready answers an invitation with the shards that the helper has from an earlier conductor.
type ready struct {
	plan shard.Plan
	held []int
}

func (m *ready) visit(c *coder) { visitShards(c, &m.held, 1<<m.plan.LogShards) }

// request asks for a step of some shards. One for none ends the job.
type request struct {
	job      *shard.Job
	shards   []int
	expected []int // see shard.Participant.Expect
	chunks   bool  // the helper is to make those of the quotient
	missing  []int // shards whose answers to Evaluate follow for that; it has made the others
	step     shard.Step
}

// dismissal is the request for no shards.
func dismissal(c *coder) { number(c, new(int), 0) }

func (m *request) visit(c *coder) {
	if visitShards(c, &m.shards, m.job.Shards()); len(m.shards) == 0 {
		return
	}
	visitShards(c, &m.expected, m.job.Shards())
	if follow := c.flag(m.chunks); c.mode == reading {
		m.chunks = follow
	}
	if m.chunks {
		visitShards(c, &m.missing, m.job.Shards())
	}
	visitStep(c, m.job, &m.step)
}

// nameOf is the digest of all that a step's results depend on.
func nameOf(j *shard.Job, s *shard.Step, chunks Digest) Digest {
	return frameOf(func(c *coder) {
		visitPlan(c, &j.Plan)
		visitStep(c, j, s)
		c.bytes(chunks[:])
	}).digest()
}

func visitStep(c *coder, j *shard.Job, s *shard.Step) {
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
	s.Spread = c.flag(s.Spread)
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
	const numbers, challenges = 19, 4
	elements := challenges + len(j.Sys.Layout.BusNames) + len(j.Arities)
	for _, round := range j.Rounds {
		elements += 4 * len(round.Mats)
	}
	return 4 * (numbers + 3*j.Shards() + j.Sys.FRI.NumQueries*(1+2*maxLog) + maxPuzzle(j) + j.Sys.Ext.D*elements)
}
