package settings

import (
	"maps"
	"slices"

	"rpp-node/cluster/state/fsm"
)

// The origins of a value in a listing.
const (
	FromDefault = "default"
	FromFile    = "file"
	FromCommand = "command"
)

// Applied has the values that apply to a cluster.
type Applied struct {
	Values Values `json:"values"`
	// Overridden lists the keys that an operator has set with a command.
	Overridden []string `json:"overridden"`
}

// AppliedIn returns what a replicated state has stored.
func AppliedIn(s *fsm.State) Applied {
	a := Applied{Values: Stored(s), Overridden: []string{}}
	for _, o := range s.Overrides() {
		a.Overridden = append(a.Overridden, o.Key)
	}
	return a
}

// IsOverridden reports whether an operator has set a key with a command.
func (a Applied) IsOverridden(key string) bool { return slices.Contains(a.Overridden, key) }

// Equal reports whether both have the same values and overrides.
func (a Applied) Equal(b Applied) bool {
	return maps.Equal(a.Values, b.Values) && slices.Equal(a.Overridden, b.Overridden)
}

// Overrides returns the values that outrank a node's file.
func (a Applied) Overrides() Values { return a.where(true) }

// Inheritable returns the values for the file of a new voter. It omits an overridden value, which the next command would
// leave outdated there.
func (a Applied) Inheritable() Values { return a.where(false) }

func (a Applied) where(overridden bool) Values {
	v := maps.Clone(a.Values)
	maps.DeleteFunc(v, func(key string, _ uint64) bool { return a.IsOverridden(key) != overridden })
	return v
}
