package fsm

import (
	"cmp"
	"errors"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// A cluster setting is a configuration key that has one value for the whole cluster. The settings that the state
// machine's own rules use are fields of Configuration. All others are stored as a sorted list of keys and values. A
// setting is overridden if an operator has set it with a command (override.go), which takes precedence over a
// migration and over the limits in a node's own file.

// SettingsVersion is the log version (the version of the Raft log's format) from which the state stores every cluster
// setting.
const SettingsVersion = 9

// maxSettings bounds the stored settings.
const maxSettings = 256

// Setting is the key and the value of a cluster setting. Unless it is part of the Configuration, the state machine only
// stores it, so a later release can add keys without a new log version.
type Setting struct {
	Key   string
	Value uint64
}

func compareSettings(a, b Setting) int { return cmp.Compare(a.Key, b.Key) }

func serializeSettings(w *wire.Coder, list *[]Setting) {
	wire.List(w, list, maxSettings, "settings", func(s *Setting) {
		w.Text(&s.Key, maxNameBytes, "key")
		w.U64(&s.Value, "value")
	})
}

// Settings returns the stored settings that are not part of the Configuration, sorted by key.
func (s *State) Settings() []Setting { return slices.Clone(s.clusterSettings) }

// Setting returns the value of a cluster setting, whether or not it is part of the Configuration.
func (s *State) Setting(key string) (value uint64, stored bool) {
	if value, ok := s.config.Setting(key); ok {
		return value, true
	}
	if at, found := slices.BinarySearchFunc(s.clusterSettings, Setting{Key: key}, compareSettings); found {
		return s.clusterSettings[at].Value, true
	}
	return 0, false
}

func (s *State) checkSettings() error {
	if !isStrictlyAscending(s.clusterSettings, compareSettings) || !isStrictlyAscending(s.overrides, compareOverrides) {
		return errors.New("settings: records are out of order or duplicated")
	}
	return nil
}

// PutSettings stores the values of the listed cluster settings, except for those that are overridden. Settings that are
// not listed keep their values.
type PutSettings struct {
	Header
	Settings []Setting
}

func (*PutSettings) kind() kind { return kindPutSettings }

func (c *PutSettings) serialize(w *wire.Coder) { serializeSettings(w, &c.Settings) }

func (c *PutSettings) apply(t *transition) *fault.Error {
	return t.putSettings(slices.DeleteFunc(slices.Clone(c.Settings), func(s Setting) bool { return t.IsOverridden(s.Key) })...)
}

// putSettings adds or replaces settings. It edits a copy of the list, because snapshots share the list.
func (t *transition) putSettings(list ...Setting) *fault.Error {
	next := t.Settings()
	for _, setting := range list {
		if at, found := slices.BinarySearchFunc(next, setting, compareSettings); found {
			next[at] = setting
		} else {
			next = slices.Insert(next, at, setting)
		}
	}
	if len(next) > maxSettings {
		return fault.New(fault.CodeTooBig, "the limit of %d settings is reached", maxSettings)
	}
	if !slices.Equal(next, t.clusterSettings) {
		t.clusterSettings = next
		t.emit(Event{Kind: ConfigurationChanged})
	}
	return nil
}

// mergeSettings gives s, the state of a backup that is being restored, the settings of the present state. The
// exception is the retention of proofs: the longer of the two applies, so that a restore expires no proof that either
// state would have kept. An operator's override in the present state still takes precedence.
func (s *State) mergeSettings(present *State) {
	next := present.config
	next.RetentionMS = max(next.RetentionMS, s.config.RetentionMS)
	s.config = present.withOverrides(next)
	s.clusterSettings, s.overrides = present.clusterSettings, present.overrides
}
