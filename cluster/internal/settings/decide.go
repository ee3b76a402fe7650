package settings

import (
	"maps"
	"slices"
)

// Proposal is what a voter's configuration says about the cluster settings.
type Proposal struct {
	Voter string
	// Values is empty if the voter has not reported, or runs a release that does not report its settings.
	Values Values
	// Edited lists the keys that an operator has changed on this voter, and whose values the cluster has not taken yet.
	Edited []string
	// Older says that the voter runs a release that applies its own values when it leads.
	Older bool
}

// WithoutRetentionEdit returns the proposal of a voter whose edit of the retention is older than the latest removal of a
// member. That member may have been the voter that held the edit back, and its removal must not delete proofs.
func (p Proposal) WithoutRetentionEdit() Proposal {
	p.Edited = slices.DeleteFunc(slices.Clone(p.Edited), func(key string) bool { return key == KeepProofs })
	return p
}

// Decide returns the cluster's next values. present has every key. proposals has every voter, and begins with the leader.
func Decide(present Values, proposals []Proposal) Values {
	next := maps.Clone(present)
	for _, s := range All {
		next[s.Key] = s.decide(present[s.Key], proposals)
	}
	return next
}

func (s *Setting) decide(present uint64, proposals []Proposal) uint64 {
	if s.fixed {
		return proposals[0].Values[s.Key]
	}
	edited := slices.ContainsFunc(proposals, func(p Proposal) bool { return slices.Contains(p.Edited, s.Key) })
	if value, agreed := s.Agreed(proposals); agreed && edited {
		return value
	}
	for _, p := range proposals {
		if value, known := p.Values[s.Key]; known && s.safer(value, present) {
			present = value
		}
	}
	return present
}

// Agreed returns the value that every voter has, or false if the voters disagree or one of their values is unknown.
func (s *Setting) Agreed(proposals []Proposal) (uint64, bool) {
	first := proposals[0].Values[s.Key]
	for _, p := range proposals {
		if value, known := p.Values[s.Key]; !known || value != first {
			return 0, false
		}
	}
	return first, true
}
