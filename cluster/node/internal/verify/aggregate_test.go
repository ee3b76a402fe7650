package verify

import (
	"os"
	"testing"

	"rpp-node/prover/proving"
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
	for code, c := range map[proving.Code]struct {
		file    []byte
		chainID uint64
		floor   float64
	}{
		proving.CodeFile:        {file[:100], 7, 100},
		proving.CodeFingerprint: {file, 8, 100},
		proving.CodeFloor:       {file, 7, 110},
	} {
		if resp, v := judgeAggregate(c.file, c.chainID, c.floor); v != nil || resp.Code != string(code) {
			t.Errorf("%s: %s, want %s", resp.Code, resp.Reason, code)
		}
	}
}
