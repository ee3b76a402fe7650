package jobs

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestRetryNote(t *testing.T) {
	second := &rppv1.Span{Kind: "lease", Name: "prove", Device: "b/0", StartUs: 100, Reason: "a/0 is late"}
	helper := &rppv1.Span{Kind: "lease", Name: "help", Device: "c/0", StartUs: 100}
	for _, c := range []struct {
		outcome    string
		durationUs int64
		want       string
	}{
		{"crashed", 90, " (the previous attempt on a/0 ended: crashed)"},
		{"proved", 90, " (the proof of a/0 is repeated as a check)"},
		{"", 0, " (beside the attempt on a/0: a/0 is late)"},
		{"revoked: another attempt has proved the job", 150, " (beside the attempt on a/0: a/0 is late)"},
	} {
		first := &rppv1.Span{Kind: "lease", Name: "prove", Device: "a/0", Outcome: c.outcome, DurationUs: c.durationUs}
		if got := retryNote([]*rppv1.Span{{Kind: "queue"}, first, second, helper}); got != c.want {
			t.Errorf("%q: the note is %q, want %q", c.outcome, got, c.want)
		}
	}
	if got := retryNote([]*rppv1.Span{second, helper}); got != "" {
		t.Errorf("a helper counts as an attempt: %q", got)
	}
}
