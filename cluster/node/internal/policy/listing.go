package policy

import (
	"maps"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/state/fsm"
)

// listing has the facts from which the settings are described.
type listing struct {
	applied   settings.Applied
	overrides []fsm.Override
	reports   []settings.Report
	outlook   fsm.RetentionOutlook
	usedBytes uint64 // of store.quota
}

func (k *Keeper) listing() listing {
	l := listing{applied: k.Applied(), reports: k.reports(), usedBytes: k.Replica.UsedBytes()}
	k.Machine.View(func(s *fsm.State) {
		l.overrides = s.Overrides()
		l.outlook = s.RetentionOutlook(k.Self.Now().UnixMilli())
	})
	return l
}

// Describe lists the cluster settings for the leader's status.
func (k *Keeper) Describe() (list []*rppv1.Setting) {
	l := k.listing()
	for _, s := range settings.All {
		list = append(list, l.describe(&s))
	}
	return list
}

// after returns the listing that a command would lead to.
func (l listing) after(c *fsm.OverrideSetting) listing {
	l.overrides = slices.DeleteFunc(slices.Clone(l.overrides), func(o fsm.Override) bool { return o.Key == c.Key })
	if !c.Reset {
		l.overrides = append(l.overrides, fsm.Override{Key: c.Key, By: c.Actor, AtMS: c.NowMS})
	}
	l.applied.Values = maps.Clone(l.applied.Values)
	l.applied.Values[c.Key] = c.Value
	l.applied.Overridden = nil
	for _, o := range l.overrides {
		l.applied.Overridden = append(l.applied.Overridden, o.Key)
	}
	return l
}

func (l listing) describe(s *settings.Setting) *rppv1.Setting {
	value := l.applied.Values[s.Key]
	d := &rppv1.Setting{Key: s.Key, Value: s.Text(value), DefaultValue: s.Text(s.Default()), Origin: l.origin(s)}
	if at := slices.IndexFunc(l.overrides, func(o fsm.Override) bool { return o.Key == s.Key }); at >= 0 {
		d.SetBy, d.SetMs = l.overrides[at].By, l.overrides[at].AtMS
	}
	l.describeFiles(s, d)
	d.Shortfall = l.shortfall(s.Key, value)
	return d
}

func (l listing) origin(s *settings.Setting) string {
	value := l.applied.Values[s.Key]
	inAFile := slices.ContainsFunc(l.reports, func(r settings.Report) bool { return r.Values[s.Key] == value })
	switch {
	case l.applied.IsOverridden(s.Key):
		return settings.FromCommand
	case value == s.Default():
		return settings.FromDefault
	case s.Key == settings.MinVersion && !inAFile: // It has its own command.
		return settings.FromCommand
	}
	return settings.FromFile
}

// describeFiles adds the voters whose files have another value than the cluster, or an unknown value.
func (l listing) describeFiles(s *settings.Setting, d *rppv1.Setting) {
	d.Differing, d.Excessive = map[string]string{}, map[string]string{}
	for _, r := range l.reports {
		switch inFile, asks := r.InFile(s.Key); {
		case !r.Knows(s.Key):
			d.Unreported = append(d.Unreported, r.Voter)
		case !asks:
		case s.Exceeds(inFile):
			d.Excessive[r.Voter], d.Maximum = s.Text(inFile), s.MaxText()
		case s.Contradicts(inFile, l.applied.Values[s.Key]):
			d.Differing[r.Voter] = s.Text(inFile)
		}
	}
}
