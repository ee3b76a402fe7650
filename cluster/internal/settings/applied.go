package settings

import (
	"maps"
	"slices"

	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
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

// Inheritable returns the values for the file of a new voter. An overridden value would outlast its reset there.
func (a Applied) Inheritable() Values { return a.where(false) }

func (a Applied) where(overridden bool) Values {
	v := maps.Clone(a.Values)
	maps.DeleteFunc(v, func(key string, _ uint64) bool { return a.IsOverridden(key) != overridden })
	return v
}

const appliedFormat = "rpp-applied-1"

// appliedFile is a node's copy of the settings. See docs/formats/member.md.
type appliedFile struct {
	Format string `json:"format"`
	Applied
	Digest string `json:"digest"`
}

func (a Applied) file() appliedFile {
	f := appliedFile{Format: appliedFormat, Applied: a}
	f.Digest = digestOf(f)
	return f
}

func (f *appliedFile) header() (string, bool) { return f.Format, f.Digest == f.file().Digest }

// LoadApplied reads the values that a node last knew to apply. The error wraps fs.ErrNotExist if it has none.
func LoadApplied(disk identity.FS, dir datadir.Dir) (Applied, error) {
	var f appliedFile
	if err := load(disk, dir.AppliedFile(), appliedFormat, &f); err != nil {
		return Applied{}, err
	}
	return Applied{Values: f.Values.Valid(), Overridden: f.Overridden}, nil
}

// Save writes the node's copy of the settings.
func (a Applied) Save(disk identity.FS, dir datadir.Dir) error {
	return save(disk, dir.AppliedFile(), a.file())
}
