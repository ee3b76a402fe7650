package split

import (
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

func (s *ParticipantState) appendJournal(e Entry) {
	if len(s.Journal) < MaxEntries {
		s.Journal = append(s.Journal, e)
	}
}

var commitLabels = map[system.RoundKind]string{
	system.Main: "commit-trace", system.Preprocessed: CommitKey, system.Permutation: "commit-lookup", system.Quotient: "commit-quotient",
	system.Random: "commit-random",
}

func stepLabel(k shard.Kind, id shard.TreeID) string {
	switch {
	case k == shard.Commit:
		return commitLabels[id.Round]
	case k == shard.Query && id == keyTree:
		return QueryKey
	}
	return k.String()
}
