package share

import (
	"context"
	"slices"
	"testing"
)

func TestBudgetServesInOrderButSparesSmallClaims(t *testing.T) {
	b := &Budget{Size: 100, Spare: 16}
	var granted []string
	claim := func(party string, bytes int64) *Claim {
		return b.Claim(party, bytes, func(*Claim) { granted = append(granted, party) })
	}
	want := func(what string, parties ...string) {
		t.Helper()
		if !slices.Equal(granted, parties) {
			t.Errorf("%s: granted to %q, want %q", what, granted, parties)
		}
		granted = nil
	}
	first, second := claim("a", 40), claim("a", 20)
	other := claim("b", 40)
	want("a party gets half", "a", "b")
	large, medium, small := claim("large", 90), claim("medium", 10), claim("small", 2)
	want("only a small claim overtakes", "small")
	second.Release()
	first.Release()
	want("too little is free")
	other.Shrink(10)
	want("enough is free for the first", "large")
	other.Release()
	other.Release()
	want("enough is free for the second", "medium")
	if b.Try("late", 3) != nil {
		t.Error("a second release has freed bytes")
	}
	for _, c := range []*Claim{large, medium, small} {
		c.Release()
	}
	if b.used.Used() != 0 || b.usedSpare != 0 || len(b.waiting) != 0 {
		t.Errorf("%d bytes and %d spare bytes are in use, and %d claims wait", b.used.Used(), b.usedSpare, len(b.waiting))
	}
}

func TestAbandonedWaitBlocksNobody(t *testing.T) {
	b := &Budget{Size: 100}
	b.Try("a", 50)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := b.Wait(ended, "b", 60); err == nil {
		t.Error("a claim exceeds the budget")
	}
	if _, err := b.Wait(ended, "c", 50); err != nil {
		t.Errorf("a claim that fits: %v", err)
	}
}
