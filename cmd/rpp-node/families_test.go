package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/platform/testenv"
)

// familyScript is what a stranger does with any family: from the exported circuit, the bare
// proof and its instance alone he verifies that what is proven is proven.
const familyScript = `
exec rpp-node circuits list
stdout '^FAMILY/VARIANT +family'
exec rpp-node witness check --family FAMILY $WITNESSES/FAMILY.bin
stdout '^ok FAMILY/VARIANT: '
exec rpp-node circuits export FAMILY/VARIANT --profile fast --chain-id 7 -o c.json
exec rpp-node prove --family FAMILY --witness $WITNESSES/FAMILY.bin --profile fast --chain-id 7 --upstream-out p.bin -o p.proof
exec rpp-node interop verify c.json p.bin.instance.json p.bin --security-floor 0
stdout '^verified [0-9]+ bytes'
exec rpp-node circuits export FAMILY/VARIANT --profile fast --chain-id 8 -o other.json
exit 1 rpp-node interop verify other.json p.bin.instance.json p.bin --security-floor 0
stderr 'rejected'
flip p.bin -900
exit 1 rpp-node interop verify c.json p.bin.instance.json p.bin --security-floor 0
stderr 'rejected'
`

// TestFamilies runs familyScript for every family of the registry.
func TestFamilies(t *testing.T) {
	testenv.Long(t)
	scripts, witnesses := t.TempDir(), t.TempDir()
	for _, f := range circuit.Families() {
		samples := small.Samples(f.Name)
		if len(samples) == 0 {
			t.Errorf("%s: no small samples", f.Name)
			continue
		}
		w, err := samples[0].Witness()
		if err != nil {
			t.Fatal(err)
		}
		script := strings.NewReplacer("FAMILY", f.Name, "VARIANT", samples[0].Variant).Replace(familyScript)
		for name, b := range map[string][]byte{
			filepath.Join(witnesses, f.Name+".bin"): w,
			filepath.Join(scripts, f.Name+".txt"):   []byte(script),
		} {
			if err := os.WriteFile(name, b, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	p := scriptParams()
	setup := p.Setup
	p.Setup = func(env *testscript.Env) error {
		env.Setenv("WITNESSES", witnesses)
		return setup(env)
	}
	runScripts(t, scripts, p)
}
