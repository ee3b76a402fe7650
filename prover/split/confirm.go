package split

import (
	"fmt"
	"slices"

	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// In a hiding (zero-knowledge) proof, a Merkle subtree that was built from wrong rows, masks or salts can reveal the
// witness. The verifier does not notice this if no query reads the wrong part, so the coordinator checks before it
// releases the proof.
//
// Each shard (a range of the committed rows) has a subtree and an owner, the member of the group that normally does its
// steps. The member that computes the subtree is its builder, and the member that answers its queries is its answerer.
// All three are usually the same, but can differ if the shard has moved or a member was late.
//
// A CPU returns a checksum of the subtree's inputs, both as builder and as answerer. A GPU returns none. Nor does a
// frugal CPU, which holds one shard at a time to save memory, so it counts as a GPU when subtrees are chosen for
// rebuilding. Every subtree must pass one check:
//
//	builder and answerer                  check
//	one CPU, whose rows FRI has folded    FRI's degree check
//	one CPU, whose rows it has not        the subtree is built again, and the results are compared
//	one GPU                               the GPU checks its own masks before it answers
//	two CPUs                              their checksums are compared
//	two members, at least one a GPU       the subtree is built again, and the results are compared
//
// Below, commit is the step that has built a tree, and query is the step that has opened it.

// confirmTrees checks the subtrees of every queried tree except the proving key's. It returns an error that wraps
// stark.ErrResult if two members disagree about a subtree.
func (c *Coordinator) confirmTrees() error {
	for _, query := range c.finishedSteps {
		commit := c.commitStepOf(query)
		if commit == nil {
			continue
		}
		for i := range commit.computedBy {
			if commit.hasChecksum(i) && query.hasChecksum(i) && commit.checksums[i] != query.checksums[i] {
				return fmt.Errorf("%w: two participants have different rows or hashes for shard %d", stark.ErrResult, i)
			}
		}
		if err := c.rebuildTrees(commit, query); err != nil {
			return err
		}
	}
	return nil
}

// ownerMustConfirm reports whether a shard's owner, instead of its builder, should answer the queries, so that there are
// two checksums to compare. That is so if the builder is a CPU whose rows FRI does not fold, and so does not check:
// either it owns no shard, or FRI has already gone on without it (isUncheckedByFRI).
func (c *Coordinator) ownerMustConfirm(commit *step, shard int) bool {
	builder := commit.computedBy[shard]
	if !commit.hasChecksum(shard) || c.owners[shard] == nil {
		return false
	}
	builderOwnsNothing := !slices.Contains(c.owners, builder)
	return builderOwnsNothing || c.isUncheckedByFRI(builder)
}

// isUncheckedByFRI reports whether the last sharded FRI codeword has been gathered without a result from m. The
// codeword's degree then says nothing about m's rows. That holds even if m has since become the owner of a shard, by
// computing it in place of a late member.
func (c *Coordinator) isUncheckedByFRI(m *member) bool {
	return slices.ContainsFunc(c.finishedSteps, func(s *step) bool {
		return s.kind == shard.Gather && !slices.Contains(s.computedBy, m)
	})
}

// needsRebuilding reports whether a shard's subtree can be checked only by building it again (see the table above).
func (c *Coordinator) needsRebuilding(commit, query *step, shard int) bool {
	builder, answerer := commit.computedBy[shard], query.computedBy[shard]
	builtOnCPU := commit.hasChecksum(shard)
	if answerer == builder {
		return builtOnCPU && c.isUncheckedByFRI(builder)
	}
	bothOnCPU := builtOnCPU && query.hasChecksum(shard)
	return !bothOnCPU
}

// hasChecksum reports whether the step's result for a shard came with a checksum. A GPU or a frugal CPU returns none.
func (s *step) hasChecksum(shard int) bool { return s.checksums[shard] != Digest{} }

// rebuildTrees repeats the commit step for the subtrees that need rebuilding, and returns an error if a result differs.
// A helper that does not deliver in time is dropped, and the next pass picks another member.
func (c *Coordinator) rebuildTrees(commit, query *step) error {
	unconfirmedShardsOf := func(m *member) (shards []int) {
		for i, builder := range commit.computedBy {
			if c.needsRebuilding(commit, query, i) && c.pickConfirmer(i, builder, query.computedBy[i]) == m {
				shards = append(shards, i)
			}
		}
		return shards
	}
	repeatTimeout := c.repeatTimeout()
	for {
		firstMismatch, complete := c.repeatStep(commit, repeatTimeout, unconfirmedShardsOf)
		if firstMismatch >= 0 {
			return fmt.Errorf("%w: two participants have built different Merkle trees for shard %d", stark.ErrResult, firstMismatch)
		}
		if complete {
			return nil
		}
		c.dropLateHelpers(unconfirmedShardsOf)
		if c.err != nil {
			return c.err
		}
	}
}

// pickConfirmer chooses the member that builds a subtree again. It prefers the member that has answered the queries,
// which already has the rows, and then the shard's owner. If both are lost or are the builder, it returns the
// coordinator.
func (c *Coordinator) pickConfirmer(shard int, builder, answerer *member) *member {
	for _, m := range [...]*member{answerer, c.owners[shard]} {
		if c.isMember(m) && m != builder {
			return m
		}
	}
	return c.members[0]
}

// dropLateHelpers closes the links of the busy helpers for which shardsOf returns shards, and waits until their calls
// have ended. finishCall drops each helper whose call has failed, and reassigns its shards.
func (c *Coordinator) dropLateHelpers(shardsOf func(*member) []int) {
	var late []*member
	for _, m := range c.members[1:] {
		if m.inFlight != nil && shardsOf(m) != nil {
			late = append(late, m)
			_ = m.link.Stream.Close() // The call's goroutine reports the failure.
		}
	}
	for slices.ContainsFunc(late, func(m *member) bool { return m.inFlight != nil }) {
		c.finishCall(<-c.finishedCalls)
	}
}
