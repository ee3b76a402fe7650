package split

import (
	"encoding/binary"
	"math"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// In a split proof, the committed rows are divided into ranges, called shards, and a coordinator has its helpers compute
// some of them. This file encodes what the coordinator sends to a helper (docs/formats/step.md). The first message is an
// Invitation, which identifies the proof. The later messages share the encoding of a request. They have no tag, and
// differ in which of three lists are empty:
//
//	message           crowns  shards  expectedShards  the helper
//	request           any     some    any             runs a step, such as a commitment, and sends the results
//	request for rows  any     none    some            extends those shards' rows in advance, and acknowledges that
//	notice            some    none    none            keeps the crowns, and does not answer
//	dismissal         none    none    none            ends the job, and does not answer
//
// A crown is a backup of the top of a finished Merkle tree. If a helper has to replace the coordinator, the crown saves
// it from building the tree again (crowns.go).
//
// Each message has one visit function, which lists its fields in wire order. Depending on the coder's mode, that
// function measures, encodes or decodes the message. For example, visitNumber(c, &n, 7) writes n when encoding. When
// decoding, it sets n, and refuses a value above 7. For an enumeration, that limit is the highest constant.

// magic begins an invitation. Its last byte is the protocol version, and a helper refuses any other value.
var magic = [8]byte{'R', 'P', 'P', 'S', 'T', 'E', 'P', 7}

// maxLogHeight exceeds the base-2 logarithm of every height.
const maxLogHeight = 32

// Invitation asks a helper to take part in a proof.
type Invitation struct {
	Fingerprint [32]byte // of the circuit's key
	ChainID     uint64
	Plan        shard.Plan // how the proof is divided into shards
	Witness     []byte     // empty if the helpers already have it
}

func (m *Invitation) visit(c *coder) {
	gotMagic := magic
	chain := binary.LittleEndian.AppendUint64(nil, m.ChainID)
	c.bytes(gotMagic[:])
	c.require(gotMagic == magic, "the message is not an invitation of protocol version 7, so the coordinator probably runs another release")
	c.bytes(m.Fingerprint[:])
	c.bytes(chain)
	if c.mode == modeDecode {
		m.ChainID = binary.LittleEndian.Uint64(chain)
	}
	visitPlan(c, &m.Plan)
	c.bytes(visitLength(c, &m.Witness, math.MaxInt32))
}

func visitPlan(c *coder, p *shard.Plan) {
	visitNumber(c, &p.LogShards, shard.MaxLogShards)
	visitNumber(c, &p.LogCrown, maxLogHeight)
	visitNumber(c, &p.LogGather, maxLogHeight)
	c.boolean(&p.Even)
}

func visitShards(c *coder, shards *[]int, shardCount int) {
	for i := range visitLength(c, shards, shardCount) {
		visitNumber(c, &(*shards)[i], shardCount-1)
	}
}

// request is any message after the invitation (see the table at the top of this file). A notice and a dismissal end after
// the three lists.
type request[T field.Element] struct {
	job            *shard.Job    // not sent; it gives the lengths and limits of the fields
	crowns         crowns        // of the finished commitments, if the helper lacks them
	shards         []int         // the shards whose results are wanted now
	expectedShards []int         // likely to be requested later; extending their rows together is cheaper
	chunksDigest   Digest        // identifies the quotient's chunks, which are sent separately; zero before they exist
	delivery       chunkDelivery // how the helper gets those chunks
	step           shard.StepOf[T]
}

// visitNotice returns the visit function of a notice, which only delivers crowns.
func visitNotice(list crowns) func(*coder) {
	return func(c *coder) {
		list.visit(c)
		visitShards(c, new([]int), 0 /* shardCount */) // no shards
		visitShards(c, new([]int), 0 /* shardCount */) // no expectedShards
	}
}

// visitDismissal is the notice without crowns, which ends the job.
func visitDismissal(c *coder) { visitNotice(nil)(c) }

// visitAcknowledgement is the empty answer to a request that is only for rows.
func visitAcknowledgement(*coder) {}

// isNotice reports whether m has no step, which is true of a dismissal too.
func (m *request[T]) isNotice() bool { return len(m.shards)+len(m.expectedShards) == 0 }

func (m *request[T]) visit(c *coder) {
	m.crowns.visit(c)
	visitShards(c, &m.shards, m.job.Shards())
	visitShards(c, &m.expectedShards, m.job.Shards())
	if m.isNotice() {
		return
	}
	c.bytes(m.chunksDigest[:])
	visitNumber(c, &m.delivery, chunksViaRelay)
	visitStep(c, m.job, &m.step)
}

// stepDigest identifies a step by the digest of its inputs: the plan, the step's fields and the quotient's chunks.
// Journals and crowns use it, because it is the same for every participant and every coordinator.
func stepDigest[T field.Element](j *shard.Job, s *shard.StepOf[T], chunksDigest Digest) Digest {
	return encodeFrame(func(c *coder) {
		visitPlan(c, &j.Plan)
		visitStep(c, j, s)
		c.bytes(chunksDigest[:])
	}).digest()
}

// visitStep visits the same fields for every kind of step. shard.StepOf says which kinds use each field.
func visitStep[T field.Element](c *coder, j *shard.Job, s *shard.StepOf[T]) {
	visitNumber(c, &s.Kind, shard.Confirm)
	visitSeen(c, j, &s.Seen)
	visitNumber(c, &s.Tree.Round, max(system.Permutation, system.Random))
	c.boolean(&s.Tree.Folding)
	visitNumber(c, &s.Tree.Index, len(j.Arities))
	leaves := 1 << j.LogMax()
	queries := j.Sys.FRI.NumQueries
	for i := range visitLength(c, &s.Rows, queries) {
		visitNumber(c, &s.Rows[i], leaves-1)
	}
	for i := range visitLength(c, &s.Nodes, queries*maxLogHeight) {
		visitNumber(c, &s.Nodes[i].Width, leaves)
		visitNumber(c, &s.Nodes[i].Index, leaves-1)
	}
	c.boolean(&s.Spread)
	c.words(visitLength(c, &s.Puzzle, maxPuzzleWords(j)), math.MaxUint32)
	visitNumber(c, &s.Bits, challenger.MaxBits)
	visitNumber(c, &s.Batch, j.BatchesOf(s.Bits)-1)
}

// maxPuzzleWords bounds the 32-bit words of a puzzle, which is the state of the transcript from which a helper searches
// for a proof of work. A puzzle holds a sponge, or a digest with FRI's final polynomial and arities, or at most
// shard.MaxPuzzle other words. The final polynomial has D<<LogFinalPolyLen base field elements, where D is the degree of
// the extension field. A further 2*maxLogHeight elements are allowed for the rest.
func maxPuzzleWords(j *shard.Job) int {
	return max(shard.MaxPuzzle, field.ElemWords*(2*maxLogHeight+j.Sys.Ext.D<<j.Sys.FRI.LogFinalPolyLen))
}

// visitSeen visits the challenges and claims that the coordinator has determined so far. The quotient's chunks are sent
// separately (chunks.go).
func visitSeen[T field.Element](c *coder, j *shard.Job, s *shard.SeenOf[T]) {
	x := j.Sys.Ext
	hasLookups := visitOptional(c, &s.Lookups)
	if hasLookups {
		visitExt(c, x, &s.Lookups.Beta)
		visitExts(c, x, sizedList(c, &s.Lookups.Prefix, len(j.Sys.Layout.BusNames)))
	}
	visitExt(c, x, &s.Alpha)
	visitExt(c, x, &s.Zeta)
	hasClaims := visitOptional(c, &s.Claims)
	if hasClaims {
		visitExt(c, x, &s.Claims.Alpha)
		starts, sums := sizedList(c, &s.Claims.Starts, len(j.Rounds)), sizedList(c, &s.Claims.Sums, len(j.Rounds))
		for r, round := range j.Rounds {
			matStarts, matSums := sizedList(c, &starts[r], len(round.Mats)), sizedList(c, &sums[r], len(round.Mats))
			for i := range round.Mats {
				visitExts(c, x, sizedList(c, &matStarts[i], openingPointCount(&round.Mats[i])))
				visitExts(c, x, sizedList(c, &matSums[i], openingPointCount(&round.Mats[i])))
			}
		}
	}
	visitExts(c, x, visitLength(c, &s.Betas, len(j.Arities)))
}

// maxRequestBytes returns an upper bound on the length of a job's requests, so that a helper can refuse a longer frame
// without reading it.
func maxRequestBytes(j *shard.Job) int {
	// numbers bounds the 4-byte words of the fixed fields: 8 for chunksDigest, 7 list lengths, and 10 numbers and
	// flags, which leaves 2 spare. challenges counts Lookups.Beta, Alpha, Zeta and Claims.Alpha.
	const numbers, challenges = 27, 4
	elements := challenges + len(j.Sys.Layout.BusNames) + len(j.Arities)
	for _, round := range j.Rounds {
		elements += 4 * len(round.Mats) // a start and a sum, at up to two points
	}
	queryWords := j.Sys.FRI.NumQueries * (1 + 2*maxLogHeight) // a row, and a width and an index for each node
	elementWords := field.ElemWords * j.Sys.Ext.D * elements
	return maxCrownBytes + 4*(numbers+2*j.Shards()+queryWords+maxPuzzleWords(j)+elementWords)
}
