package settings

import (
	"maps"
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/state/fsm"
)

func apply(t *testing.T, s *fsm.State, c fsm.Command) {
	t.Helper()
	if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
		t.Fatal(err)
	}
}

func TestCommandsStoreAndSettleEveryValue(t *testing.T) {
	s, want := fsm.New("test"), Of(config.Default())
	fsm.SetVoters(s, 1, []fsm.NodeID{{1}})
	apply(t, s, &fsm.Finalise{Version: fsm.CommandVersion})
	apply(t, s, &fsm.OverrideSetting{Setting: fsm.Setting{Key: queueJobs, Value: 77}})
	apply(t, s, &fsm.OverrideSetting{Setting: fsm.Setting{Key: lease, Value: minute}})
	if keys := Unsettled(s); !slices.Contains(keys, KeepProofs) || slices.Contains(keys, queueJobs) || slices.Contains(keys, lease) {
		t.Errorf("after two commands, the unsettled keys are %v", keys)
	}
	maps.Copy(want, Values{KeepProofs: 5 * hour, queueJobs: 77, tenantJobs: 33, lease: minute, Quota: 1 << 30})
	for _, c := range want.Commands(s) {
		apply(t, s, c)
	}
	if got := Stored(s); !maps.Equal(got, want) || len(Unsettled(s)) > 0 {
		t.Errorf("the state has %v, want %v; unsettled: %v", got, want, Unsettled(s))
	}
	apply(t, s, &fsm.PutSettings{Settings: []fsm.Setting{{Key: "limits.split_max", Value: 1 << 40}, {Key: "a.later_key", Value: 1}}})
	if delete(want, "limits.split_max"); !maps.Equal(Stored(s), want) {
		t.Errorf("an invalid value applies: %v", Stored(s))
	}
}

// The founding would otherwise fail, and a migration would ignore the voter's value.
func TestConfiguredValuesAreThoseThatAClusterCanStore(t *testing.T) {
	for _, keep := range []time.Duration{time.Hour + time.Microsecond, 100_000 * time.Hour} {
		c, s := config.Default(), fsm.New("test")
		c.Store.KeepProofs = config.Duration(keep)
		c.Advanced.Heartbeat, c.Advanced.Lease = config.Duration(time.Hour), config.Duration(9*time.Hour)
		c.Limits.QueueJobs, c.Limits.TenantJobs = 1, 1
		v := Of(c)
		apply(t, s, Values{KeepProofs: v[KeepProofs]}.Commands(s)[0])
		if got := Stored(s)[KeepProofs]; got != v[KeepProofs] || !maps.Equal(v.Valid(), v) {
			t.Errorf("the state has a retention of %v, and the valid part of %v is %v", time.Duration(got), v, v.Valid())
		}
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
		ordered := s.Key != "limits.split_cells" && s.Key != "limits.split_network_mbit" && s.Key != ChainID
		for i, present := range ascending {
			for j, proposed := range ascending {
				if got, want := s.Safer(proposed, present), ordered && j > i; got != want {
					t.Errorf("%s: %d is safer than %d: %v", s.Key, proposed, present, got)
				}
			}
		}
	}
}
