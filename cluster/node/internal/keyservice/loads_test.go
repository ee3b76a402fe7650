package keyservice

import (
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
)

// A key may have been evicted since the last report, so only a report that knows the request can end the wait.
func TestOnlyANewReportAnswersAPreload(t *testing.T) {
	key := fsm.Digest{1}
	p := prover{name: "w", report: &internalv1.DevicesReport{
		PreloadedMs: 100, Keys: []*internalv1.KeyInDevices{{Fingerprint: key[:], Loads: []*rppv1.KeyLoad{{State: keys.Loaded}}}},
	}}
	for _, c := range []struct {
		prover    prover
		key       fsm.Digest
		requested int64
		want      string
	}{
		{p, key, 100, keys.Loaded},
		{p, key, 101, keys.Loading},
		{p, fsm.Digest{2}, 100, keys.NotLoaded},
		{prover{name: "w", unknown: "no report"}, key, 101, keys.LoadUnknown},
	} {
		if got := c.prover.loads(c.key, c.requested); len(got) != 1 || got[0].State != c.want || got[0].Node != "w" {
			t.Errorf("%v, want %s", got, c.want)
		}
	}
}
