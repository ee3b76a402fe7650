package fleet

import (
	"slices"
	"testing"
	"time"

	"rpp-node/cluster/state/fsm"
)

var one, two = fsm.NodeID{1}, fsm.NodeID{2}

// leader drives a Watch, one tick a second.
type leader struct {
	Watch
	term    uint64
	now     time.Time
	members []Worker
}

func newLeader(members ...Worker) *leader {
	l := &leader{term: 1, now: time.Unix(1_000_000, 0), members: members}
	l.Tick(l.term, l.now, l.members)
	return l
}

func (l *leader) wait(d time.Duration) {
	for range d / time.Second {
		l.now = l.now.Add(time.Second)
		l.Tick(l.term, l.now, l.members)
	}
}

func TestPresence(t *testing.T) {
	for name, c := range map[string]struct {
		story func(*leader)
		want  Presence
	}{
		"it reported recently":       {func(l *leader) { l.wait(time.Hour); l.Heard(one, false); l.wait(SilenceMax - time.Second) }, Quiet},
		"it stopped reporting":       {func(l *leader) { l.Heard(one, false); l.wait(SilenceMax) }, Silent},
		"it announced its shutdown":  {func(l *leader) { l.Heard(one, true) }, Left},
		"it came back":               {func(l *leader) { l.Heard(one, true); l.Heard(one, false) }, Quiet},
		"only its session works":     {func(l *leader) { l.Connect(one); l.wait(time.Hour) }, Present},
		"its session has just ended": {func(l *leader) { end := l.Connect(one); l.wait(time.Hour); end(); l.wait(time.Second) }, Quiet},
		"only gossip hears it":       {func(l *leader) { l.members[0].Gossips = true; l.wait(time.Hour) }, Quiet},
		"it is starting":             {func(l *leader) { l.Joined(one); l.wait(StartMax - time.Second) }, Present},
		"it never started":           {func(l *leader) { l.Joined(one); l.wait(StartMax) }, Silent},
		"a new term begins":          {func(l *leader) { l.wait(time.Hour); l.term++; l.wait(time.Second) }, Quiet},
		"another node leads":         {func(l *leader) { l.wait(time.Hour); l.Reset() }, Quiet},
		"it left in an earlier term": {func(l *leader) { l.members[0].Left = true; l.term++; l.wait(time.Second) }, Left},
		"the leader was paused":      {func(l *leader) { l.now = l.now.Add(time.Hour); l.wait(time.Second) }, Quiet},
		"the clock was set back":     {func(l *leader) { l.now = l.now.Add(-time.Hour); l.wait(SilenceMax + time.Second) }, Silent},
	} {
		l := newLeader(Worker{ID: one})
		if c.story(l); l.Presence(one) != c.want {
			t.Errorf("%s: presence %d, want %d", name, l.Presence(one), c.want)
		}
	}
}

func TestOnlyPoolWorkersAreDue(t *testing.T) {
	left := fsm.NodeID{3}
	l := newLeader(Worker{ID: one}, Worker{ID: two, Pooled: true}, Worker{ID: left, Pooled: true})
	l.Heard(left, true)
	for _, step := range []struct {
		wait time.Duration
		want []fsm.NodeID
	}{{LeftGrace - time.Second, nil}, {time.Second, []fsm.NodeID{left}}, {time.Minute, []fsm.NodeID{two, left}}} {
		if l.wait(step.wait); !slices.Equal(l.Due(time.Minute), step.want) {
			t.Errorf("due: %v, want %v", l.Due(time.Minute), step.want)
		}
	}
}

func TestGoneListsTheLongestSilenceFirst(t *testing.T) {
	l := newLeader(Worker{ID: one}, Worker{ID: two})
	l.wait(time.Second)
	l.Heard(one, false)
	l.wait(SilenceMax)
	if got := l.Gone(); !slices.Equal(got, []fsm.NodeID{two, one}) {
		t.Errorf("gone: %v", got)
	}
	l.members = nil
	if l.wait(time.Second); len(l.workers) > 0 {
		t.Error("the Watch remembers workers that are no longer members")
	}
}
