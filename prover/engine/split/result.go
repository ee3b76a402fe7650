package split

import (
	"maps"
	"math"
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// In a split proof, the coordinator sends each step (one stage of the prover) to its helpers, and a helper answers with
// one result for each of its shards (ranges of the committed rows). This file is the wire format of such an answer.
//
// The coordinator knows what it has asked for, so an answer contains no lengths. The helper encodes a resultMessage.
// The coordinator allocates a zeroed result of the expected shape (blankResult), and decodes into it. A result of the
// wrong size thus fails to decode.
//
// Four hashes with similar names occur here. The first two are outputs of a step, and the others describe an answer:
//
//	ResultOf.Digests      Merkle nodes, which a Commit, CommitFold or Query step returns
//	ResultOf.Checksum     what a Confirm step returns, to check the coordinator's masks (masks.go)
//	shardResult.digest    a hash of the encoded result, by which results are identified and compared
//	shardResult.checksum  a hash of the inputs of the shard's Merkle subtree, only in a hiding (zero-knowledge) proof

// shardResult is a member's answer for one shard.
type shardResult struct {
	result any    // a shard.ResultOf
	digest Digest // identifies the result in journals
	// A subtree that was built from wrong inputs can reveal the witness of a hiding proof. confirm.go therefore compares
	// the checksum of the member that built a subtree with that of the member that answered its queries. checksum is
	// zero if the message has none (see newResultMessage), or comes from a GPU.
	checksum Digest
}

// resultMessage is a helper's message with the result of a step for one shard.
type resultMessage[T field.Element] struct {
	job       *shard.Job
	result    *shard.ResultOf[T]
	checksum  *Digest // becomes shardResult.checksum; nil if the message has none
	isConfirm bool    // the step is a Confirm, so the message includes result.Checksum
}

// newResultMessage returns the message that encodes from, or decodes into, result and checksum. The checksum is part of
// the message only in a hiding proof, for the steps that build or open a Merkle subtree.
func newResultMessage[T field.Element](j *shard.Job, s *shard.StepOf[T], result *shard.ResultOf[T], checksum *Digest) resultMessage[T] {
	usesSubtree := s.Kind == shard.Commit || s.Kind == shard.CommitFold || s.Kind == shard.Query
	if !j.Sys.Hides() || !usesSubtree {
		checksum = nil
	}
	return resultMessage[T]{job: j, result: result, checksum: checksum, isConfirm: s.Kind == shard.Confirm}
}

// resultDigest is the digest of the message without its checksum. A GPU gives no checksum, so only this digest lets the
// results of a CPU and a GPU be compared.
func (m resultMessage[T]) resultDigest() Digest {
	m.checksum = nil
	return encodeFrame(m.visit).digest()
}

// shardResult returns the contents of the message. frame is the digest of the whole encoded message, which equals
// resultDigest if there is no checksum.
func (m resultMessage[T]) shardResult(frame Digest) shardResult {
	if m.checksum == nil {
		return shardResult{result: *m.result, digest: frame}
	}
	return shardResult{result: *m.result, digest: m.resultDigest(), checksum: *m.checksum}
}

// validDigests reports whether the job's hash function could have made the digests. The digests of an algebraic hash
// must consist of reduced field elements, while other hashes can yield any bytes.
func validDigests(j *shard.Job, digests []merkle.Digest) bool {
	return !j.Sys.Hash.Algebraic() || !slices.ContainsFunc(digests, func(d merkle.Digest) bool {
		var elements [digestBytes / field.WordBytes]field.Elem
		copy(field.Words(elements[:]), d[:])
		return !j.Sys.Ext.Base.Reduced(elements[:])
	})
}

// visit measures, encodes or decodes the message. The kinds of step share one layout, in which the lists that a step
// does not use are empty. The nonce is sent for every step, although it has a meaning only for Grind.
func (m resultMessage[T]) visit(c *coder) {
	x := m.job.Sys.Ext
	r := m.result
	c.digests(r.Digests)
	c.require(c.mode != modeDecode || validDigests(m.job, r.Digests), "a word is out of range")
	for _, k := range slices.Sorted(maps.Keys(r.Values)) {
		visitExts(c, x, r.Values[k])
	}
	for _, sum := range r.Sums {
		for _, point := range sum.Points {
			visitExts(c, x, point)
		}
	}
	for _, row := range slices.Concat(r.Opened...) {
		c.elems(x, row)
	}
	if m.isConfirm {
		c.bytes(r.Checksum[:])
	}
	visitNumber(c, &r.Nonce, uint32(min(x.Base.Modulus(), math.MaxUint32)))
	if m.checksum != nil {
		c.bytes(m.checksum[:])
	}
}

// blankResult returns a zeroed result with the lengths that step s yields for shard i.
func blankResult[T field.Element](j *shard.Job, s *shard.StepOf[T], i int) shard.ResultOf[T] {
	r := shard.ResultOf[T]{Values: map[int][]T{}}
	switch s.Kind {
	case shard.Commit, shard.CommitFold:
		// The coordinator hashes the top of the Merkle tree, the crown, whose widest level has 2^CrownLog nodes. Each
		// shard returns an equal share of that level, or of the leaves if there are fewer. For example, with CrownLog 6
		// and 4 shards, a shard of a large tree returns 64/4 = 16 nodes.
		r.Digests = make([]merkle.Digest, 1<<min(j.CrownLog(), j.LogLeaves(s.Tree))/j.Shards())
	case shard.Evaluate: // Values has, by table, the shard's n values of the quotient.
		for table := range j.LogHeights {
			if n := j.Evaluates(table, i); n > 0 {
				r.Values[table] = make([]T, n)
			}
		}
	case shard.Open:
		r.Sums = blankSums[T](j, s.Spread, i)
	case shard.Gather:
		// The coordinator collects what FRI has yet to fold: the current codeword, and the shorter inputs that are
		// added to it later. The codeword has been folded once for each challenge in Betas, and has 2^top values.
		// CutHeights lists the log lengths of the sharded inputs. For example, with top 10, CutHeights 12 and 8, and
		// 4 shards, Values[10] has 256 values and Values[8] has 64. The input of 2^12 values is already folded in.
		top := j.LogCodeword(len(s.Seen.Betas))
		for _, h := range append(j.CutHeights(), top) {
			if h <= top {
				r.Values[h] = make([]T, 1<<h/j.Shards())
			}
		}
	case shard.Query:
		r.Digests, r.Opened = blankQuery(j, s, i)
	}
	return r
}

// blankQuery returns a zeroed digest for each queried node that lies in shard i, and zeroed rows for each such leaf.
func blankQuery[T field.Element](j *shard.Job, s *shard.StepOf[T], i int) (nodes []merkle.Digest, opened [][][]field.Elem) {
	for _, n := range s.Nodes {
		if j.Owner(n) == i {
			nodes = append(nodes, merkle.Digest{})
		}
	}
	leaves := 1 << j.LogLeaves(s.Tree)
	for _, leaf := range s.Rows {
		if j.Owner(tree.Node{Width: leaves, Index: leaf}) == i {
			opened = append(opened, blankRows(j, s.Tree))
		}
	}
	return nodes, opened
}

// blankSums returns the zeroed partial sums that shard i contributes to the openings. spread is the step's
// Spread, which affects the rows that a shard sums.
func blankSums[T field.Element](j *shard.Job, spread bool, i int) (sums []shard.OpenSumOf[T]) {
	for _, round := range j.Rounds {
		for k, m := range round.Mats {
			if from, to := j.OpenedRows(spread, &m, i); from < to {
				sum := shard.OpenSumOf[T]{Round: round.Kind, Mat: k}
				for range openingPointCount(&m) {
					sum.Points = append(sum.Points, make([]T, m.Width))
				}
				sums = append(sums, sum)
			}
		}
	}
	return sums
}

// blankRows returns the zeroed rows of one leaf of a tree. A matrix that is not divided into shards gets a nil row.
func blankRows(j *shard.Job, id shard.TreeID) [][]field.Elem {
	if id.Folding { // A leaf of a FRI tree has the 2^arity extension elements that fold into one, each of D words.
		return [][]field.Elem{make([]field.Elem, j.Sys.Ext.D<<j.Arities[id.Index])}
	}
	mats := j.Round(id.Round).Mats
	rows := make([][]field.Elem, len(mats))
	for k := range mats {
		if j.Sharded(&mats[k]) {
			rows[k] = make([]field.Elem, mats[k].Width)
		}
	}
	return rows
}

// openingPointCount is the number of points at which a matrix is opened: ζ, and the next row's point if m.Next.
func openingPointCount(m *system.Mat) int {
	if m.Next {
		return 2
	}
	return 1
}
