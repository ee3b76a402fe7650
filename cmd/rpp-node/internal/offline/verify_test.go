package offline

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/alecthomas/kong"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/forged"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

// Whoever sends a proof may send the key that fits it: 'verify --vk' refuses every key that
// is not the built-in circuit's, of every variant, before it looks at the proof.
func TestVerifyRefusesForgedKeys(t *testing.T) {
	testenv.Long(t)
	dir := t.TempDir()
	e := &cli.Env{Out: io.Discard, Err: io.Discard, Log: slog.New(slog.DiscardHandler)}
	for _, f := range circuit.Families() {
		all := slices.Concat(f.Variants, f.Former)
		for i := range all {
			v := &all[i]
			honest, err := derive.Verifying(v, soundness.Profiles()[0], merkle.Poseidon2, device.NewCPU(1))
			if err != nil {
				t.Fatal(err)
			}
			lies := forged.Keys(honest, v.Circuit())
			if testing.Short() {
				lies = lies[:1]
			}
			for _, k := range lies {
				file := container.File{
					Family: k.Family, Variant: k.Variant, Profile: k.Profile.Name, Hash: k.Hash.String(), Field: k.Field,
					Fingerprint: k.Fingerprint(), LogHeights: v.Heights[0], Publics: make([][]field.Elem, len(k.Tables)), Proof: []byte("a proof"),
				}
				c := VerifyCmd{Proof: filepath.Join(dir, "p"), VK: filepath.Join(dir, "vk")}
				for name, b := range map[string][]byte{c.Proof: file.Encode(), c.VK: k.Encode()} {
					if err := os.WriteFile(name, b, 0o600); err != nil {
						t.Fatal(err)
					}
				}
				err := c.verifyFamily(e, new(kong.Context))
				if code, exitCode := exit.Classify(err); err == nil || exitCode != exit.Rejected && code != "E209-verifying-key" && code != "E204-no-such-circuit" {
					t.Errorf("%s/%s, another %s: %s, exit %d: %v", f.Name, v.Name, k.Part, code, exitCode, err)
				} else if k.Part == lies[0].Part && code != "E104-key-mismatch" {
					t.Errorf("%s/%s, another %s: %s, want E104-key-mismatch", f.Name, v.Name, k.Part, code)
				}
			}
		}
	}
}
