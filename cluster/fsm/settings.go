package fsm

import (
	"cmp"
	"errors"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// SettingsVersion is the log version from which the state stores every cluster setting.
const SettingsVersion = 9

// maxSettings bounds the stored settings.
const maxSettings = 256

// Setting is a cluster setting that is not part of the Configuration. The state machine only stores it, so a later
// release can add keys without a new log version.
type Setting struct {
	Key   string
	Value uint64
}

func compareSettings(a, b Setting) int { return cmp.Compare(a.Key, b.Key) }

func walkSettings(w *wire.Coder, list *[]Setting) {
	wire.List(w, list, maxSettings, "settings", func(s *Setting) {
		w.Text(&s.Key, maxNameBytes, "key")
		w.U64(&s.Value, "value")
	})
}

// Settings returns the stored cluster settings, sorted by key.
func (s *State) Settings() []Setting { return slices.Clone(s.clusterSettings) }

func (s *State) checkSettings() error {
	if !ascending(s.clusterSettings, compareSettings) {
		return errors.New("settings: records are out of order or duplicated")
	}
	return nil
}

// PutSettings stores the values of some cluster settings, and leaves the others unchanged.
type PutSettings struct {
	Header
	Settings []Setting
}

func (*PutSettings) kind() kind { return kindPutSettings }

func (c *PutSettings) walk(w *wire.Coder) { walkSettings(w, &c.Settings) }

func (c *PutSettings) apply(t *change) *fault.Error {
	next := t.Settings()
	for _, setting := range c.Settings {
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
		t.event(Event{Kind: ConfigurationChanged})
	}
	return nil
}

// succeedSettings keeps the present settings. The longer retention applies, so that a restore expires no proof that
// either state would have kept.
func (s *State) succeedSettings(present *State) {
	retentionMS := max(s.config.RetentionMS, present.config.RetentionMS)
	s.config, s.clusterSettings = present.config, present.clusterSettings
	s.config.RetentionMS = retentionMS
}
