package keycmd

import (
	"errors"
	"fmt"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/store/keydir"
)

// Cmd is 'rpp-node keys', the group of commands for the local key directory and the keys of a
// cluster.
type Cmd struct {
	Derive   keysDeriveCmd   `cmd:"" help:"Derive proving and verifying keys from the built-in circuits, and store them. Valid existing keys are kept."`
	List     keysListCmd     `cmd:"" help:"List the keys of a cluster, or the files in the local key directory."`
	Show     keysShowCmd     `cmd:"" help:"Show the details of a verifying key, including its bits of security."`
	Verify   keysVerifyCmd   `cmd:"" help:"Verify every stored key, or compare the built-in circuits with a manifest. Exits with code 1 on a mismatch."`
	GC       keysGCCmd       `cmd:"" name:"gc" help:"Remove incomplete, damaged and superseded files from the key directory."`
	Manifest keysManifestCmd `cmd:"" help:"Print a manifest with the checksums of the built-in circuits and their keys."`
	Coverage keysCoverageCmd `cmd:"" help:"Show which nodes of a cluster have which keys."`
	Rotate   keysRotateCmd   `cmd:"" help:"Start a new key epoch (generation of keys) for a circuit family in a cluster."`
}

// combination is one key of one variant.
type combination struct {
	variant *circuit.Variant
	profile soundness.Profile
	hash    merkle.Kind
}

// combinations lists the keys of a family (all if it is empty) and profile (likewise). A
// variant has no key under a profile that rules its heights out. Circuits have their newest
// version.
func combinations(family, profile string) ([]combination, error) {
	return combinationsOf(family, profile, func(f *circuit.Family, name string) []*circuit.Variant { return f.Versions(name)[:1] })
}

// everyCombination lists the keys of all versions of all circuits.
func everyCombination() ([]combination, error) {
	return combinationsOf("", "", (*circuit.Family).Versions)
}

func combinationsOf(family, profile string, versions func(f *circuit.Family, variant string) []*circuit.Variant) ([]combination, error) {
	var profiles []soundness.Profile
	if profile == "" {
		profiles = soundness.Profiles()
	} else {
		p, err := soundness.ProfileByName(profile)
		if err != nil {
			return nil, err
		}
		profiles = append(profiles, p)
	}
	families := circuit.Families()
	if family != "" {
		f, err := cli.Family(family)
		if err != nil {
			return nil, err
		}
		families = []circuit.Family{*f}
	}
	var out []combination
	var none error
	for _, f := range families {
		var variants []*circuit.Variant
		for i := range f.Variants {
			variants = append(variants, versions(&f, f.Variants[i].Name)...)
		}
		for _, v := range variants {
			for _, p := range profiles {
				for _, h := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
					switch _, err := derive.Check(v, p, h); {
					case err == nil:
						out = append(out, combination{v, p, h})
					case errors.Is(err, system.ErrHeights):
						none = err
					default:
						return nil, err
					}
				}
			}
		}
	}
	if len(out) == 0 {
		return nil, none
	}
	return out, nil
}

type keysDeriveCmd struct {
	Keys    string `help:"Directory to store the keys in. Default: ./keys." env:"RPP_KEYS" default:"keys" type:"path"`
	Family  string `help:"Derive keys only for this circuit family, such as pruning. Default: all families."`
	Profile string `help:"Derive keys only for this profile (a named set of proof parameters), such as production. Default: all profiles." default:"production"`
	JSON    bool   `help:"Print the result as JSON."`
}

func (c *keysDeriveCmd) Help() string {
	return "Example:\n  rpp-node keys derive --family pruning --keys keys"
}

type keyLine struct {
	File        string `json:"file"`
	Fingerprint string `json:"fingerprint,omitempty"`
	Bytes       int64  `json:"bytes"`
	State       string `json:"state"`
	Detail      string `json:"detail,omitempty"`
}

func printKeys(e *cli.Env, lines []keyLine, asJSON bool) error {
	if len(lines) == 0 {
		fmt.Fprintln(e.Err, "note: no key file matched, so nothing was listed, verified or removed")
	}
	if asJSON {
		return output.WriteJSON(e.Out, lines)
	}
	for _, l := range lines {
		fmt.Fprintf(e.Out, "%-52s %.16s %10d  %s %s\n", l.File, l.Fingerprint, l.Bytes, l.State, l.Detail)
	}
	return nil
}

func (c *keysDeriveCmd) Run(e *cli.Env) error {
	list, err := combinations(c.Family, c.Profile)
	if err != nil {
		return err
	}
	d, err := OpenDir(c.Keys)
	if err != nil {
		return err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return err
	}
	lines := []keyLine{}
	for _, k := range list {
		vk, r, err := d.Verifying(k.variant, k.profile, k.hash, dev)
		if err != nil {
			return err
		}
		_, _, pr, err := d.proving(k.variant, k.profile, k.hash, 0, dev)
		if err != nil {
			return err
		}
		for _, r := range []keydir.Result{r, pr} {
			if r.Unsaved != nil {
				return fmt.Errorf("%s: %w", r.Entry.Name, r.Unsaved)
			}
			l := keyLine{r.Entry.Name.File(), vk.Fingerprint().String(), int64(len(r.Entry.Blob)), string(r.Outcome), ""}
			if r.Damage != nil {
				l.Detail = r.Damage.Error()
			}
			lines = append(lines, l)
		}
	}
	return printKeys(e, lines, c.JSON)
}

func keyLines(infos []keydir.Info) []keyLine {
	lines := []keyLine{}
	for _, i := range infos {
		l := keyLine{File: i.File, Bytes: i.Bytes, State: string(i.State)}
		if i.Fingerprint != [32]byte{} {
			l.Fingerprint = fmt.Sprintf("%x", i.Fingerprint)
		}
		if i.Err != nil {
			l.Detail = i.Err.Error()
		}
		lines = append(lines, l)
	}
	return lines
}
