package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// OverridesVersion is the log version from which an operator can set a cluster setting with a command.
const OverridesVersion = 10

// Override records that an operator has set a cluster setting with a command. Settings otherwise come from the founding
// or from a migration, through the commands Configure and PutSettings. Those commands leave an overridden setting
// unchanged. The value itself is stored with the other settings.
type Override struct {
	Key  string
	By   string
	AtMS int64
}

func compareOverrides(a, b Override) int { return cmp.Compare(a.Key, b.Key) }

func (o *Override) serialize(w *wire.Coder) {
	w.Text(&o.Key, maxNameBytes, "key")
	w.Text(&o.By, maxActorBytes, "by")
	w.Millis(&o.AtMS, "at")
}

// Overrides lists the settings that an operator has set, sorted by key.
func (s *State) Overrides() []Override { return slices.Clone(s.overrides) }

// IsOverridden reports whether an operator has set a setting.
func (s *State) IsOverridden(key string) bool {
	return slices.ContainsFunc(s.overrides, func(o Override) bool { return o.Key == key })
}

// withOverrides returns c with each overridden field replaced by its current value in the state. An override whose key
// names no field of Configuration leaves c unchanged.
func (s *State) withOverrides(c Configuration) Configuration {
	for _, o := range s.overrides {
		present, _ := s.config.Setting(o.Key)
		c, _ = c.With(o.Key, present)
	}
	return c
}

// OverrideSetting stores an operator's value of one cluster setting.
type OverrideSetting struct {
	Header
	Setting
	// Reset ends the override. The value, which is then usually the default, is still stored.
	Reset bool
}

func (*OverrideSetting) kind() kind { return kindOverrideSetting }

func (c *OverrideSetting) serialize(w *wire.Coder) {
	w.Text(&c.Key, maxNameBytes, "key")
	w.U64(&c.Value, "value")
	w.Bool(&c.Reset, "reset")
}

func (c *OverrideSetting) apply(t *transition) *fault.Error {
	next := slices.DeleteFunc(t.Overrides(), func(o Override) bool { return o.Key == c.Key })
	if !c.Reset {
		next = append(next, Override{Key: c.Key, By: t.actor, AtMS: t.nowMS})
		slices.SortFunc(next, compareOverrides)
	}
	if len(next) > maxSettings {
		return fault.New(fault.CodeTooBig, "the limit of %d settings is reached", maxSettings)
	}
	if err := c.store(t); err != nil {
		return err
	}
	t.overrides = next
	t.emit(Event{Kind: ConfigurationChanged})
	return nil
}

// store writes the value to the Configuration if the key names one of its fields, and otherwise to the list of
// settings.
func (c *OverrideSetting) store(t *transition) *fault.Error {
	next, isField := t.config.With(c.Key, c.Value)
	if !isField {
		return t.putSettings(c.Setting)
	}
	if err := next.check(); err != nil {
		return err
	}
	t.config = next
	return nil
}
