package family

import (
	"testing"

	"rpp-node/prover/circuit/forged"
	"rpp-node/prover/definition/container"
)

// A key that was read counts for nothing by itself: whichever part of it lies, no proof is
// judged under it, though spec and file agree on it.
func TestNoProofUnderAForgedKey(t *testing.T) {
	f := small()
	v := NewVerifier(0)
	c, err := container.Decode(f.file)
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range forged.Keys(f.keys.VK, f.keys.PK.Sys.Circuit) {
		s := new(*f.spec)
		s.Family, s.Variant, s.Profile, s.Hash, s.Field = k.Family, k.Variant, k.Profile.Name, k.Hash.String(), k.Field
		s.Fingerprint = k.Fingerprint()
		c.Family, c.Variant, c.Profile, c.Hash, c.Field, c.Fingerprint = s.Family, s.Variant, s.Profile, s.Hash, s.Field, s.Fingerprint
		if err := v.Judge(k.Verifying, s, c.Encode()); err == nil {
			t.Errorf("another %s: Judge accepts", k.Part)
		}
		if _, err := Begin(k.Verifying, chain, c.LogHeights, 0); err == nil {
			t.Errorf("another %s: Begin accepts", k.Part)
		}
	}
	if len(v.systems) != 0 {
		t.Errorf("%d systems of forged keys are kept", len(v.systems))
	}
}
