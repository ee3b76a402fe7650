package settings

import (
	"maps"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
)

func apply(t *testing.T, s *fsm.State, c fsm.Command) {
	t.Helper()
	if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
		t.Fatal(err)
	}
}

func TestCommandStoresOnlyItsOwnSetting(t *testing.T) {
	for _, version := range []uint32{fsm.SettingsVersion - 1, fsm.SettingsVersion} {
		s := fsm.New("test")
		fsm.SetVoters(s, 1, []fsm.NodeID{{1}})
		apply(t, s, &fsm.Finalise{Version: version})
		want := Stored(s)
		for key, value := range (Values{KeepProofs: 5 * hour, queueJobs: 77, tenantJobs: 33, "advanced.lease": 2 * minute}) {
			c := Command(s, key, value)
			if storable := version >= fsm.SettingsVersion || key != "advanced.lease"; storable != (c != nil) {
				t.Fatalf("version %d, %s: the command is %v", version, key, c)
			}
			if c != nil {
				apply(t, s, c)
				want[key] = value
			}
			if got := Stored(s); !maps.Equal(got, want) {
				t.Errorf("version %d, after %s: the state has %v, want %v", version, key, got, want)
			}
		}
		if c := s.Configuration(); c.RetentionMS != 5*time.Hour.Milliseconds() || c.LiveJobsMax != 77 || c.JobsPerTenantMax != 33 {
			t.Errorf("version %d: the state machine works with %+v", version, c)
		}
		if version >= fsm.SettingsVersion {
			apply(t, s, &fsm.PutSettings{Settings: []fsm.Setting{{Key: "limits.split_max", Value: 1 << 40}, {Key: "a.later_key", Value: 1}}})
			if got := Stored(s); !maps.Equal(got, want) {
				t.Errorf("an invalid value applies: %v", got)
			}
		}
	}
}

// The leader would otherwise propose the same change forever, or ignore the voter's value.
func TestConfiguredValuesAreThoseThatAClusterCanStore(t *testing.T) {
	for _, keep := range []time.Duration{time.Hour + time.Microsecond, 100_000 * time.Hour} {
		c, s := config.Default(), fsm.New("test")
		c.Store.KeepProofs = config.Duration(keep)
		c.Advanced.Heartbeat, c.Advanced.Lease = config.Duration(time.Hour), config.Duration(9*time.Hour)
		c.Limits.QueueJobs, c.Limits.TenantJobs = 1, 1
		v := Of(c)
		apply(t, s, Command(s, KeepProofs, v[KeepProofs]))
		if got := Stored(s)[KeepProofs]; got != v[KeepProofs] || !maps.Equal(v.Valid(), v) {
			t.Errorf("the state has a retention of %v, and the valid part of %v is %v", time.Duration(got), v, v.Valid())
		}
	}
}

func TestInheritedFileOmitsDefaultUnknownAndFixedValues(t *testing.T) {
	v := Values{KeepProofs: Of(config.Default())[KeepProofs], ChainID: 99, tenantJobs: 7}
	if got, want := string(v.TOML()), "limits.tenant_jobs = 7\n"; got != want {
		t.Errorf("the file is %q, want %q", got, want)
	}
}

func TestEachSettingHasItsSafeDirection(t *testing.T) {
	directions := map[string][]uint64{ // Each value is safer than those before it.
		"limits.gpu_repeat_every": {0, 1000, 10, 1}, "advanced.heartbeat": {hour, minute},
		"devices.circuit_time_limit": {minute, hour, 0},
	}
	for _, s := range All {
		ascending, listed := directions[s.Key]
		if !listed {
			ascending = []uint64{minute, hour}
		}
		ordered := s.Key != "limits.split_cells" && s.Key != "limits.split_network_mbit"
		for i, present := range ascending {
			for j, proposed := range ascending {
				want := present
				if !s.Founding && ordered && j > i {
					want = proposed
				}
				if got := Decide(Applied{Values: Values{s.Key: present}}, []Proposal{{Values: Values{s.Key: proposed}}, {}})[s.Key]; got != want {
					t.Errorf("%s: one voter with %d changes %d to %d, want %d", s.Key, proposed, present, got, want)
				}
			}
		}
	}
}

func TestSilentVoterAgreesToNoValue(t *testing.T) {
	const key = "limits.gpu_repeat_every"
	proposals := []Proposal{{Values: Values{key: 0}, Edited: []string{key}}, {}}
	if got := Decide(Applied{Values: Values{key: 10}}, proposals)[key]; got != 10 {
		t.Errorf("the value is %d", got)
	}
}
