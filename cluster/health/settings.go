package health

import (
	"fmt"
	"maps"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/settings"
)

// settings notes each cluster setting for which a voter has another value than the cluster. That is normal while an
// operator edits the voters one by one, so it does not stop a rolling restart. A lasting disagreement about the retention
// degrades the cluster, because the operator may rely on either value.
func (a *assessment) settings(now time.Time) {
	for _, s := range a.status.Settings {
		if s.Key == settings.KeepProofs && len(s.Older) > 0 && s.Value != config.Default().Store.KeepProofs.String() {
			a.add(Healthy, SettingsDiffer, s.Older[0], "a voter of an earlier release applies its own %s when it leads: %s", s.Key, abridged(s.Older)).
				Remedy = fmt.Sprintf("upgrade these voters, or check that their configuration has %s", s.Value)
		}
		if len(s.Differing) == 0 {
			continue
		}
		level := Healthy
		if s.Key == settings.KeepProofs && a.lasted(SettingsDiffer, s.Key, now) >= disagreementPatience {
			level = Degraded
		}
		if s.Proposed != "" {
			a.add(level, SettingsDiffer, s.Key, "every voter has %s = %s, but the cluster keeps %s, because no edit has caused that agreement", s.Key, s.Proposed, s.Value).
				Remedy = fmt.Sprintf("to use %s, run 'rpp-node cluster settings --apply'; otherwise set %s to %s on every voter", s.Proposed, s.Key, s.Value)
			continue
		}
		a.add(level, SettingsDiffer, s.Key, "the voters disagree about %s: %s applies, but %s", s.Key, s.Value, describeDiffering(s))
	}
}

func describeDiffering(s *rppv1.Setting) string {
	var parts []string
	for _, voter := range slices.Sorted(maps.Keys(s.Differing)) {
		parts = append(parts, voter+" has "+s.Differing[voter])
	}
	if len(s.Unreported) > 0 {
		return fmt.Sprintf("%s; the value of %s is unknown", abridged(parts), abridged(s.Unreported))
	}
	return abridged(parts)
}

// lasted returns for how long earlier assessments have had a finding.
func (a *assessment) lasted(cause Cause, subject string, now time.Time) time.Duration {
	for _, f := range a.status.Findings {
		if Cause(f.Cause) == cause && f.Subject == subject && f.SinceMs > 0 {
			return now.Sub(time.UnixMilli(f.SinceMs))
		}
	}
	return 0
}
