package family

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/system/soundness"
)

// Every code is hit, by a file that is right but for one thing.
func TestJudgeRejects(t *testing.T) {
	f := small()
	i := f.first()
	rows := map[engine.Code]func(*container.File){
		engine.CodeFamily:      func(c *container.File) { c.Family = "state" },
		CodeVariant:            func(c *container.File) { c.Variant = "block-512" },
		CodeProfile:            func(c *container.File) { c.Profile = "production" },
		engine.CodeHash:        func(c *container.File) { c.Hash = "keccak" },
		engine.CodeField:       func(c *container.File) { c.Field = "babybear"; c.Publics = make([][]field.Elem, len(c.Publics)) },
		CodeChain:              func(c *container.File) { c.ChainID++ },
		engine.CodeFingerprint: func(c *container.File) { c.Fingerprint[5] ^= 4 },
		engine.CodePublics:     func(c *container.File) { c.Publics[i][0] = field.KoalaBear.Add(c.Publics[i][0], field.KoalaBear.One()) },
		CodeHeights:            func(c *container.File) { c.LogHeights[0]++ },
	}
	v := NewVerifier(0)
	hit := map[engine.Code]bool{}
	want := func(code engine.Code, err error) {
		t.Helper()
		var r *engine.Rejection
		if !errors.As(err, &r) || r.Code != code {
			t.Errorf("%v, want %s", err, code)
		}
		hit[code] = true
	}
	for code, change := range rows {
		c, err := container.Decode(f.file)
		if err != nil {
			t.Fatal(err)
		}
		change(c)
		want(code, v.Judge(f.keys.VK, f.spec, c.Encode()))
	}
	want(engine.CodeFile, v.Judge(f.keys.VK, f.spec, f.file[1:]))
	want(engine.CodeFile, v.Judge(f.keys.VK, f.spec, append(slices.Clone(f.file), 0)))
	want(CodeStatement, f.judge(t, v, func(p []field.Elem) { p[len(p)-gadget.DigestLen-1] = field.KoalaBear.FromUint(1 << 16) })) // a limb of "to"
	want(CodeFloor, NewVerifier(soundness.DefaultFloor).Judge(f.keys.VK, f.spec, f.file))
	for _, code := range Codes() {
		if !hit[code] {
			t.Errorf("no row for %s", code)
		}
	}

	c, err := container.Decode(f.file)
	if err != nil {
		t.Fatal(err)
	}
	c.Proof = slices.Clone(c.Proof)
	c.Proof[len(c.Proof)/2] ^= 1
	var r *engine.Rejection
	if err := v.Judge(f.keys.VK, f.spec, c.Encode()); !errors.As(err, &r) || r.Code[0] != 'V' {
		t.Errorf("%v, want the verifier's rejection", err)
	}
}

// judge judges the fixture's proof under another statement, which spec and file agree on.
func (f *fixture) judge(t *testing.T, v *Verifier, change func(publics []field.Elem)) error {
	t.Helper()
	s := f.with(func(s *spec.Spec) { change(s.Publics[f.first()]) })
	c, err := container.Decode(f.file)
	if err != nil {
		t.Fatal(err)
	}
	c.Publics = s.Publics
	return v.Judge(f.keys.VK, s, c.Encode())
}

// What is wrong with the judge's own key or spec is no rejection of the file.
func TestJudgeBlamesTheKey(t *testing.T) {
	f := small()
	v := NewVerifier(0)
	var r *engine.Rejection
	if err := v.Judge(otherKey(t, "block-16", "production"), f.spec, f.file); !errors.Is(err, engine.ErrKey) || errors.As(err, &r) {
		t.Errorf("another key: %v", err)
	}
	if err := v.Judge(f.keys.VK, f.with(func(s *spec.Spec) { s.Hash = "keccak" }), f.file); !errors.Is(err, engine.ErrSpec) || errors.As(err, &r) {
		t.Errorf("another spec: %v", err)
	}
	old := *f.keys.VK
	old.Version++
	s := f.with(func(s *spec.Spec) { s.Fingerprint = old.Fingerprint() })
	c, err := container.Decode(f.file)
	if err != nil {
		t.Fatal(err)
	}
	c.Fingerprint = s.Fingerprint
	if err := v.Judge(&old, s, c.Encode()); !errors.Is(err, key.ErrMismatch) || errors.As(err, &r) {
		t.Errorf("a key of another release: %v", err)
	}
}

func FuzzJudge(f *testing.F) {
	fx := small()
	f.Add(fx.file)
	f.Add(fx.file[:200])
	v := NewVerifier(0)
	f.Fuzz(func(t *testing.T, b []byte) {
		err := v.Judge(fx.keys.VK, fx.spec, b)
		var r *engine.Rejection
		if err != nil && !errors.As(err, &r) {
			t.Fatalf("not a rejection: %v", err)
		}
		if err == nil && !slices.Equal(b, fx.file) {
			t.Fatal("another file than the prover's is accepted")
		}
	})
}

func BenchmarkJudge(b *testing.B) {
	f := small()
	v := NewVerifier(0)
	for b.Loop() {
		if err := v.Judge(f.keys.VK, f.spec, f.file); err != nil {
			b.Fatal(err)
		}
	}
}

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
