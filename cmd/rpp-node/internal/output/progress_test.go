package output

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestProgress(t *testing.T) {
	for want, p := range map[string]*rppv1.Progress{
		"": nil,
		"40% of the traces received, about 30s left, stage receive":                {Stage: "receive", StagePercent: 40, LeftMs: 30e3},
		"7% of the key made, about 2m10s left, stage key":                          {Stage: "key", StagePercent: 7, LeftMs: 130e3},
		"0% done, about 9s left, stage load (waiting for a busy device)":           {Stage: "load", LeftMs: 9e3, Queued: true},
		"42% done, about 3m20s left, stage quotient":                               {Stage: "quotient", Percent: 42, LeftMs: 203e3},
		"1% done, about 2h31m left, stage commit-trace (paused for an urgent job)": {Stage: "trace", Percent: 1, LeftMs: 9050e3, Paused: true},
		"99% done, about 1s left, stage query (slower than expected)":              {Stage: "query", Percent: 99, Late: true},
	} {
		if got := Progress(p); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
