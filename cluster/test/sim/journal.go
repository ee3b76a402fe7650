package sim

import (
	"fmt"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// The journals of a group have one step, which all participants repeat if the proof is invalid.

// journal has the result that its writer has computed itself. The step depends on how the proof is divided.
func journal(c *internalv1.Crew, right bool) *internalv1.Journal {
	result := []byte("right")
	if !right {
		result = fmt.Append(nil, "false on ", c.Seats[c.Seat].Device)
	}
	return &internalv1.Journal{Entries: []*internalv1.JournalEntry{{Name: "commit-trace", Step: fmt.Append(nil, c.LogShards), Result: result, Conducted: c.Seat == 0}}}
}

// invalidProofJournal is a coordinator's. It has the liar's result, and then the coordinator's own.
func invalidProofJournal(c *internalv1.Crew, liar uint32) *internalv1.Journal {
	j := journal(c, true)
	lie := &internalv1.JournalEntry{Name: "commit-trace", Step: j.Entries[0].Step, Result: []byte("false"), Conducted: true, Seat: liar}
	j.Spoiled, j.Entries = true, slices.Insert(j.Entries, 0, lie)
	return j
}
