package split

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system"
)

// appendJournal adds an entry to the participant's record of results. It drops the entry if the journal is full.
// After an invalid proof, the journals of the participants are compared to find the faulty one.
func (s *ParticipantState) appendJournal(e Entry) {
	if len(s.Journal) < MaxEntries {
		s.Journal = append(s.Journal, e)
	}
}

// commitLabels names the Commit step of each round. A label is what a journal shows as Entry.Name.
var commitLabels = map[system.RoundKind]string{
	system.Main: "commit-trace", system.Preprocessed: CommitKey, system.Permutation: "commit-lookup", system.Quotient: "commit-quotient",
	system.Random: "commit-random",
}

// stepLabel returns the readable name of a step, for Entry.Name. The steps on the proving key's tree have their own
// names (CommitKey and QueryKey), because a correct run may skip them.
func stepLabel(k shard.Kind, id shard.TreeID) string {
	switch {
	case k == shard.Commit:
		return commitLabels[id.Round]
	case k == shard.Query && id == keyTree:
		return QueryKey
	}
	return k.String()
}
