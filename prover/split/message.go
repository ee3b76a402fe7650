package split

import (
	"encoding/binary"
	"math"

	"rpp-node/prover/challenger"
	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// magic begins an invitation; its last byte is the oldest version of the format that the coordinator speaks.
// A helper announces a later version in its answer.
var magic = [8]byte{'R', 'P', 'P', 'S', 'T', 'E', 'P', 5}

// maxLog exceeds the base-2 logarithm of every height.
const maxLog = 32

// Invitation asks a helper to take part in a proof.
type Invitation struct {
	Fingerprint [32]byte // of the key
	ChainID     uint64
	Plan        shard.Plan
	Witness     []byte // empty if the helpers already have it
}

func (m *Invitation) visit(c *coder) {
	begins := magic
	chain := binary.LittleEndian.AppendUint64(nil, m.ChainID)
	c.bytes(begins[:])
	c.want(begins == magic, "the message is not an invitation of protocol version 5, so the coordinator probably runs another release")
	c.bytes(m.Fingerprint[:])
	c.bytes(chain)
	if c.mode == reading {
		m.ChainID = binary.LittleEndian.Uint64(chain)
	}
	visitPlan(c, &m.Plan)
	c.bytes(counted(c, &m.Witness, math.MaxInt32))
}

func visitPlan(c *coder, p *shard.Plan) {
	number(c, &p.LogShards, shard.MaxLogShards)
	number(c, &p.LogCrown, maxLog)
	number(c, &p.LogGather, maxLog)
	c.boolean(&p.Even)
}

func visitShards(c *coder, shards *[]int, of int) {
	for i := range counted(c, shards, of) {
		number(c, &(*shards)[i], of-1)
	}
}

// request brings crowns, and asks for the results of a step for some shards, or only for the rows of the expected shards.
type request[T field.Element] struct {
	job          *shard.Job
	crowns       crowns
	shards       []int
	expected     []int  // see shard.Participant.Expect
	chunksDigest Digest // identifies the chunks of the quotient; zero before they exist
	delivery     delivery
	step         shard.StepOf[T]
}

// notice is the request for neither results nor rows. It has no answer.
func notice(list crowns) func(*coder) {
	return func(c *coder) {
		list.visit(c)
		visitShards(c, new([]int), 0)
		visitShards(c, new([]int), 0)
	}
}

// dismissal is the notice without crowns, which ends the job.
func dismissal(c *coder) { notice(nil)(c) }

// acknowledgement is the empty answer to a request that is only for rows.
func acknowledgement(*coder) {}

func (m *request[T]) isNotice() bool { return len(m.shards)+len(m.expected) == 0 }

func (m *request[T]) visit(c *coder) {
	m.crowns.visit(c)
	visitShards(c, &m.shards, m.job.Shards())
	visitShards(c, &m.expected, m.job.Shards())
	if m.isNotice() {
		return
	}
	c.bytes(m.chunksDigest[:])
	number(c, &m.delivery, relayed)
	visitStep(c, m.job, &m.step)
}

// stepDigest is the digest of all that a step's results depend on.
func stepDigest[T field.Element](j *shard.Job, s *shard.StepOf[T], chunksDigest Digest) Digest {
	return frameOf(func(c *coder) {
		visitPlan(c, &j.Plan)
		visitStep(c, j, s)
		c.bytes(chunksDigest[:])
	}).digest()
}

func visitStep[T field.Element](c *coder, j *shard.Job, s *shard.StepOf[T]) {
	number(c, &s.Kind, shard.Confirm)
	visitSeen(c, j, &s.Seen)
	number(c, &s.Tree.Round, max(system.Permutation, system.Random))
	c.boolean(&s.Tree.Folding)
	number(c, &s.Tree.Index, len(j.Arities))
	leaves := 1 << j.LogMax()
	queries := j.Sys.FRI.NumQueries
	for i := range counted(c, &s.Rows, queries) {
		number(c, &s.Rows[i], leaves-1)
	}
	for i := range counted(c, &s.Nodes, queries*maxLog) {
		number(c, &s.Nodes[i].Width, leaves)
		number(c, &s.Nodes[i].Index, leaves-1)
	}
	c.boolean(&s.Spread)
	c.words(counted(c, &s.Puzzle, maxPuzzle(j)), math.MaxUint32)
	number(c, &s.Bits, challenger.MaxBits)
	number(c, &s.Batch, j.BatchesOf(s.Bits)-1)
}

// maxPuzzle returns the most words of a grinding puzzle. A puzzle holds a sponge, or a digest with the final
// polynomial and the arities, or at most shard.MaxPuzzle other words.
func maxPuzzle(j *shard.Job) int {
	return max(shard.MaxPuzzle, field.ElemWords*(2*maxLog+j.Sys.Ext.D<<j.Sys.FRI.LogFinalPolyLen))
}

func visitSeen[T field.Element](c *coder, j *shard.Job, s *shard.SeenOf[T]) {
	x := j.Sys.Ext
	if optional(c, &s.Lookups) {
		ext(c, x, &s.Lookups.Beta)
		exts(c, x, sized(c, &s.Lookups.Prefix, len(j.Sys.Layout.BusNames)))
	}
	ext(c, x, &s.Alpha)
	ext(c, x, &s.Zeta)
	if optional(c, &s.Claims) {
		ext(c, x, &s.Claims.Alpha)
		starts, sums := sized(c, &s.Claims.Starts, len(j.Rounds)), sized(c, &s.Claims.Sums, len(j.Rounds))
		for r, round := range j.Rounds {
			starts, sums := sized(c, &starts[r], len(round.Mats)), sized(c, &sums[r], len(round.Mats))
			for i := range round.Mats {
				exts(c, x, sized(c, &starts[i], points(&round.Mats[i])))
				exts(c, x, sized(c, &sums[i], points(&round.Mats[i])))
			}
		}
	}
	exts(c, x, counted(c, &s.Betas, len(j.Arities)))
}

// maxRequest bounds the bytes of a job's requests.
func maxRequest(j *shard.Job) int {
	const numbers, challenges = 27, 4
	elements := challenges + len(j.Sys.Layout.BusNames) + len(j.Arities)
	for _, round := range j.Rounds {
		elements += 4 * len(round.Mats)
	}
	return maxCrownBytes + 4*(numbers+2*j.Shards()+j.Sys.FRI.NumQueries*(1+2*maxLog)+maxPuzzle(j)+field.ElemWords*j.Sys.Ext.D*elements)
}
