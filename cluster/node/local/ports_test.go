package local

import "testing"

// So many draws would meet, were ports only looked at and not claimed.
func TestClaimedPortsDiffer(t *testing.T) {
	seen := map[string]bool{}
	for range 300 {
		l, claim, err := ClaimPorts()
		if err != nil {
			t.Fatal(err)
		}
		defer claim.Close()
		for _, address := range []string{l.API, l.Gossip, l.HTTP} {
			if seen[address] {
				t.Fatalf("%s twice", address)
			}
			seen[address] = true
		}
	}
}
