package settings

import (
	"fmt"
	"strings"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
)

// Values holds values of cluster settings by their keys. A key is absent if its value is unknown. Keys of later
// releases are ignored.
type Values map[string]uint64

const (
	heartbeatMin = 50 * time.Millisecond
	day          = uint64(24 * time.Hour)
)

// Of returns the cluster settings in a configuration, limited to the values that a cluster supports.
func Of(c config.Config) Values {
	v := Values{}
	for _, s := range All {
		v[s.Key] = s.rounded(s.In(c))
		if s.Exceeds(v[s.Key]) {
			v[s.Key] = s.Max
		}
	}
	return v
}

// rounded drops the digits that the replicated state does not store.
func (s *Setting) rounded(value uint64) uint64 {
	if s.Key == KeepProofs {
		return value - value%uint64(time.Millisecond)
	}
	return value
}

// Exceeds reports whether a value is above the maximum that a cluster supports.
func (s *Setting) Exceeds(value uint64) bool { return s.Max != 0 && value > s.Max }

// MaxText formats the maximum, which is a duration.
func (s *Setting) MaxText() string {
	if s.Max%day == 0 {
		return fmt.Sprintf("%dd", s.Max/day)
	}
	return s.Text(s.Max)
}

// Over returns a configuration in which these values replace the cluster settings.
func (v Values) Over(c config.Config) config.Config {
	for _, s := range All {
		if value, ok := v[s.Key]; ok {
			s.put(&c, value)
		}
	}
	return c
}

// Valid returns the values that a cluster could have. Values from other nodes pass through it. Keys that limit each
// other are checked alone, because the cluster may take them from different voters.
func (v Values) Valid() Values {
	valid := Values{}
	for _, s := range All {
		if value, known := v[s.Key]; known && s.rounded(value) == value && s.Check(value, nil) == nil {
			valid[s.Key] = value
		}
	}
	return valid
}

// TOML returns the values that a new voter inherits as a configuration file. It omits the values that are defaults.
func (v Values) TOML() []byte {
	var text strings.Builder
	for _, s := range All {
		value, ok := v[s.Key]
		switch {
		case !ok || s.Elsewhere != "" || value == s.Default():
		case s.hasUnit():
			fmt.Fprintf(&text, "%s = '%s'\n", s.Key, s.Text(value))
		default:
			fmt.Fprintf(&text, "%s = %s\n", s.Key, s.Text(value))
		}
	}
	return []byte(text.String())
}

// Stored returns the values in a replicated state. Every log version stores the retention and the limits on the number
// of jobs. Most other values are absent before fsm.SettingsVersion.
func Stored(state *fsm.State) Values {
	v := Values{}
	for _, setting := range state.Settings() {
		v[setting.Key] = setting.Value
	}
	v = v.Valid()
	for _, s := range All {
		if value, isField := state.Configuration().Setting(s.Key); isField {
			v[s.Key] = value
		}
	}
	v[MinVersion] = 0 // as in a file without a minimum
	if minimum := state.MinCircuitVersion(); minimum > 1 {
		v[MinVersion] = uint64(minimum)
	}
	return v
}

// Command returns the command that stores a value from the voters' files in a replicated state, or nil if the state's
// log version cannot store that setting.
func Command(s *fsm.State, key string, value uint64) fsm.Command {
	if c, isField := s.Configuration().With(key, value); isField {
		return &fsm.Configure{Configuration: c}
	}
	if s.LogVersion() >= fsm.SettingsVersion {
		return &fsm.PutSettings{Settings: []fsm.Setting{{Key: key, Value: value}}}
	}
	return nil
}
