package serve

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
)

// The machine has lost the address 192.0.2.9, and its voter is on loopback. 'make gate-systemd' has real routes.
func TestOnlyAChosenAddressFollowsTheRoute(t *testing.T) {
	golden, err := os.ReadFile("testdata/route.v1.txt")
	if err != nil {
		t.Fatal(err)
	}
	k := config.Default()
	k.Node.Data = t.TempDir()
	k.Listen.API = "192.0.2.9:7400"
	m := datadir.Membership{Cluster: "test", Name: "w", Role: identity.Worker.String(), Voters: []string{"127.0.0.1:7410"}}
	if err := m.Write(identity.OS, k.Node.Data); err != nil {
		t.Fatal(err)
	}
	if err := keepChoice(k); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(k.Node.Data, routeFile)
	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, golden) {
		t.Errorf("the encoding has changed (%v):\n%s", err, got)
	}
	for name, c := range map[string]struct{ route, configured, want string }{
		"a chosen address":     {string(golden), "192.0.2.9", "127.0.0.1"},
		"an edited address":    {string(golden), "192.0.2.10", "192.0.2.10"},
		"an empty file":        {"", "192.0.2.9", "192.0.2.9"},
		"a file of the future": {"rpp-route-2\n192.0.2.9\n", "192.0.2.9", "192.0.2.9"},
	} {
		if err := os.WriteFile(file, []byte(c.route), 0o600); err != nil {
			t.Fatal(err)
		}
		k.Listen.API = c.configured + ":7400"
		k.Listen.Gossip = c.configured + ":7401"
		followRoute(&k)
		if k.Listen.API != c.want+":7400" || k.Listen.Gossip != c.want+":7401" {
			t.Errorf("%s: the node listens on %+v, want %s", name, k.Listen, c.want)
		}
	}
}

func TestNodeBesideItsVoterChoosesNoAddress(t *testing.T) {
	l := config.Default().Listen
	f := &nodeFlags{Data: t.TempDir()}
	if f.chooseAddress(t.Context(), &l, []string{"127.0.0.1:7410"}) || l.API != config.Default().Listen.API {
		t.Errorf("the node has chosen %+v", l)
	}
}
