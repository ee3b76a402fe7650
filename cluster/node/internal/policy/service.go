package policy

import (
	"context"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/internal/settings"
)

// Describe lists the cluster settings for the leader's status.
func (k *Keeper) Describe() (list []*rppv1.Setting) {
	values, proposals := k.Values(), k.proposals()
	for _, s := range settings.All {
		described := &rppv1.Setting{Key: s.Key, Value: s.Text(values[s.Key]), Differing: map[string]string{}}
		for _, p := range proposals {
			if p.Older {
				described.Older = append(described.Older, p.Voter)
			}
			if value, known := p.Values[s.Key]; !known {
				described.Unreported = append(described.Unreported, p.Voter)
			} else if value != values[s.Key] {
				described.Differing[p.Voter] = s.Text(value)
			}
		}
		if value, agreed := s.Agreed(proposals); agreed && value != values[s.Key] {
			described.Proposed = s.Text(value)
		}
		list = append(list, described)
	}
	return list
}

// ApplySettings applies every value that all voters have, whether or not it was edited.
func (k *Keeper) ApplySettings(ctx context.Context, caller api.Caller, _ *rppv1.ApplySettingsRequest) (*rppv1.ApplySettingsResponse, error) {
	if err := k.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	k.deciding.Lock()
	defer k.deciding.Unlock()
	present, proposals := k.Values(), k.proposals()
	for _, s := range settings.All {
		if value, agreed := s.Agreed(proposals); agreed && value != present[s.Key] {
			if err := k.change(ctx, commit.Actor(caller), s, value, proposals); err != nil {
				return nil, err
			}
		}
	}
	return &rppv1.ApplySettingsResponse{Settings: k.Describe()}, nil
}

// votersWith names the voters that propose a value.
func votersWith(proposals []settings.Proposal, key string, value uint64) string {
	var names []string
	for _, p := range proposals {
		if proposed, known := p.Values[key]; known && proposed == value {
			names = append(names, p.Voter)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}
