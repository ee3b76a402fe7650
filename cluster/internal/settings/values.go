package settings

import (
	"fmt"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/state/fsm"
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

// Commands returns the commands that store values in a replicated state, in the order in which to commit them. The
// state must have fsm.SettingsVersion, unless the values are all fields of its Configuration. The minimum version is left
// out, because it has its own command.
func (v Values) Commands(state *fsm.State) (commands []fsm.Command) {
	fields := state.Configuration()
	var others []fsm.Setting
	for _, s := range All {
		value, known := v[s.Key]
		if !known || s.Key == MinVersion {
			continue
		}
		if next, isField := fields.With(s.Key, value); isField {
			fields = next
		} else {
			others = append(others, fsm.Setting{Key: s.Key, Value: value})
		}
	}
	if fields != state.Configuration() {
		commands = append(commands, &fsm.Configure{Configuration: fields})
	}
	if len(others) > 0 { // It comes last, because it settles the fields too.
		commands = append(commands, &fsm.PutSettings{Settings: others})
	}
	return commands
}
