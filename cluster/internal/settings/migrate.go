package settings

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// Unsettled lists the keys whose values a state has not taken from the voters' files yet. It is empty for a cluster
// that this release has founded, and after the migration.
//
// Before fsm.SettingsVersion, each leader has put its own retention and limits on jobs into the state, so those values
// are unsettled too. The chain ID marks the end of that time: no command sets it, and it is stored with the other values.
func Unsettled(state *fsm.State) (keys []string) {
	stored := Stored(state)
	_, migrated := stored[ChainID]
	for _, s := range All {
		_, isStored := stored[s.Key]
		_, isField := state.Configuration().Setting(s.Key)
		fromALeader := isField && !migrated && !state.IsOverridden(s.Key)
		if !isStored || fromALeader {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// Migrate returns the present values, in which each unsettled key has the safest value that a voter has reported.
// complete says that every voter has reported all those keys, so that the result may be stored for good.
func Migrate(present Values, unsettled []string, reports []Report) (next Values, complete bool) {
	next, complete = maps.Clone(present), true
	for _, s := range All {
		if !slices.Contains(unsettled, s.Key) || s.Founding {
			continue
		}
		for _, r := range reports {
			switch value := r.Values[s.Key]; {
			case !r.Knows(s.Key):
				complete = false
			case s.Safer(value, next[s.Key]) && s.Check(value, next) == nil:
				next[s.Key] = value
			}
		}
	}
	return next, complete
}

// KeptLimits returns the own limits that a voter has had under an earlier release without a line in its file. That
// release applied a default or an inherited value for such a key, and the cluster's value would loosen the limit.
// The first call takes the limits from that release's record and stores them, so it must precede ForgetEdits.
func KeptLimits(disk identity.FS, dir datadir.Dir, omitted []string, known Applied) (Values, error) {
	var record struct{ Configured Values }
	b, _, err := disk.Read(dir.SettingsFile(), maxFileBytes)
	upgrading := err == nil && json.Unmarshal(b, &record) == nil
	former := record.Configured.Valid()
	if !upgrading {
		stored, _ := loadFrom(disk, dir.LimitsFile()) // Only an upgraded voter has this file.
		former = stored.Values
	}
	kept := Values{}
	for key, value := range former {
		cluster, isKnown := known.Values[key]
		applies := !isKnown && !upgrading || isKnown && Named(key).IsOwnLimit(value, cluster, known.IsOverridden(key))
		if applies && slices.Contains(omitted, key) {
			kept[key] = value
		}
	}
	if !upgrading {
		return kept, nil
	}
	return kept, Applied{Values: kept, Overridden: []string{}}.saveTo(disk, dir.LimitsFile())
}

// ForgetEdits empties the file with which a voter of an earlier release has detected edits of its configuration, so that
// KeptLimits takes the limits from it only once.
func ForgetEdits(disk identity.FS, dir datadir.Dir) error {
	record, _, err := disk.Read(dir.SettingsFile(), maxFileBytes)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(record) == 0 {
		return nil
	}
	return disk.WriteAtomic(dir.SettingsFile(), nil, 0o600)
}
