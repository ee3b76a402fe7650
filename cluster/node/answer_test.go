package node

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

func TestRepeatedCallGetsALongAnswer(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		s := &losses{life: newLife(t, 2, 0), routes: map[string]bool{}, audit: map[string]int{}}
		dir, name := s.user("operator")
		creator := s.caller(dir, true)
		const tokens = 520
		for range tokens {
			_, err := creator.Cluster.CreateToken(s.ctx, &rppv1.CreateTokenRequest{Role: "worker"})
			check(t, err)
		}
		s.between = func() {
			s.leader().services.members.HandOver()
			time.Sleep(time.Second)
		}
		removed := lost(s, s.client(s.operatorDir()).Cluster.Remove, &rppv1.RemoveRequest{Node: name})
		s.want("revoked tokens", len(removed.RevokedTokens), tokens)
	})
}

func TestAnswerThatIsTooLongToKeepIsNotRecalled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		log, caller := w.leader().commit, api.Caller{Request: [32]byte{1}}
		answer := &rppv1.RemoveResponse{Operator: strings.Repeat("x", 2<<20)}
		_, err := log.Finish(ctx, caller, nil, fsm.AuditNote{}, answer)
		check(t, err)
		if log.Recall(caller, &rppv1.RemoveResponse{}) || !log.AnswerLost(caller) {
			t.Error("the cluster claims to have the answer")
		}
	})
}
