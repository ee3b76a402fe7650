package verify

import (
	"os"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
)

func TestJudgeAggregate(t *testing.T) {
	file, err := os.ReadFile("../../../../prover/aggregate/testdata/sample.v1.aggregate")
	if err != nil {
		t.Fatal(err)
	}
	resp, v := judgeAggregate(file, 7, 100)
	if v == nil || resp.Spec.Variant != "seal/poseidon2" || resp.ProvenBits < 105 || resp.Spec.Statement[0].Value != "3" {
		t.Fatalf("the golden file: %v", resp)
	}
	someItems, err := os.ReadFile("../../../../prover/aggregate/testdata/sample.v1.items.json")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		req      *rppv1.VerifyRequest
		accepted bool
	}{
		"no items":                  {&rppv1.VerifyRequest{}, false},
		"one of three leaves":       {&rppv1.VerifyRequest{Items: [][]byte{someItems}}, false},
		"unseen leaves, by request": {&rppv1.VerifyRequest{Items: [][]byte{someItems}, AcceptUnseenLeaves: true}, true},
		"false items":               {&rppv1.VerifyRequest{Items: [][]byte{[]byte("{}")}, AcceptUnseenLeaves: true}, false},
	} {
		verdict := &rppv1.VerifyResponse{Spec: resp.Spec}
		if leaves := judgeLeaves(verdict, v, c.req); (leaves != nil) != c.accepted || (verdict.Code == string(aggregate.CodeLeaves)) == c.accepted {
			t.Errorf("%s: the code is %q: %s", name, verdict.Code, verdict.Reason)
		}
	}
	for code, c := range map[engine.Code]struct {
		file    []byte
		chainID uint64
		floor   float64
	}{
		engine.CodeFile:        {file[:100], 7, 100},
		engine.CodeFingerprint: {file, 8, 100},
		family.CodeFloor:       {file, 7, 110},
	} {
		if resp, v := judgeAggregate(c.file, c.chainID, c.floor); v != nil || resp.Code != string(code) {
			t.Errorf("%s: %s, want %s", resp.Code, resp.Reason, code)
		}
	}
}
