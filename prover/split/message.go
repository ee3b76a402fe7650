package split

import (
	"encoding/binary"
	"math"

	"rpp-node/prover/challenger"
	"rpp-node/prover/field"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// This file defines the coordinator's messages to a helper: one invitation, then requests and notices, and a final
// dismissal (docs/formats/step.md). Each visit function lists the fields of a message in wire order, and a coder uses
// it to measure, encode or decode the message. The last argument of visitNumber and visitLength is the largest value
// that decoding accepts; for an enumeration, it is the highest constant.
//
// The messages after the invitation share the encoding of a request, and differ in which lists are empty:
//
//	message           crowns  shards  expectedShards  the helper answers with
//	request           any     some    any             the step's results for those shards
//	request for rows  any     none    some            an acknowledgement
//	notice            some    none    none            nothing
//	dismissal         none    none    none            nothing, and the job ends
//
// A shard is a range of the committed rows. A crown has the digests at the top of all shards' Merkle subtrees for one
// commitment. Package shard explains the fields of a plan (the division into shards) and of a step.

// magic begins an invitation; its last byte is a version of the format. A helper refuses any other value, so the byte
// stays 5 although version 6 exists. A helper that supports version 6 says so in its answer.
var magic = [8]byte{'R', 'P', 'P', 'S', 'T', 'E', 'P', 5}

// maxLogHeight exceeds the base-2 logarithm of every height.
const maxLogHeight = 32

// Invitation asks a helper to take part in a proof.
type Invitation struct {
	Fingerprint [32]byte // of the circuit's key
	ChainID     uint64
	Plan        shard.Plan
	Witness     []byte // empty if the helpers already have it
}

func (m *Invitation) visit(c *coder) {
	gotMagic := magic
	chain := binary.LittleEndian.AppendUint64(nil, m.ChainID)
	c.bytes(gotMagic[:])
	c.require(gotMagic == magic, "the message is not an invitation of protocol version 5, so the coordinator probably runs another release")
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

// request asks a helper for the results of a step for some shards. If shards is empty, it asks only to extend the rows
// of expectedShards. If both lists are empty, it is a notice, which has no step and gets no answer.
type request[T field.Element] struct {
	job            *shard.Job // not sent; it gives the lengths and limits of the fields
	crowns         crowns     // of the finished commitments, if the helper lacks them
	shards         []int
	expectedShards []int  // their rows are extended together, ahead of their requests; see shard.ParticipantOf.Expect
	chunksDigest   Digest // identifies the chunks of the quotient; zero before they exist
	delivery       chunkDelivery
	step           shard.StepOf[T]
}

// visitNotice returns the visit function of a notice, which only delivers crowns.
func visitNotice(list crowns) func(*coder) {
	return func(c *coder) {
		list.visit(c)
		visitShards(c, new([]int), 0)
		visitShards(c, new([]int), 0)
	}
}

// visitDismissal is the notice without crowns, which ends the job.
func visitDismissal(c *coder) { visitNotice(nil)(c) }

// visitAcknowledgement is the empty answer to a request that is only for rows.
func visitAcknowledgement(*coder) {}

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

// maxPuzzleWords returns the most words of a grinding puzzle. A puzzle holds a sponge, or a digest with the final
// polynomial and the arities, or at most shard.MaxPuzzle other words. The final polynomial has D<<LogFinalPolyLen base
// field elements, and 2*maxLogHeight elements are allowed for the rest.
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
