package leaderstate

import (
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestOnlyTheFirstFaultCounts(t *testing.T) {
	right := map[task]string{{"a", 0}: "x", {"b", 0}: "y"}
	entry := func(step, result string, conducted bool, seat uint32) *internalv1.JournalEntry {
		return &internalv1.JournalEntry{Step: []byte(step), Result: []byte(result), Conducted: conducted, Seat: seat}
	}
	for _, c := range []struct {
		name          string
		first, second *internalv1.JournalEntry
		blamed        bool
	}{
		{"an honest helper", entry("a", "x", false, 0), entry("b", "y", false, 0), false},
		{"a helper's false result", entry("a", "x", false, 0), entry("b", "?", false, 0), true},
		{"a helper that was given a false step", entry("?", "?", false, 0), entry("b", "?", false, 0), false},
		{"a conductor that was given a false result", entry("a", "?", true, 1), entry("?", "?", true, 0), false},
		{"a conductor's false result", entry("a", "?", true, 0), entry("?", "?", true, 1), true},
		{"a conductor's false step", entry("a", "x", true, 1), entry("?", "?", true, 1), true},
	} {
		if got := contradicts(right, &internalv1.Journal{Entries: []*internalv1.JournalEntry{c.first, c.second}}); got != c.blamed {
			t.Errorf("%s: blamed %v", c.name, got)
		}
	}
}
