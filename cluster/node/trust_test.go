package node

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store/audit"
)

func (l *life) replaceRoot() error {
	next, err := l.root.Succeed()
	check(l.t, err)
	o := l.operator()
	defer o.Close()
	if _, err = caller.SignIssuer(l.ctx, o, next); err == nil {
		l.root = next
	}
	return err
}

func (l *life) poolToken() (identity.Token, string) {
	return l.newToken(&rppv1.CreateTokenRequest{Role: "worker", Pool: "spot", Limit: 9, TtlMs: day.Milliseconds()})
}

func TestReplacingTheRootInvalidatesNoToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 0)
		first, firstID := l.poolToken()
		tokens := []identity.Token{first}
		for range 2 {
			time.Sleep(time.Second)
			check(t, l.replaceRoot())
			next, _ := l.poolToken()
			tokens = append(tokens, next)
		}
		l.kill(l.awaitLeader())
		for i, token := range tokens {
			check(t, join(l.ctx, l.joining(token, fmt.Sprint("spot-", i))))
		}
		wantCode(t, "a third replacement", l.replaceRoot(), fault.CodeIssuer)
		_, err := l.op.Cluster.RevokeToken(l.ctx, &rppv1.RevokeTokenRequest{Id: firstID})
		check(t, err)
		check(t, l.replaceRoot())
	})
}

// The validator and the worker have certificates from before the replacement.
func TestRecoveryWithANewRootLocksNobodyOut(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 1)
		l.validator("acme").Close()
		_, user := l.user("auditor")
		l.world.remove(user)
		replaced := l.root
		check(t, l.replaceRoot())
		_, err := caller.SignIssuer(l.ctx, l.op, replaced)
		wantCode(t, "signing with the replaced root", err, fault.CodeIssuer)
		time.Sleep(3 * time.Second)
		l.disaster()
		_, err = caller.Renew(l.ctx, l.calling(l.tenants["acme"]))
		check(t, err)
	})
}

func TestOperatorLeavesWithItsVoter(t *testing.T) {
	for name, c := range map[string]struct {
		req             *rppv1.RemoveRequest
		self            bool
		operator, token bool // still work
	}{
		"routine":      {req: &rppv1.RemoveRequest{}, token: true},
		"forced":       {req: &rppv1.RemoveRequest{Force: true}},
		"kept":         {req: &rppv1.RemoveRequest{KeepOperator: true}, operator: true, token: true},
		"by its owner": {req: &rppv1.RemoveRequest{}, self: true, operator: true, token: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLife(t, 3, 0)
				token, _ := l.poolToken()
				unused := l.token("operator", "")
				admin, _ := l.user("operator")
				if c.self {
					admin = l.operatorDir()
				}
				l.lead(l.ctx, "voter-2")
				l.kill("voter-1")
				c.req.Node = "voter-1"
				resp, err := l.caller(admin, true).Cluster.Remove(l.ctx, c.req)
				check(t, err)
				err = l.serves("voter-2", l.credential(l.operatorDir()))
				if (err == nil) != c.operator || resp.Operator == "" || (resp.OperatorKept != "") != c.operator {
					t.Errorf("the operator: %v, after the answer %v", err, resp)
				}
				if err := join(l.ctx, l.joining(unused, "")); (err == nil) != c.operator {
					t.Errorf("its operator token: %v", err)
				}
				if err := join(l.ctx, l.joining(token, "spot-1")); (err == nil) != c.token {
					t.Errorf("its pool token: %v", err)
				}
			})
		})
	}
}

// The new voters have the addresses of the old voters.
func TestNodesThatKnowNoVoterComeBack(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 4, 1)
		l.remove("voter-4")
		time.Sleep(3 * time.Second)
		l.stop("voter-3")
		l.stop("worker-1")
		free := l.hosts["voter-4"]
		for _, old := range []string{"voter-1", "voter-2"} {
			name := fmt.Sprint("voter-", 11+l.joins)
			l.hosts[name] = &host{api: free.api, gossip: free.gossip}
			l.names = append(l.names, name)
			l.newcomer("voter")
			l.settled()
			l.remove(old)
			free = l.hosts[old]
		}
		l.jump(2 * day)
		l.start("worker-1")
		poll.True(t, "the worker has a session", func() bool { return l.leader().Connected(l.ctx, "worker-1") })

		returned := l.open("voter-3")
		poll.True(t, "the voter follows", func() bool { return returned.commit.CatchUp(l.ctx) == nil })
	})
}

func TestHistoryOutsideTheLogOutlivesItsVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 0)
		for range 2 * audit.MaxScanCount {
			l.leader().recorder.RecordLater("test", "earlier.release", "")
		}
		l.backup()
		l.rate.Store(100 << 10)
		l.newcomer("voter")
		l.settled()
		l.remove("voter-1")
		l.wantRecords(map[string]int{"earlier.release": 2 * audit.MaxScanCount, "cluster.backup": 1, "leadership.transfer": 1, "node.join": 1})
	})
}
