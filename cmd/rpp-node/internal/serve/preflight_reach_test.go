package serve

import (
	"testing"

	"rpp-node/cluster/config"
)

func TestPreflightFindsGossipOnLoopback(t *testing.T) {
	for _, c := range []struct {
		listen config.Listen
		fails  bool
	}{
		{config.Listen{API: "127.0.0.1:7400", Gossip: "127.0.0.1:7401"}, false},
		{config.Listen{API: "192.0.2.1:7400", Gossip: "192.0.2.1:7401"}, false},
		{config.Listen{API: "0.0.0.0:7400", AdvertiseAPI: "192.0.2.1:7400", Gossip: "0.0.0.0:7401", AdvertiseGossip: "192.0.2.1:7401"}, false},
		{config.Listen{API: "192.0.2.1:7400", Gossip: "127.0.0.1:7401"}, true},
		{config.Listen{API: "0.0.0.0:7400", AdvertiseAPI: "192.0.2.1:7400", Gossip: "[::1]:7401", AdvertiseGossip: "192.0.2.1:7401"}, true},
		{config.Listen{API: "192.0.2.1:7400", Gossip: "0.0.0.0:7401", AdvertiseGossip: "127.0.0.1:7401"}, true},
	} {
		k := config.Default()
		k.Node.Data, k.Listen = t.TempDir(), c.listen
		if found := checkReach(k); c.fails != (len(found) == 1 && found[0].Verdict == checkFail) {
			t.Errorf("%+v: %v", c.listen, found)
		}
	}
}
