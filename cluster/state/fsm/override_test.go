package fsm

import (
	"bytes"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

func override(key string, value uint64) *OverrideSetting {
	return &OverrideSetting{Setting: Setting{key, value}}
}

func wantSettings(t *testing.T, when string, s *State, want ...Setting) {
	t.Helper()
	for _, w := range want {
		if got, _ := s.Setting(w.Key); got != w.Value {
			t.Errorf("%s: %s is %d, want %d", when, w.Key, got, w.Value)
		}
	}
}

func reread(t *testing.T, s *State) *State {
	t.Helper()
	var b bytes.Buffer
	s.Snapshot().WriteTo(&b)
	read, err := ReadSnapshot(&b)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

// A leader may propose the values of the files from a state that lacks the override.
func TestOverrideOutranksTheFiles(t *testing.T) {
	l := newLab()
	fromFiles := func() {
		l.accept(t, &Configure{Configuration: Configuration{9, 9, 9, 9000}}, &PutSettings{Settings: []Setting{{"a", 9}, {"b", 9}}})
	}
	l.accept(t, override(RetentionKey, 5e9), override("a", 5))
	l.s = reread(t, l.s)
	fromFiles()
	wantSettings(t, "overridden", l.s, Setting{RetentionKey, 5e9}, Setting{LiveJobsKey, 9}, Setting{"a", 5}, Setting{"b", 9})
	l.refuses(t, override(LiveJobsKey, 1<<32+1), fault.CodeField)

	l.accept(t, &OverrideSetting{Setting: Setting{"a", 7}, Reset: true})
	wantSettings(t, "reset", l.s, Setting{"a", 7})
	fromFiles()
	wantSettings(t, "after the reset", l.s, Setting{RetentionKey, 5e9}, Setting{"a", 9})
}

func TestSettingsOfVersion9SurviveTheUpgrade(t *testing.T) {
	l := labOf(SettingsVersion)
	l.accept(t, &PutSettings{Settings: []Setting{{"a", 9}}})
	l.refuses(t, override("a", 5), fault.CodeNotFinalised)
	l.s = reread(t, l.s)
	l.accept(t, append(announce(OverridesVersion, 0, 1, 2), &Finalise{Version: OverridesVersion})...)
	if s := reread(t, l.s); len(s.Overrides()) > 0 {
		t.Errorf("the upgrade has made the overrides %v", s.Overrides())
	}
	wantSettings(t, "upgraded", reread(t, l.s), Setting{"a", 9})
	l.accept(t, override("a", 5))
}

func TestRestoreKeepsThePresentOverrides(t *testing.T) {
	backup, present := newLab(), newLab()
	backup.accept(t, override(RetentionKey, 9e9), override("a", 9))
	present.accept(t, override(RetentionKey, 5e9))
	if err := backup.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	wantSettings(t, "restored", backup.s, Setting{RetentionKey, 5e9}, Setting{"a", 0})
	if !backup.s.IsOverridden(RetentionKey) || backup.s.IsOverridden("a") {
		t.Errorf("the overrides are %v", backup.s.Overrides())
	}
}

func TestExpiringPredictsWhatExpireDeletes(t *testing.T) {
	l, p, live := newLab(), plan("a", 0, 1), plan("a", 2, 3)
	l.leaves(t, "a", 0, 1, 2, 3)
	l.accept(t, p.submit(), live.submit(), submit(4, "a", "failing"), fail(4))
	l.prove(t, p, 0, 1, 2)
	l.nowMS += 2 * minuteMS
	l.leaves(t, "a", 5)

	before := l.s.countByState
	jobs, proofs := l.s.CountExpiring(time.Minute, l.nowMS)
	l.accept(t, override(RetentionKey, uint64(time.Minute)), &Expire{})
	if gone := before[Released] - l.s.countByState[Released]; proofs == 0 || proofs != gone || jobs != gone+1 {
		t.Errorf("%d jobs with %d proofs were predicted, but %d proofs and a failed job are gone", jobs, proofs, gone)
	}
}
