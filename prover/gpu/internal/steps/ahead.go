package steps

import (
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
)

// Masks and salts depend on no challenge, so the host uploads those of the next commitment while the GPU hashes a
// commitment. They wait in the next commitment's own buffers, which the Footprint counts from the start. The work is done
// within the call that starts the step, so a job that ends early has only these buffers to release.

// commitOrder is the order in which a proof makes its commitments.
var commitOrder = []system.RoundKind{system.Main, system.Permutation, system.Quotient, system.Random}

// roundAhead returns the commitment whose masks the host should derive during a step for some shards, if there is any.
func (r *run[T]) roundAhead(s *shard.StepOf[T], shards []int) (k system.RoundKind, ok bool) {
	hashes := s.Kind == shard.Commit && len(shards) > 0
	if !hashes || !r.job.Sys.Hides() || r.expectsMoreShards(s.Tree, shards) {
		return k, false
	}
	for _, next := range commitOrder[slices.Index(commitOrder, s.Tree.Round)+1:] {
		if r.job.Round(next) != nil {
			return next, r.commitments[next] == nil
		}
	}
	return k, false
}

// expectsMoreShards reports whether further requests for a tree may follow that for some shards. A coordinator asks for the
// first tree one shard at a time, and the GPU would run out of work if the host kept it waiting for an answer.
func (r *run[T]) expectsMoreShards(id shard.TreeID, shards []int) bool {
	if id.Round != system.Main {
		return false
	}
	for at := range r.job.Shards() {
		if r.ranges[treeShard{id, at}].count() == 0 && !slices.Contains(shards, at) {
			return true
		}
	}
	return false
}

// deriveAhead uploads the masks and salts of a commitment that has not been made.
func (r *run[T]) deriveAhead(k system.RoundKind) {
	for mat, v := range r.allocate(k).mats {
		if v.width > 0 {
			r.uploadOnce(r.masksOf(v, k, mat), k, mat)
			r.uploadOnce(r.saltsOf(v, k, mat), k, mat)
		}
	}
}
