//width:31

package shard

import (
	"maps"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// This file keeps the older task API working for programs outside this module. In that API, a coordinator makes a proof
// by sending tasks to participants. Each task is one operation on one shard (a range of the committed rows):
//
//   - Commit hashes the shard's rows.
//   - Reduce combines the shard's openings into the first codeword of FRI.
//   - CommitFold and Fold, once in each round of FRI, hash the current codeword and fold it.
//   - Query returns rows and Merkle nodes.
//
// The two APIs differ in who remembers the proof so far. A task carries only its new input, and relies on the tasks
// before it. A step (step.go), which is what a participant runs, carries all inputs so far in its field Seen. Run
// bridges the two by collecting a Seen for each shard:
//
//	task           Seen of the step that runs
//	Reduce(c)      claims c
//	CommitFold     claims c
//	Fold(β0)       claims c, Betas [β0]
//	CommitFold     claims c, Betas [β0]
//	Fold(β1)       claims c, Betas [β0, β1]
//
// The number of Betas before a task is thus the index of its folding round.
//
// The width directive above leaves this file out of the generated copy for the 64-bit Goldilocks field.

// TaskOf is one operation on one shard. Only the fields that its Kind reads are set. No task commits to the quotient or
// opens it, because the coordinator does that itself. From Reduce on, the tasks of a shard must run in order, on one
// participant.
//
// Deprecated: use StepOf, which any participant can run in any order.
type TaskOf[T field.Element] struct {
	Kind  Kind
	Shard int

	Round    system.RoundKind // Commit
	Claims   *ClaimsOf[T]     // Reduce
	Addends  map[int][]T      // Reduce: by log height, the coordinator's contribution to the shard's rows
	LogArity int              // CommitFold, Fold
	Beta     T                // Fold
	Tree     TreeID           // CommitFold, Query
	Rows     []int            // Query: global row indices of the tallest matrix of the tree
	Nodes    []tree.Node      // Query: of the whole tree
}

// Task is TaskOf for field.E.
//
// Deprecated: use Step.
type Task = TaskOf[field.E]

// Executor runs tasks and returns their results in the order of the tasks. Challenges arrive
// before the tasks that depend on them.
//
// Deprecated: use Runner.
type Executor interface {
	SetChallenges(c *Challenges) error
	Run(tasks []Task) ([]Result, error)
}

// Run translates a task into a step, and runs it. A task may change inputs that the participant's caches assume to be
// fixed, so Run first drops the cached results that the task invalidates.
func (p *participant[T]) Run(t *TaskOf[T]) (ResultOf[T], error) {
	// seen collects the claims (opened values) and folding challenges of the shard's tasks. Reduce starts it afresh.
	if p.taskSeenByShard[t.Shard] == nil || t.Kind == Reduce {
		p.taskSeenByShard[t.Shard] = &SeenOf[T]{Claims: t.Claims}
	}
	seen, treeID := p.taskSeenByShard[t.Shard], t.Tree
	switch t.Kind {
	case Commit:
		treeID = TreeID{Round: t.Round}
	case Reduce:
		p.restartFRI(t, seen)
	case CommitFold:
		treeID = p.setFoldArity(len(seen.Betas), t.LogArity)
		if key := (treeKey{treeID, t.Shard}); p.trees[key] != nil { // it may be of another codeword or arity
			p.trees[key].Release()
			delete(p.trees, key)
		}
		p.taskTreeIDs[t.Tree] = treeID
	case Fold:
		treeID = p.setFoldArity(len(seen.Betas), t.LogArity)
		seen.Betas = append(seen.Betas, t.Beta) // This begins the next folding round.
	case Query:
		// The caller chose the ID of a folding tree in CommitFold, but the tree is stored under its folding round.
		if storedID, ok := p.taskTreeIDs[treeID]; ok && treeID.Folding {
			treeID = storedID
		}
	}
	return p.doShard(&StepOf[T]{Kind: t.Kind, Seen: *seen, Tree: treeID, Rows: t.Rows, Nodes: t.Nodes}, t.Shard)
}

// restartFRI begins FRI afresh for a Reduce task's shard. The inputs of FRI are the reduced openings: for each height,
// a random combination of the quotients that prove the claimed values. A step has no field for the coordinator's
// contribution (Addends), so restartFRI computes the reduced openings in advance, adds that contribution, and leaves
// the sums in the participant's cache, where the step finds them.
func (p *participant[T]) restartFRI(t *TaskOf[T], seen *SeenOf[T]) {
	maps.DeleteFunc(p.codewords, func(k codewordKey, _ []T) bool { return k.shard == t.Shard })
	for _, logHeight := range p.job.CutHeights() { // the log heights of the matrices that are divided into shards
		delete(p.reducedOpenings, codewordKey{logHeight, t.Shard})
		delete(p.claimsVerified, logHeight)
		cached := p.reduce(seen, logHeight, t.Shard) // This is the cache's own slice, so later steps see the addends.
		// reduce may derive another shard's values from this shard's. Prevent that, because each task has its own
		// claims and addends.
		delete(p.directlyReducedShard, logHeight)
		if add := t.Addends[logHeight]; add != nil {
			p.x.ScaleAddVec(cached, p.x.One(), add)
		}
	}
}

// setFoldArity sets the arity of a folding round, and returns the ID of that round's tree.
func (p *participant[T]) setFoldArity(foldRound, logArity int) TreeID {
	if foldRound == len(p.arities) {
		p.arities = append(p.arities, 0)
	}
	p.arities[foldRound] = logArity
	return TreeID{Folding: true, Index: foldRound}
}

// SetChallenges implements Executor.
//
// Deprecated: a Step carries the challenges.
func (l *InProcess[T]) SetChallenges(c *system.Challenges[T]) error {
	for _, p := range l.participants {
		if err := p.SetChallenges(c); err != nil {
			return err
		}
	}
	return nil
}

// Run implements Executor.
//
// Deprecated: use RunStep.
func (l *InProcess[T]) Run(tasks []TaskOf[T]) ([]ResultOf[T], error) {
	out := make([]ResultOf[T], len(tasks))
	for i := range tasks {
		var err error
		out[i], err = l.participants[tasks[i].Shard%len(l.participants)].Run(&tasks[i])
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Run does one task.
//
// Deprecated: use Do.
func (p *ParticipantOf[T]) Run(t *TaskOf[T]) (ResultOf[T], error) {
	// impl is a *participant[T]. Its interface lacks Run, which the Goldilocks copy does not have.
	return p.impl.(interface {
		Run(*TaskOf[T]) (ResultOf[T], error)
	}).Run(t)
}
