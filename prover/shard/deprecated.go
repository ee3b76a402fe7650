//width:31

package shard

import (
	"maps"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// TaskOf is one kernel over one shard. Only the fields that its Kind reads are set. The coordinator commits to the
// quotient and opens it. From Reduce on, the tasks of a shard must run in order, on one participant.
//
// Deprecated: a Step has no such conditions.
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

// Run translates a task into a step. Tasks carry only the latest claims or challenge, so Run accumulates them by shard,
// and drops the cached codewords and trees that a task invalidates.
func (p *participant[T]) Run(t *TaskOf[T]) (ResultOf[T], error) {
	if p.taskSeenByShard[t.Shard] == nil || t.Kind == Reduce {
		p.taskSeenByShard[t.Shard] = &SeenOf[T]{Claims: t.Claims}
	}
	seen, id := p.taskSeenByShard[t.Shard], t.Tree
	switch round := len(seen.Betas); t.Kind {
	case Commit:
		id = TreeID{Round: t.Round}
	case Reduce:
		maps.DeleteFunc(p.codewords, func(k codewordKey, _ []T) bool { return k.shard == t.Shard })
		for _, h := range p.job.CutHeights() {
			delete(p.reducedOpenings, codewordKey{h, t.Shard})
			delete(p.claimsVerified, h)
			word := p.reduce(seen, h, t.Shard)
			delete(p.directlyReducedShard, h) // Claims and addends differ by task, so no other shard may extend this one.
			if add := t.Addends[h]; add != nil {
				p.x.ScaleAddVec(word, p.x.One(), add)
			}
		}
	case CommitFold, Fold:
		if round == len(p.arities) {
			p.arities = append(p.arities, 0)
		}
		id, p.arities[round] = TreeID{Folding: true, Index: round}, t.LogArity
		if t.Kind == Fold {
			seen.Betas = append(seen.Betas, t.Beta)
		} else if key := (treeKey{id, t.Shard}); p.trees[key] != nil { // it may be of another codeword or arity
			p.trees[key].Release()
			delete(p.trees, key)
		}
		if t.Kind == CommitFold {
			p.taskTreeIDs[t.Tree] = id
		}
	case Query:
		if made, ok := p.taskTreeIDs[id]; ok && id.Folding {
			id = made
		}
	}
	return p.doShard(&StepOf[T]{Kind: t.Kind, Seen: *seen, Tree: id, Rows: t.Rows, Nodes: t.Nodes}, t.Shard)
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
	return p.impl.(interface {
		Run(*TaskOf[T]) (ResultOf[T], error)
	}).Run(t)
}
