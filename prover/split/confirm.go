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
// Each shard (a range of the committed rows) has a subtree. The member that has built it usually answers the queries
// for it too, and FRI's degree check covers that member's rows.
//
// This file handles the other cases, which arise when shards move. A CPU returns a checksum of the subtree's
// inputs both when it builds a subtree and when it answers queries, so two CPUs can be compared without a further step.
// A GPU returns a zero checksum, but checks its own masks before it answers. The remaining subtrees are built again:
//
//	built by   queries answered by   check
//	CPU        the same member       FRI, or rebuilding if FRI has not covered that member (isUncheckedByFRI)
//	GPU        the same member       the GPU's own check
//	CPU        another CPU           the two checksums
//	any        another member        rebuilding, if either of the two has used a GPU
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

// ownerMustConfirm reports whether a shard's owner should answer the queries even if the builder of the subtree is
// still a member, so that there are two checksums to compare. FRI folds only the rows of owners, so nothing else finds
// the wrong traces or masks of a CPU that has lost all its shards.
func (c *Coordinator) ownerMustConfirm(commit *step, shard int) bool {
	builder := commit.computedBy[shard]
	hasChecksum := commit.checksums[shard] != Digest{}
	if !hasChecksum || c.owners[shard] == nil {
		return false
	}
	return !slices.Contains(c.owners, builder) || c.isUncheckedByFRI(builder)
}

// isUncheckedByFRI reports whether the last sharded FRI codeword has been gathered without a result from m. The
// codeword's degree then says nothing about m's rows. That holds even if m has since become the owner of a shard, by
// computing it in place of a late member.
func (c *Coordinator) isUncheckedByFRI(m *member) bool {
	return slices.ContainsFunc(c.finishedSteps, func(s *step) bool {
		return s.kind == shard.Gather && !slices.Contains(s.computedBy, m)
	})
}

// needsRebuilding reports whether neither FRI, nor a second member's checksum, nor a GPU's own check covers a shard's
// subtree.
func (c *Coordinator) needsRebuilding(commit, query *step, shard int) bool {
	builder := commit.computedBy[shard]
	if query.computedBy[shard] == builder { // A zero checksum means a GPU, which checks its masks before it answers.
		return commit.checksums[shard] != Digest{} && c.isUncheckedByFRI(builder)
	}
	return !hasChecksums(commit, query, shard)
}

// hasChecksums reports whether both the builder of a subtree and the member that has answered its queries have used a CPU.
func hasChecksums(commit, query *step, shard int) bool {
	return commit.checksums[shard] != Digest{} && query.checksums[shard] != Digest{}
}

// rebuildTrees has pickConfirmer's choice build each subtree for which needsRebuilding is true, and compares the
// results. There are two such cases:
//   - One member has built the subtree, another has answered its queries, and either has used a GPU. A GPU gives no
//     checksum, and checks its own masks only before it answers queries.
//   - A CPU that FRI has not checked has answered the queries for its own subtree, for example by duplicating the work
//     of a late member.
//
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
