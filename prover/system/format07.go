package system

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
)

// The start of the transcript in format 0.7, which observes the shapes as field elements.

func (s *System) beginBatch07(t challenger.Transcript, logHeights []int, main []merkle.Digest, publics [][]field.Elem) {
	s.observeSize(t, "tables", len(s.Circuit.Tables))
	for i := range s.Circuit.Tables {
		s.observeSize(t, "log-height", logHeights[i]+s.LogMasking())
		s.observeSize(t, "log-height", logHeights[i])
		s.observeSize(t, "width", s.Circuit.Tables[i].Width)
		s.observeSize(t, "chunks", 1<<s.Layout.Tables[i].LogChunks)
	}
	t.ObserveCap("main", main)
	for _, p := range publics {
		t.Observe("public", p...)
	}
	for i := range s.Circuit.Tables {
		s.observeSize(t, "preprocessed-width", s.Circuit.Tables[i].PrepWidth)
	}
	s.observePreprocessed(t)
}

func (s *System) beginUni07(t challenger.Transcript, logHeight int, main []merkle.Digest, publics []field.Elem) {
	t.Observe("log-height", s.integer(logHeight+s.LogMasking()), s.integer(logHeight))
	t.Observe("preprocessed-width", s.integer(s.Circuit.Tables[0].PrepWidth))
	s.observeUni(t, main, publics)
}
