package policy

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
)

func TestVoterAppliesAStricterOwnLimitAndTheListingSaysSo(t *testing.T) {
	for key, v := range map[string]struct{ stricter, cluster, looser uint64 }{
		settings.Quota:               {1 << 29, 1 << 30, 0},
		settings.KeepWitnesses:       {0, uint64(day), uint64(2 * day)},
		"devices.time_limit":         {uint64(time.Second), uint64(time.Hour), uint64(day)},
		"devices.circuit_time_limit": {uint64(time.Second), uint64(time.Hour), 0},
	} {
		s := settings.Named(key)
		file := func(value uint64) config.Config { return settings.Values{key: value}.Over(config.Default()) }
		c := newCluster(t, fsm.CommandVersion, file(v.cluster))
		k := c.voters[0]
		want := func(when string, value uint64, isOwn bool) {
			t.Helper()
			c.agree()
			note := health.OwnLimits(k.listing().describe(s))
			if got := s.In(k.OwnConfig()); got != value || s.In(k.Own.Config()) != value || (note != "") != isOwn {
				t.Errorf("%s %s: the voter applies %s, want %s; the note is %q", key, when, s.Text(got), s.Text(value), note)
			}
		}
		want("at first", v.cluster, false)
		c.restart(file(v.looser), 0)
		want("with a looser file", v.cluster, false)
		k.Self.OmittedKeys = []string{key}
		c.restart(config.Default(), 0)
		want("without the line", v.cluster, false)
		k.Self.OmittedKeys = nil
		c.restart(file(v.stricter), 0)
		want("with a stricter file", v.stricter, true)
		_, err := k.SetSetting(t.Context(), api.Caller{}, &rppv1.SetSettingRequest{Key: key, ToDefault: true})
		c.check(err)
		want("after a reset", s.Default(), false)
	}
}

func TestUpgradeLengthensNoVotersTimeForWitnesses(t *testing.T) {
	long := config.Default()
	long.Store.KeepWitnesses = config.Duration(7 * day)
	c := newCluster(t, fsm.OverridesVersion, long, config.Default())
	c.agree()
	k, former := c.voters[1], config.Default().Store.KeepWitnesses
	record := fmt.Appendf(nil, `{"format": "rpp-settings-1", "configured": {%q: %d}}`, settings.KeepWitnesses, former)
	c.check(k.Self.Disk.WriteAtomic(k.Self.Dir.SettingsFile(), record, 0o600))
	k.Self.OmittedKeys = []string{settings.KeepWitnesses}
	for start := range 2 {
		c.restart(config.Default(), 1)
		c.agree()
		note := health.OwnLimits(c.voters[0].listing().describe(settings.Named(settings.KeepWitnesses)))
		if got := k.OwnConfig().Store.KeepWitnesses; got != former || note == "" {
			t.Errorf("start %d: a voter without the line keeps witnesses for %v, want %v; the note is %q", start, got, former, note)
		}
	}
}
