package system

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/challenger/separator"
)

// The start of the transcript in format 0.8, which puts the shapes into a domain separator.

func (s *System) beginBatch08(t challenger.Transcript, logHeights []int, main []merkle.Digest, publics [][]field.Elem) {
	s.batchSeparator().Absorb(t)
	for _, h := range logHeights {
		s.observeSize(t, "log-height", h+s.LogMasking())
	}
	t.ObserveCap("main", main)
	for _, p := range publics {
		t.Observe("public", p...)
	}
	s.observePreprocessed(t)
}

func (s *System) beginUni08(t challenger.Transcript, logHeight int, main []merkle.Digest, publics []field.Elem) {
	s.uniSeparator(logHeight).Absorb(t)
	s.observeUni(t, main, publics)
}

func (s *System) batchSeparator() *separator.Separator {
	tables, sep := s.Circuit.Tables, separator.New("p3-batch-stark", s.Ext)
	sep.Label(len(tables))
	for i := range tables {
		sep.Label(tables[i].Width)
		sep.Element("degree_bits")
	}
	sep.Commitment("main_commitment")
	for i := range tables {
		sep.Label(tables[i].PrepWidth)
		sep.Publics(tables[i].Publics)
	}
	if s.HasPreprocessed() {
		sep.Commitment("preprocessed_commitment")
	}
	if s.Circuit.HasLookups() {
		sep.ProofOfWork("lookup_pow", s.Custom.LookupPoWBits)
		sep.Challenge("lookup_alpha")
		sep.Challenge("lookup_beta")
		sep.Commitment("permutation_commitment")
	}
	for i := range tables {
		if len(tables[i].Lookups) > 0 {
			sep.Element("lookup_terminal")
		}
	}
	sep.Challenge("constraint_challenge")
	sep.Commitment("quotient_commitment")
	if s.Hides() {
		sep.Commitment("randomization_commitment")
	}
	sep.ProofOfWork("ood_pow", s.Custom.OODPoWBits)
	sep.Challenge("zeta")
	sep.Protocol("opening_argument")
	return sep
}

func (s *System) uniSeparator(logHeight int) *separator.Separator {
	t, sep := &s.Circuit.Tables[0], separator.New("p3-uni-stark", s.Ext)
	sep.Label(logHeight+s.LogMasking(), logHeight, t.Width, t.PrepWidth, t.Periodic, 1<<s.Layout.Tables[0].LogChunks, bit(t.MainNext), bit(t.PrepNext))
	sep.Commitment("trace_commitment")
	if t.PrepWidth > 0 {
		sep.Commitment("preprocessed_commitment")
	}
	sep.Publics(t.Publics)
	sep.Challenge("alpha")
	sep.Commitment("quotient_commitment")
	if s.Hides() {
		sep.Commitment("random_commitment")
	}
	if s.Custom.OODPoWBits > 0 { // a batch lists this step for 0 bits too
		sep.ProofOfWork("ood_pow", s.Custom.OODPoWBits)
	}
	sep.Challenge("zeta")
	sep.Protocol("opening_argument")
	return sep
}

func bit(set bool) int {
	if set {
		return 1
	}
	return 0
}
