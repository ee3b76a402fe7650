package fsm

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
)

func TestMinVoterVersion(t *testing.T) {
	l := oldLab()
	for _, step := range []struct {
		node     int
		announce uint32
		want     uint32
	}{{0, 2, 1}, {1, 3, 1}, {2, 2, 2}, {1, 1, 1}, {1, 2, 2}} {
		l.do(&AnnounceVersion{NodeID: n(step.node), CommandVersion: step.announce})
		if got := l.s.MinVoterVersion(); got != step.want {
			t.Errorf("node %d announced %d: version %d, want %d", step.node, step.announce, got, step.want)
		}
	}
	l.index++
	SetVoters(l.s, l.index, []NodeID{n(0), n(1), n(2), n(3)})
	if got := l.s.MinVoterVersion(); got != 1 {
		t.Errorf("with a voter that has not joined: %d", got)
	}
	if got := New("c").MinVoterVersion(); got != 1 {
		t.Errorf("without voters: %d", got)
	}
}

// Whoever has no vote is named, not counted: only an operator knows whether he comes back.
func TestNonVotersBelow(t *testing.T) {
	l := oldLab()
	for i, m := range []PutMember{{Name: "w2", Role: RoleWorker}, {Name: "learner", Role: RoleVoter}, {Name: "ann", Role: RoleOperator}} {
		m.NodeID, m.PublicKey = n(3+i), nodes[3+i].spki
		l.must(t, &m)
	}
	if got := strings.Join(l.s.NonVotersBelow(2), " "); got != "learner w2" {
		t.Errorf("behind version 2: %s", got)
	}
	for _, c := range announce(2, 4) {
		l.do(c)
	}
	if got := strings.Join(l.s.NonVotersBelow(2), " "); got != "w2" {
		t.Errorf("behind version 2: %s", got)
	}
	if got := l.s.NonVotersBelow(1); len(got) > 0 {
		t.Errorf("behind version 1: %v", got)
	}
}

func announce(version uint32, nodes ...int) (list []Command) {
	for _, i := range nodes {
		list = append(list, &AnnounceVersion{NodeID: n(i), CommandVersion: version})
	}
	return list
}

func TestFinalise(t *testing.T) {
	inForce := func(want uint32) func(*testing.T, *lab, Result) {
		return func(t *testing.T, l *lab, _ Result) {
			if got := l.s.LogVersion(); got != want {
				t.Errorf("version %d is in force, want %d", got, want)
			}
		}
	}
	run(t, []row{
		{lab: oldLab, name: "nobody has announced it", when: &Finalise{Version: 2}, want: fault.CodeNotFinalised, then: inForce(1)},
		{lab: oldLab, name: "one voter has not", given: announce(2, 0, 1), when: &Finalise{Version: 2}, want: fault.CodeNotFinalised},
		{lab: oldLab, name: "all have", given: announce(2, 0, 1, 2), when: &Finalise{Version: 2}, then: inForce(2)},
		{lab: oldLab, name: "a voter takes it back later", given: append(announce(2, 0, 1, 2), &Finalise{Version: 2}), when: announce(1, 1)[0], then: inForce(2)},
		{lab: oldLab, name: "version 1", when: &Finalise{Version: 1}, then: inForce(1)},
	})
}

// A cluster that is being founded has nobody who could be left behind.
func TestFinaliseAtTheFounding(t *testing.T) {
	l := &lab{s: New("cluster-1"), index: 1, nowMS: 1}
	SetVoters(l.s, 1, []NodeID{n(0)})
	if r := l.do(&Finalise{Version: 2}); r.Err != nil || l.s.LogVersion() != 2 {
		t.Errorf("%v, version %d", r.Err, l.s.LogVersion())
	}
}

// What puts a version in force that a node does not know must stop it.
func TestFinaliseOfALaterRelease(t *testing.T) {
	b, err := Encode(&Finalise{Version: CommandVersion + 1})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Decode(b); !errors.Is(err, ErrUnknownCommand) {
		t.Error(err)
	}
}
