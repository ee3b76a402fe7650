package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/settings"
)

// settings notes every configured value that does not apply, a retention that the cluster cannot keep, and a value that
// makes the cluster refuse jobs.
func (a *assessment) settings(now time.Time) {
	for _, s := range a.status.Settings {
		if s.Key == settings.KeepProofs && len(s.Older) > 0 && s.Value != config.Default().Store.KeepProofs.String() {
			a.add(Healthy, SettingsDiffer, s.Older[0], "a voter of an earlier release applies its own %s when it leads: %s", s.Key, abridged(s.Older)).
				Remedy = fmt.Sprintf("upgrade these voters, or check that their configuration has %s", s.Value)
		}
		a.settingLimits(s)
		switch known := settings.Named(s.Key); {
		case len(s.Differing) == 0:
		case s.SetBy != "":
			a.overriddenFiles(s)
		case known != nil && known.Founding:
			a.add(Healthy, SettingsDiffer, s.Key, "%s is %s, and a file does not change it, but %s", s.Key, s.Value, describeVoters(s.Differing)).
				Remedy = fmt.Sprintf("to change it, %s; otherwise write %s in these files", known.Remedy("VALUE"), s.Value)
		default:
			a.differingFiles(s, now)
		}
	}
}

// settingLimits notes the limits that keep a value from applying in full, and the jobs that a value refuses.
func (a *assessment) settingLimits(s *rppv1.Setting) {
	var reasons []string
	if len(s.Excessive) > 0 {
		reasons = append(reasons, fmt.Sprintf("a cluster supports at most %s, but %s", s.Maximum, describeVoters(s.Excessive)))
	}
	switch {
	case s.Shortfall == "":
	case s.Key == settings.KeepProofs:
		reasons = append(reasons, s.Shortfall)
	default:
		a.add(Degraded, SettingTooStrict, s.Key, "%s is %s: %s", s.Key, s.Value, s.Shortfall)
	}
	if len(reasons) == 0 {
		return
	}
	cause := SettingsDiffer
	if s.Key == settings.KeepProofs {
		cause = RetentionLimited
	}
	a.add(Healthy, cause, s.Key, "%s is %s: %s", s.Key, s.Value, strings.Join(reasons, "; "))
}

// overriddenFiles notes the files that a command has outranked. A default in a file is not an operator's choice,
// because a new node's file lists every key.
func (a *assessment) overriddenFiles(s *rppv1.Setting) {
	chosen := maps.Clone(s.Differing)
	maps.DeleteFunc(chosen, func(_, value string) bool { return value == s.DefaultValue })
	if len(chosen) > 0 {
		a.add(Healthy, SettingsDiffer, s.Key, "%s was set to %s with a command, so the files do not apply: %s", s.Key, s.Value, describeVoters(chosen)).
			Remedy = fmt.Sprintf("delete the key from these files, or let them decide with 'rpp-node cluster settings reset %s'", s.Key)
	}
}

// differingFiles notes files that the cluster does not follow. That is normal while an operator edits the voters one by
// one, so it does not stop a rolling restart. A lasting difference in the retention degrades the cluster, because the
// operator may rely on either value.
func (a *assessment) differingFiles(s *rppv1.Setting, now time.Time) {
	level := Healthy
	if s.Key == settings.KeepProofs && a.lasted(SettingsDiffer, s.Key, now) >= disagreementGracePeriod {
		level = Degraded
	}
	if s.Proposed != "" {
		why := "no edit has caused that agreement"
		if s.ProposedDeletedProofs > 0 {
			why = fmt.Sprintf("the change would delete %d of its proofs", s.ProposedDeletedProofs)
		}
		a.add(level, SettingsDiffer, s.Key, "every voter has %s = %s, but the cluster keeps %s, because %s", s.Key, s.Proposed, s.Value, why).
			Remedy = fmt.Sprintf("run 'rpp-node cluster settings set %s %s', or the same command with %s to keep that value", s.Key, s.Proposed, s.Value)
		return
	}
	voters := describeVoters(s.Differing)
	if len(s.Unreported) > 0 {
		voters += fmt.Sprintf("; the value of %s is unknown", abridged(s.Unreported))
	}
	a.add(level, SettingsDiffer, s.Key, "the voters disagree about %s: %s applies, but %s", s.Key, s.Value, voters)
}

func describeVoters(values map[string]string) string {
	var parts []string
	for _, voter := range slices.Sorted(maps.Keys(values)) {
		parts = append(parts, voter+" has "+values[voter])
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
