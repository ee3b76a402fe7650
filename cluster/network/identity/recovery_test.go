package identity_test

import (
	"crypto/rand"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
)

func TestRootContinuesOnlyItsOwnCluster(t *testing.T) {
	made := func(ca *identity.CA, err error) *identity.CA {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return ca
	}
	root := made(identity.NewRoot("prod", time.Now, rand.Reader))
	successor := made(root.Succeed())
	namesake := made(identity.NewRoot("prod", time.Now, rand.Reader))
	recorded := identity.RootKeys(root.Chain())
	for ca, want := range map[*identity.CA]bool{root: true, successor: true, made(successor.Succeed()): true, namesake: false, made(namesake.Succeed()): false} {
		if got := ca.Continues(recorded); got != want {
			t.Errorf("root %s continues the recorded root: %v, want %v", ca.Root().Subject.CommonName, got, want)
		}
	}
}
