package split

import (
	"fmt"
	"slices"

	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// confirmTrees checks each Merkle subtree of a hiding proof whose maker has not answered the queries. No query may read a
// wrong part of it. Such a proof is valid, but it must not exist, because it can reveal the witness.
func (c *Coordinator) confirmTrees() error {
	for _, query := range c.finishedSteps {
		commit := c.commitStepOf(query)
		if commit == nil {
			continue
		}
		for i := range commit.computedBy {
			if hasChecksums(commit, query, i) && commit.checksums[i] != query.checksums[i] {
				return fmt.Errorf("%w: two participants have different rows or hashes for shard %d", stark.ErrResult, i)
			}
		}
		if err := c.rebuildTrees(commit, query); err != nil {
			return err
		}
	}
	return nil
}

// ownerMustConfirm reports whether a shard's owner should answer the queries even if the maker of the subtree is still a member.
// FRI folds only the rows of owners, so nothing else finds the wrong traces or masks of a CPU that has lost all its shards.
func (c *Coordinator) ownerMustConfirm(commit *step, shard int) bool {
	builder := commit.computedBy[shard]
	hasChecksum := commit.checksums[shard] != Digest{}
	if !hasChecksum || c.owners[shard] == nil {
		return false
	}
	return !slices.Contains(c.owners, builder) || c.isUncheckedByFRI(builder)
}

// isUncheckedByFRI reports whether the last codeword has been gathered without a result of the member. Its degree then says nothing about
// that member's rows, even if a hedge has given the member a shard since.
func (c *Coordinator) isUncheckedByFRI(m *member) bool {
	return slices.ContainsFunc(c.finishedSteps, func(s *step) bool {
		return s.kind == shard.Gather && !slices.Contains(s.computedBy, m)
	})
}

// needsRebuilding reports whether nothing has checked a subtree so far.
func (c *Coordinator) needsRebuilding(commit, query *step, shard int) bool {
	builder := commit.computedBy[shard]
	if query.computedBy[shard] == builder { // A GPU checks its own masks before it answers.
		return commit.checksums[shard] != Digest{} && c.isUncheckedByFRI(builder)
	}
	return !hasChecksums(commit, query, shard)
}

// hasChecksums reports whether both the maker of a subtree and the member that has answered its queries have used a CPU.
func hasChecksums(commit, query *step, shard int) bool {
	return commit.checksums[shard] != Digest{} && query.checksums[shard] != Digest{}
}

// rebuildTrees has another member build those subtrees again for which a second checksum is missing. A GPU gives no
// checksum, and if it has left early, it has not checked its masks either. A CPU may have hedged the queries for its own subtree.
func (c *Coordinator) rebuildTrees(commit, query *step) error {
	unconfirmedShardsOf := func(m *member) (shards []int) {
		for i, builder := range commit.computedBy {
			if c.needsRebuilding(commit, query, i) && c.pickConfirmer(i, builder, query.computedBy[i]) == m {
				shards = append(shards, i)
			}
		}
		return shards
	}
	for repeatTimeout := c.repeatTimeout(); ; {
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

// pickConfirmer chooses the member that checks a subtree. The member that has answered the queries already has its rows.
func (c *Coordinator) pickConfirmer(shard int, builder, answerer *member) *member {
	for _, m := range [...]*member{answerer, c.owners[shard]} {
		if c.isMember(m) && m != builder {
			return m
		}
	}
	return c.members[0]
}

// dropLateHelpers closes the links of the busy helpers that have shards to compute, and reassigns their shards.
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
