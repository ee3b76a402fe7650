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
	// Unproposed has the values of the voter's file that differ from Values.
	Unproposed Values
	// Edited lists the keys that an operator has changed on this voter, and whose values the cluster has not taken yet.
	Edited []string
	// Older says that the voter runs a release that applies its own values when it leads.
	Older bool
}

// InFile returns the value that the voter's file has, or false if it is unknown.
func (p Proposal) InFile(key string) (uint64, bool) {
	if value, ok := p.Unproposed[key]; ok {
		return value, true
	}
	value, ok := p.Values[key]
	return value, ok
}

// Decide returns the cluster's next values. present has every key. proposals has every voter, and begins with the leader.
func Decide(present Applied, proposals []Proposal) Values {
	next := maps.Clone(present.Values)
	for _, s := range All {
		if value := s.decide(next[s.Key], proposals); s.FilesMayApply(value, present) {
			next[s.Key] = value
		}
	}
	return next
}

// FilesMayApply reports whether the voters' files may give a setting a value.
func (s *Setting) FilesMayApply(value uint64, present Applied) bool {
	if s.Founding || present.IsOverridden(s.Key) {
		return false
	}
	return !present.IsOverridden(s.partner) || s.Check(value, present.Values) == nil
}

func (s *Setting) decide(present uint64, proposals []Proposal) uint64 {
	edited := slices.ContainsFunc(proposals, func(p Proposal) bool { return slices.Contains(p.Edited, s.Key) })
	if value, agreed := s.Agreed(proposals); agreed && edited {
		return value
	}
	for _, p := range proposals {
		if value, known := p.Values[s.Key]; known && s.Safer(value, present) {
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

// AfterReset returns the value of a setting that is reset: the safest value in the voters' files, or the default if
// none is the safest.
func (s *Setting) AfterReset(proposals []Proposal) uint64 {
	var values []uint64
	for _, p := range proposals {
		value, known := p.Values[s.Key]
		if s.Founding { // A voter proposes the value with which it joined.
			value, known = p.InFile(s.Key)
		}
		if known {
			values = append(values, value)
		}
	}
	for _, safest := range values {
		if !slices.ContainsFunc(values, func(other uint64) bool { return other != safest && !s.Safer(safest, other) }) {
			return safest
		}
	}
	return s.Default()
}
