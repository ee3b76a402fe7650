package settings

import (
	"fmt"
	"slices"

	"rpp-node/cluster/config"
)

// Contradicts reports whether the value in a file asks for something else than the value that applies. A file without a
// chain ID or a minimum version asks for nothing, and a higher minimum version includes a lower one.
func (s *Setting) Contradicts(inFile, applied uint64) bool {
	switch s.Key {
	case ChainID:
		return inFile != 0 && inFile != applied
	case MinVersion:
		return inFile > max(applied, 1)
	}
	return s.rounded(inFile) != applied
}

// Remedy says how to make a value apply.
func (s *Setting) Remedy(value string) string {
	if s.Elsewhere != "" {
		return s.Elsewhere
	}
	return fmt.Sprintf("run 'rpp-node cluster settings set %s %s'", s.Key, value)
}

// Unapplied describes the values in a node's configuration file that will not apply to the cluster, as far as the node can
// know while it is stopped. omitted lists the keys that the file lacks. known has the values that the node last knew to apply, and
// may lack any key.
func Unapplied(c config.Config, omitted []string, known Applied) (warnings []string) {
	for _, s := range All {
		inFile := s.In(c)
		applied, isKnown := known.Values[s.Key]
		outrankedDefault := known.IsOverridden(s.Key) && inFile == s.Default() // A new node's file lists every key.
		var why string
		switch {
		case slices.Contains(omitted, s.Key):
			continue
		case s.Exceeds(inFile):
			why = "a cluster supports at most " + s.MaxText()
		case !isKnown || !s.Contradicts(inFile, applied) || outrankedDefault:
			continue
		case s.IsOwnLimit(inFile, applied, known.IsOverridden(s.Key)):
			why = fmt.Sprintf("the cluster has %s; this node applies its own limit to itself until a command sets the key", s.Text(applied))
		default:
			why = fmt.Sprintf("the cluster has %s, and a file does not change it; to change it, %s", s.Text(applied), s.Remedy(s.Text(inFile)))
		}
		warnings = append(warnings, fmt.Sprintf("%s is %s in the configuration, but %s", s.Key, s.Text(inFile), why))
	}
	return warnings
}
