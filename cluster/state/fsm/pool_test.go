package fsm

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"testing"

	"rpp-node/cluster/fault"
)

func poolToken(limit uint32) *CreatePoolToken {
	return &CreatePoolToken{ID: "pool", SecretHash: d(70), Pool: "spot", Limit: limit, ExpiresMS: 9_000_000}
}

func spotKey(i int) []byte {
	key := numbered[[32]byte](i)
	return SPKI(ed25519.PublicKey(key[:]))
}

func spot(i int) NodeID { return NodeIDOf(spotKey(i)) }

func joinPool(i int) *JoinPool {
	return &JoinPool{Token: "pool", SecretHash: d(70), Name: fmt.Sprint("spot-", i), PublicKey: spotKey(i), APIAddress: "10.0.0.1:7400"}
}

func moveSpot(i int) *UpdateMember {
	return &UpdateMember{PutMember{NodeID: spot(i), Name: fmt.Sprint("spot-", i), Role: RoleWorker, PublicKey: spotKey(i), APIAddress: "10.0.0.2:7400"}}
}

func retire(workers ...NodeID) *RetireWorkers { return &RetireWorkers{Workers: workers} }

func TestPool(t *testing.T) {
	size := func(want int) func(*testing.T, *lab, Result) {
		return func(t *testing.T, l *lab, _ Result) {
			if got := l.s.PoolSize("spot"); got != want {
				t.Errorf("the pool has %d workers, want %d", got, want)
			}
		}
	}
	with := func(change func(*JoinPool)) *JoinPool {
		c := joinPool(0)
		change(c)
		return c
	}
	one := []Command{poolToken(1), joinPool(0)}
	run(t, []row{
		{name: "two workers share a token and an address", given: []Command{poolToken(2), joinPool(0)}, when: joinPool(1), then: size(2)},
		{name: "the limit is reached", given: one, when: joinPool(1), want: fault.CodeTooBig},
		{name: "a member joins again at the limit", given: one, when: joinPool(0), then: size(1)},
		{name: "a retired worker makes room", given: append(one[:2:2], retire(spot(0))), when: joinPool(1), then: size(1)},
		{name: "a retired worker joins again", given: append(one[:2:2], retire(spot(0))), when: joinPool(0), then: size(1)},
		{name: "a removed worker stays out", given: append(one[:2:2], &RemoveMember{NodeID: spot(0)}), when: joinPool(0), want: fault.CodeRevoked},
		{name: "a wrong secret", given: one[:1], when: with(func(c *JoinPool) { c.SecretHash = d(71) }), want: fault.CodeToken},
		{name: "a revoked token", given: []Command{poolToken(1), &RevokeToken{ID: "pool"}}, when: joinPool(0), want: fault.CodeToken},
		{name: "revoking keeps the workers", given: one, when: &RevokeToken{ID: "pool"}, then: size(1)},
		{name: "a single-use token", given: []Command{token()}, when: with(func(c *JoinPool) { c.Token, c.SecretHash = "tk1", d(7) }), want: fault.CodeToken},
		{name: "a pool token is never spent", given: one[:1], when: &SpendToken{ID: "pool", SecretHash: d(70), Node: spot(0)}, want: fault.CodeToken},
		{name: "the key of a voter", given: one[:1], when: with(func(c *JoinPool) { c.PublicKey = nodes[0].spki }), want: fault.CodeNameTaken},
		{name: "a pool worker becomes no operator", given: one, when: &PutMember{NodeID: spot(0), Name: "x", Role: RoleOperator, PublicKey: spotKey(0)}, want: fault.CodeNameTaken},
		{name: "a worker that moves stays in its pool", given: one, when: moveSpot(0), then: size(1)},
		{name: "a late update brings no retired worker back", given: append(one[:2:2], retire(spot(0))), when: moveSpot(0), then: func(t *testing.T, l *lab, _ Result) {
			if _, ok := l.s.Member(spot(0)); ok {
				t.Error("the worker is a member again")
			}
		}},
		{name: "no limit", when: poolToken(0), want: fault.CodeField},
		{name: "a limit above the cluster's", when: poolToken(MaxWorkers + 1), want: fault.CodeField},
		{lab: oldLab, name: "before the upgrade is finalised", when: poolToken(1), want: fault.CodeNotFinalised},
		{name: "only pool workers are retired", when: retire(n(0)), then: func(t *testing.T, l *lab, _ Result) {
			if _, ok := l.s.Member(n(0)); !ok {
				t.Error("a voter was retired")
			}
		}},
	})
}

func TestPoolTokenExpires(t *testing.T) {
	l := newLab()
	c := poolToken(2)
	c.ExpiresMS = l.nowMS + 1000
	l.must(t, c)
	l.must(t, joinPool(0))
	l.nowMS = c.ExpiresMS
	if r := l.do(joinPool(1)); !fault.Is(r.Err, fault.CodeTokenExpired) {
		t.Errorf("joining with an expired token: %v", r.Err)
	}
}

func TestRetiredWorkersLeaveNoRecord(t *testing.T) {
	l := newLab()
	l.must(t, poolToken(1))
	before := len(snapshotOf(t, l.s))
	for i := range 50 {
		l.must(t, joinPool(i))
		l.must(t, retire(spot(i)))
	}
	if after := len(snapshotOf(t, l.s)); after != before {
		t.Errorf("the state grew from %d to %d bytes", before, after)
	}
}

func TestRetiringKeepsAQuarantinedWorkerOut(t *testing.T) {
	l := newLab()
	for _, c := range []Command{poolToken(1), joinPool(0), &QuarantineDevice{Device: "spot-0/0", Node: spot(0)}, retire(spot(0))} {
		l.must(t, c)
	}
	if r := l.do(joinPool(0)); !fault.Is(r.Err, fault.CodeRevoked) {
		t.Errorf("the quarantined worker joins again: %v", r.Err)
	}
	if l.s.DeviceQuarantined("spot-0/0", spot(1)) {
		t.Error("the next machine of that name inherits the quarantine")
	}
}

func TestRestoreBringsNoRetiredWorkerBack(t *testing.T) {
	backup, present := newLab(), newLab()
	backup.must(t, poolToken(1))
	backup.must(t, joinPool(0))
	if err := backup.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	if backup.s.PoolSize("spot") != 0 {
		t.Error("the retired worker is a member again")
	}
}

func TestWorkersKeepNobodyElseOut(t *testing.T) {
	l := newLab()
	l.must(t, poolToken(MaxWorkers))
	for i := range MaxWorkers {
		l.s.members[spot(i)] = &Member{ID: spot(i), Name: fmt.Sprint("w", i), Role: RoleWorker}
	}
	if r := l.do(joinPool(MaxWorkers)); !fault.Is(r.Err, fault.CodeTooBig) {
		t.Errorf("one worker too many: %v", r.Err)
	}
	l.must(t, person(ann, RoleOperator))
	if _, err := ReadSnapshot(bytes.NewReader(snapshotOf(t, l.s))); err != nil {
		t.Error(err)
	}
}

func TestTokensEndWithTheirCreator(t *testing.T) {
	l := newLab()
	l.must(t, person(ann, RoleOperator))
	byAnn := func(c Command) Result {
		*c.CommandHeader() = Header{NowMS: l.nowMS, Actor: "rpp://cluster-1/operator/" + n(ann).String()}
		l.index++
		return Apply(l.s, l.index, c)
	}
	if r := byAnn(poolToken(1)); r.Err != nil {
		t.Fatal(r.Err)
	}
	l.must(t, token())
	l.must(t, &RemoveMember{NodeID: n(ann)})
	if left := l.s.Tokens(); len(left) != 1 || left[0].ID != "tk1" {
		t.Errorf("tokens after the removal: %+v", left)
	}
	if r := byAnn(poolToken(1)); !fault.Is(r.Err, fault.CodeRevoked) {
		t.Errorf("a token that was requested just before the removal: %v", r.Err)
	}
}
