package split

import (
	"fmt"
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// In a hiding (zero-knowledge) proof, a Merkle subtree that was built from wrong rows, masks or salts can reveal the
// witness. The verifier does not notice this if no query reads the wrong part. So when the proof is complete, and
// before it is returned, the coordinator calls confirmTrees. It looks for the faults of honest members, and not for
// attacks, because every member has the witness anyway.
//
// Each shard (a range of the committed rows) has a subtree in each tree, and two steps use it. In the commit step, a
// member of the group builds it: the builder. In the query step, a member opens it: the answerer. Usually both are the
// shard's owner, which does all of the shard's steps. That case gets no further check here: a CPU's wrong rows or lost
// masks would fail FRI's degree check, and a GPU checks its own masks before it answers. Package split compares the
// streams of masks and salts separately (see masks.go). docs/operate/security.md lists what remains unchecked.
//
// These checks miss a builder that has left or lost its shards. For example, helper 1 builds the subtree of shard 5 and
// leaves, and helper 2 folds and opens that shard from rows of its own. FRI then says nothing about helper 1's rows. A
// CPU therefore returns a checksum of the subtree's inputs in both steps, and the two must agree. The last resort is to
// rebuild the subtree and compare the results:
//
//	builder and answerer                  check
//	one CPU, whose rows FRI has folded    FRI's degree check
//	one CPU, whose rows it has not        rebuild
//	one GPU                               the GPU's own check
//	two CPUs                              compare the checksums
//	two members, at least one a GPU       rebuild
//
// A GPU returns no checksum. Nor does a frugal CPU, which holds one shard at a time to save memory, so needsRebuilding
// treats it as a GPU.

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

// ownerMustConfirm reports whether a shard's owner should answer its queries. They normally go to the builder, which
// has the subtree already. But if the builder is a CPU that owns no shard, or that FRI has gone on without, nothing
// checks its rows. The owner's answer then provides a second checksum to compare.
func (c *Coordinator) ownerMustConfirm(commit *step, shard int) bool {
	builder := commit.computedBy[shard]
	if !commit.hasChecksum(shard) || c.owners[shard] == nil {
		return false
	}
	builderOwnsNothing := !slices.Contains(c.owners, builder)
	return builderOwnsNothing || c.isUncheckedByFRI(builder)
}

// isUncheckedByFRI reports whether FRI's degree check says nothing about m's rows, because m gave no result to the
// Gather step, which collects the last sharded codeword. It makes no difference if m has become the owner of a shard
// since then.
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
