package settings

import (
	"fmt"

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

// Unapplied describes the values in a node's configuration that will not apply, as far as the node can know while it is
// stopped. known has the values that the node last knew to apply, and may lack any key.
func Unapplied(c config.Config, known Applied) (warnings []string) {
	for _, s := range All {
		inFile := s.In(c)
		applied, isKnown := known.Values[s.Key]
		var why string
		switch overridden := known.IsOverridden(s.Key); {
		case s.Exceeds(inFile):
			why = "a cluster supports at most " + s.MaxText()
		case !isKnown || !s.Contradicts(inFile, applied) || overridden && inFile == s.Default():
			continue
		case overridden:
			why = s.Text(applied) + " applies, because an operator has set it with 'rpp-node cluster settings set'"
		case s.Founding:
			why = fmt.Sprintf("the cluster has %s, and a file does not change it; to change it, %s", s.Text(applied), s.Remedy(s.Text(inFile)))
		case s.Key == KeepProofs && inFile < applied:
			why = fmt.Sprintf("the cluster keeps %s if the change would delete a proof or another voter disagrees; to change it anyway, %s", s.Text(applied), s.Remedy(s.Text(inFile)))
		default:
			continue
		}
		warnings = append(warnings, fmt.Sprintf("%s is %s in the configuration, but %s", s.Key, s.Text(inFile), why))
	}
	return warnings
}
