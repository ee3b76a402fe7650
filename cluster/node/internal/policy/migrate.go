package policy

import (
	"context"
	"maps"
	"slices"
	"strings"

	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/state/fsm"
)

// migrate gives the unsettled keys of an older cluster the safest values of its voters. A safer value applies as soon as
// it is reported, so that a silent voter causes no loss. The values are settled once every voter has reported and the
// log version can store them. From then on, this function does nothing.
func (k *Keeper) migrate(ctx context.Context) error {
	if m := k.planMigration(); !m.settles && maps.Equal(m.next, m.present.Values) {
		return nil
	}
	if err := k.Commit.Linearize(ctx); err != nil { // A new leader's state may lack the latest commands.
		return err
	}
	m := k.planMigration()
	for _, key := range m.unsettled {
		if m.next[key] == m.present.Values[key] {
			continue
		}
		if err := k.takeSafer(ctx, settings.Named(key), m); err != nil {
			return err
		}
	}
	if !m.settles {
		return nil
	}
	maps.DeleteFunc(m.next, func(key string, _ uint64) bool { return !slices.Contains(m.unsettled, key) })
	var commands []fsm.Command
	k.Machine.View(func(s *fsm.State) { commands = m.next.Commands(s) })
	for _, c := range commands {
		if _, err := k.Commit.ProposeAs(ctx, k.Self.Name, c); err != nil {
			return err
		}
	}
	return nil
}

// migration is the next step of migrate.
type migration struct {
	unsettled []string
	reports   []settings.Report
	present   settings.Applied
	next      settings.Values
	settles   bool
}

func (k *Keeper) planMigration() (m migration) {
	var canStore bool
	k.Machine.View(func(s *fsm.State) {
		m.unsettled, canStore = settings.Unsettled(s), s.LogVersion() >= fsm.SettingsVersion
	})
	if len(m.unsettled) == 0 {
		return m
	}
	m.present, m.reports = k.Applied(), k.reports()
	m.next, m.settles = settings.Migrate(m.present.Values, m.unsettled, m.reports)
	m.settles = m.settles && canStore
	return m
}

// takeSafer applies and audits one value. Only a field of the state's Configuration is committed at once, because a
// stored value of another setting would be settled.
func (k *Keeper) takeSafer(ctx context.Context, s *settings.Setting, m migration) error {
	value, former := m.next[s.Key], s.Text(m.present.Values[s.Key])
	details := []string{"value", s.Text(value), "former", former, "voters", votersWith(m.reports, s.Key, value)}
	configure, isField := &fsm.Configure{}, false
	k.Machine.View(func(state *fsm.State) { configure.Configuration, isField = state.Configuration().With(s.Key, value) })
	if !isField {
		k.Recorder.RecordAs(k.Self.Name, changeAction, s.Key, details...)
	} else if _, err := k.Commit.StepAs(ctx, k.Self.Name, configure, fsm.NewAuditNote(changeAction, s.Key, details...)); err != nil {
		return err
	}
	k.logChange(s.Key, s.Text(value), former)
	applied := k.Applied()
	applied.Values[s.Key] = value
	k.Own.Learn(applied)
	return nil
}

// votersWith names the voters that report a value.
func votersWith(reports []settings.Report, key string, value uint64) string {
	var names []string
	for _, r := range reports {
		if r.Knows(key) && r.Values[key] == value {
			names = append(names, r.Voter)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}
