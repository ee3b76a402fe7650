package health

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/settings"
)

// settings notes every configured value that does not apply, a retention that the cluster cannot keep, and a value that
// makes the cluster refuse jobs.
func (a *assessment) settings() {
	for _, s := range a.status.Settings {
		a.settingLimits(s)
		if own := OwnLimits(s); own != "" {
			a.add(Healthy, SettingsDiffer, s.Key, "%s is %s, but %s", s.Key, s.Value, own).
				Remedy = fmt.Sprintf("to apply one value on every node, run 'rpp-node cluster settings set %s %s'", s.Key, s.Value)
		}
		a.differingFiles(s)
	}
}

// OwnLimits says which voters apply their own limit instead of a setting's value. It is empty if none does.
func OwnLimits(s *rppv1.Setting) string {
	own := maps.Clone(s.Differing)
	maps.DeleteFunc(own, func(_, value string) bool { return !isOwnLimit(s, value) })
	if len(own) == 0 {
		return ""
	}
	return "these voters apply their own limit to themselves: " + describeVoters(own)
}

func isOwnLimit(s *rppv1.Setting, inFile string) bool {
	known := settings.Named(s.Key)
	if known == nil {
		return false
	}
	own, ownErr := known.Parse(inFile)
	cluster, clusterErr := known.Parse(s.Value)
	return ownErr == nil && clusterErr == nil && known.IsOwnLimit(own, cluster, s.Origin == settings.FromCommand)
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

// differingFiles notes the files that ask for another value, and names the command that would apply it. After a command,
// a default in a file asks for nothing, because a new node's file lists every key.
func (a *assessment) differingFiles(s *rppv1.Setting) {
	asked := maps.Clone(s.Differing)
	maps.DeleteFunc(asked, func(_, value string) bool {
		return s.SetBy != "" && value == s.DefaultValue || isOwnLimit(s, value)
	})
	known := settings.Named(s.Key)
	if len(asked) == 0 || known == nil {
		return
	}
	value := "VALUE"
	if values := slices.Compact(slices.Sorted(maps.Values(asked))); len(values) == 1 {
		value = values[0]
	}
	a.add(Healthy, SettingsDiffer, s.Key, "%s is %s, and a file does not change it, but %s", s.Key, s.Value, describeVoters(asked)).
		Remedy = fmt.Sprintf("to change it, %s; otherwise delete the key from these files", known.Remedy(value))
}

func describeVoters(values map[string]string) string {
	var parts []string
	for _, voter := range slices.Sorted(maps.Keys(values)) {
		parts = append(parts, voter+" has "+values[voter])
	}
	return abridged(parts)
}
