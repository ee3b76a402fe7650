package split

import (
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

func (s *Seat) record(e Entry) {
	if len(s.Journal) < MaxEntries {
		s.Journal = append(s.Journal, e)
	}
}

var commitLabels = map[system.RoundKind]string{
	system.Main: "trace", system.Preprocessed: "key", system.Permutation: "lookup", system.Quotient: "quotient", system.Random: "random",
}

func label(k shard.Kind, id shard.TreeID) string {
	if k == shard.Commit {
		return "commit-" + commitLabels[id.Round]
	}
	return k.String()
}
