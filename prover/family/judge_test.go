package family

import "testing"

func TestJudgeAccepts(t *testing.T) {
	f := small()
	v := NewVerifier(0)
	for range 2 { // made and kept
		if err := v.Judge(f.keys.VK, f.spec, f.file); err != nil {
			t.Fatal(err)
		}
	}
	if len(v.systems) != 1 {
		t.Errorf("%d systems are kept, want 1", len(v.systems))
	}
}

// The system kept longest unused goes first.
func TestVerifierKeepsFewSystems(t *testing.T) {
	f := small()
	v := NewVerifier(0)
	fp := f.keys.VK.Fingerprint()
	for id := range uint64(MaxSystems) {
		if _, err := v.system(f.keys.VK, fp, id); err != nil {
			t.Fatal(err)
		}
	}
	first := v.known(fp, 0) // now the most recently used
	if _, err := v.system(f.keys.VK, fp, MaxSystems); err != nil {
		t.Fatal(err)
	}
	if len(v.systems) != MaxSystems || v.known(fp, 0) != first || v.known(fp, 1) != nil {
		t.Errorf("%d systems; 0 kept: %t, 1 kept: %t", len(v.systems), v.known(fp, 0) == first, v.known(fp, 1) != nil)
	}
}
