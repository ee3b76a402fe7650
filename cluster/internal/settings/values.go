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
	leaseMax     = time.Hour // the scheduler's limit
)

// Of returns the cluster settings in a configuration, limited to the values that a cluster supports.
func Of(c config.Config) Values {
	c.Store.KeepProofs = config.Duration(time.Duration(fsm.RetentionMS(time.Duration(c.Store.KeepProofs))) * time.Millisecond)
	c.Advanced.Lease = min(c.Advanced.Lease, config.Duration(leaseMax))
	c.Advanced.Heartbeat = min(c.Advanced.Heartbeat, config.Duration(leaseMax/3))
	v := Values{}
	for _, s := range All {
		v[s.Key] = s.get(&c)
	}
	return v
}

// Over returns a configuration in which these values replace the cluster settings.
func (v Values) Over(c config.Config) config.Config {
	for _, s := range All {
		if value, ok := v[s.Key]; ok {
			s.set(&c, value)
		}
	}
	return c
}

// Valid returns the values that a configuration file could have. Values from other nodes pass through it.
func (v Values) Valid() Values {
	// Keys that limit each other are checked alone, because the cluster may take them from different voters.
	lenient := config.Default()
	lenient.Limits.TenantJobs = 1
	lenient.Advanced.Heartbeat, lenient.Advanced.Lease = config.Duration(heartbeatMin), config.Duration(leaseMax)
	valid := Values{}
	for _, s := range All {
		value, known := v[s.Key]
		c := Values{s.Key: value}.Over(lenient)
		if known && c.Check() == nil && Of(c)[s.Key] == value {
			valid[s.Key] = value
		}
	}
	return valid
}

// TOML returns the values that a new voter inherits as a configuration file. It omits the values that are defaults.
func (v Values) TOML() []byte {
	var text strings.Builder
	defaults := Of(config.Default())
	for _, s := range All {
		value, ok := v[s.Key]
		switch {
		case !ok || s.fixed || value == defaults[s.Key]:
		case s.quoted:
			fmt.Fprintf(&text, "%s = '%s'\n", s.Key, s.Text(value))
		default:
			fmt.Fprintf(&text, "%s = %s\n", s.Key, s.Text(value))
		}
	}
	return []byte(text.String())
}

// Stored returns the values in a replicated state. Every log version stores the retention and the limits on the number
// of jobs. The other values are absent before fsm.SettingsVersion.
func Stored(s *fsm.State) Values {
	v := Values{}
	for _, setting := range s.Settings() {
		v[setting.Key] = setting.Value
	}
	v = v.Valid()
	c := s.Configuration()
	v[KeepProofs] = uint64(time.Duration(c.RetentionMS) * time.Millisecond)
	v[queueJobs] = uint64(c.LiveJobsMax)
	v[tenantJobs] = uint64(c.JobsPerTenantMax)
	return v
}

// Command returns the command that stores a value in a replicated state, or nil if the state's log version cannot
// store that setting.
func Command(s *fsm.State, key string, value uint64) fsm.Command {
	c := s.Configuration()
	switch {
	case key == KeepProofs:
		c.RetentionMS = fsm.RetentionMS(time.Duration(value))
	case key == queueJobs:
		c.LiveJobsMax = uint32(value)
	case key == tenantJobs:
		c.JobsPerTenantMax = uint32(value)
	case s.CommandVersion() >= fsm.SettingsVersion:
		return &fsm.PutSettings{Settings: []fsm.Setting{{Key: key, Value: value}}}
	default:
		return nil
	}
	return &fsm.Configure{Configuration: c}
}
