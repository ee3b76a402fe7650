package local

import (
	"bytes"
	"context"
	"encoding/json"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
)

// keepsFetches fails unless the state still records which proofs of built-in families their tenant has fetched.
func (w *world) keepsFetches(ctx context.Context, t *testing.T) {
	t.Helper()
	state := must(backup.Decode(bytes.NewReader(w.backup(ctx, t).Data), fsm.Records{}))(t).State
	for key, want := range map[string]bool{"state-1": false, "unfetched-1": true} {
		job, found := state.JobByIdempotencyKey("acme", key)
		if !found {
			t.Fatalf("the job %s is missing", key)
		}
		if got := job.AwaitsFetch(); got != want {
			t.Errorf("the job %s awaits a fetch: %t, want %t", key, got, want)
		}
	}
}

// keepsCancellation fails unless the cancelled job still names who has cancelled it.
func (w *world) keepsCancellation(ctx context.Context, t *testing.T, dir string) {
	t.Helper()
	var want struct {
		CancelledBy string `json:"cancelled_by"`
	}
	if err := json.Unmarshal(userFile(t, dir, "cancelled.json"), &want); err != nil || want.CancelledBy == "" {
		t.Fatalf("the job that the release reported does not say who has cancelled it: %v", err)
	}
	got := must(w.validator(ctx, t, "acme").Jobs.Get(ctx, &rppv1.GetRequest{IdempotencyKey: "cancelled-1"}))(t).Job
	if got.State != rppv1.JobState_JOB_STATE_CANCELLED || got.CancelledBy != want.CancelledBy {
		t.Errorf("the job is %v, want it cancelled by %s", got, want.CancelledBy)
	}
}
