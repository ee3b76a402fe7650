package keycmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/internal/terminal"
	"rpp-node/cmd/rpp-node/internal/buildinfo"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/plaintext"
)

// keyManifest is the checksum manifest of circuits and parameters: what an operator
// compares before trusting a release. docs/keys-manifest.json is the committed one.
type keyManifest struct {
	Format   string        `json:"format"`
	Upstream string        `json:"upstream_commit"`
	Keys     []manifestKey `json:"keys"`
}

type manifestKey struct {
	Name        string          `json:"name"` // family/variant/profile/hash
	Version     uint32          `json:"version"`
	Fingerprint string          `json:"fingerprint"`
	Verifying   manifestFile    `json:"verifying_key"`
	Proving     manifestFile    `json:"proving_key"`
	Tables      []manifestTable `json:"tables"`
}

type manifestFile struct {
	Bytes  int    `json:"bytes"`
	Blake3 string `json:"blake3"`
}

type manifestTable struct {
	Name        string `json:"name"`
	Constraints string `json:"constraints_digest"`
}

// manifest derives every key of the release.
func manifest(e *cli.Env) (*keyManifest, error) {
	list, err := everyCombination()
	if err != nil {
		return nil, err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return nil, err
	}
	m := &keyManifest{Format: fileio.ManifestFormat, Upstream: buildinfo.UpstreamCommit}
	file := func(b []byte) manifestFile { return manifestFile{len(b), fmt.Sprintf("%x", blake3.Sum256(b))} }
	notes := terminal.NewNotes(e.Err)
	defer notes.Clear()
	var shared sharedColumns
	for i, k := range list {
		if notes.Rewritten() {
			notes.Say(fmt.Sprintf("deriving key %d of %d", i+1, len(list)))
		}
		vk, pk, err := shared.keys(k, dev)
		if err != nil {
			return nil, err
		}
		entry := manifestKey{
			Name:    fmt.Sprintf("%s/%s/%s/%s", k.variant.Family, k.variant.Name, k.profile.Name, k.hash),
			Version: k.variant.Version, Fingerprint: vk.Fingerprint().String(),
			Verifying: file(vk.Encode()), Proving: file(derive.Encode(vk, pk)),
		}
		for _, t := range vk.Tables {
			entry.Tables = append(entry.Tables, manifestTable{t.Name, t.Constraints.String()})
		}
		m.Keys = append(m.Keys, entry)
	}
	return m, nil
}

// sharedColumns are the preprocessed columns of one variant, extended and committed once for all
// profiles that do it alike.
type sharedColumns struct {
	variant *circuit.Variant
	made    map[commitmentShape]*stark.Key
}

type commitmentShape struct {
	hash                 merkle.Kind
	logBlowup, capHeight int
}

// keys are good for being encoded, not for proving: the tree is gone.
func (c *sharedColumns) keys(k combination, dev device.Device) (*key.Verifying, *stark.Key, error) {
	v := k.variant
	s, err := derive.Check(v, k.profile, k.hash)
	if err != nil {
		return nil, nil, err
	}
	if c.variant != v {
		c.variant, c.made = v, map[commitmentShape]*stark.Key{}
	}
	shape := commitmentShape{k.hash, s.FRI.LogBlowup, s.FRI.CapHeight}
	pk := c.made[shape]
	if pk == nil {
		pk = stark.NewKey(s, dev)
		pk.Release()
		c.made[shape] = pk
	}
	s.PrepCap = pk.Sys.PrepCap
	return key.Describe(v.Family, v.Name, v.Version, s, k.profile, v.Heights), pk, nil
}

// difference names the first key that differs.
func (m *keyManifest) difference(old *keyManifest) string {
	type version struct {
		name   string
		number uint32
	}
	have := map[version]manifestKey{}
	for _, k := range old.Keys {
		have[version{k.Name, k.Version}] = k
	}
	for _, k := range m.Keys {
		o, ok := have[version{k.Name, k.Version}]
		switch {
		case !ok:
			return fmt.Sprintf("%s version %d is missing from the manifest", k.Name, k.Version)
		case o.Fingerprint != k.Fingerprint:
			return fmt.Sprintf("%s has fingerprint %.16s in the manifest but %.16s in this program, and both are version %d: a changed circuit needs a new version", k.Name, o.Fingerprint, k.Fingerprint, k.Version)
		}
	}
	return "entries or checksums differ; run 'make generate'"
}

// keysManifestCmd prints the manifest, or updates a file.
type keysManifestCmd struct {
	Update string `help:"Write the manifest to this file instead of printing it. The command fails if a circuit listed in the file has changed without a new version number." type:"output" replaces:"manifest"`
	overwrite.Flag
}

func (c *keysManifestCmd) Help() string {
	return "Examples:\n  rpp-node keys manifest\n  rpp-node keys manifest --update docs/keys-manifest.json"
}

func (c *keysManifestCmd) Run(e *cli.Env) error {
	before, err := c.before() // before what takes time
	if err != nil {
		return err
	}
	m, err := manifest(e)
	if err != nil {
		return err
	}
	return c.write(e, m, before)
}

func (c *keysManifestCmd) write(e *cli.Env, m, before *keyManifest) error {
	if c.Update == "" {
		return output.WriteJSON(e.Out, m)
	}
	if err := m.allowedAfter(before); err != nil {
		return err
	}
	var b bytes.Buffer
	if err := output.WriteJSON(&b, m); err != nil {
		return err
	}
	return fileio.Write(c.Update, b.Bytes())
}

// before is the manifest that is to be updated; empty if there is none.
func (c *keysManifestCmd) before() (*keyManifest, error) {
	m := &keyManifest{}
	if c.Update == "" {
		return m, nil
	}
	old, err := fileio.ReadText(c.Update, key.MaxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(old, m); err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s: %s", c.Update, plaintext.ExplainJSON(err, old)))
	}
	return m, nil
}

// allowedAfter refuses a manifest in which a circuit has changed but not its version, or a
// version is gone: proofs that are out there would not verify any more.
func (m *keyManifest) allowedAfter(old *keyManifest) error {
	for _, o := range old.Keys {
		at := slices.IndexFunc(m.Keys, func(k manifestKey) bool { return k.Name == o.Name && k.Version == o.Version })
		switch {
		case at < 0:
			return fmt.Errorf("%w: version %d of %s was removed: keep it in prover/circuit next to the new version", exit.ErrRejected, o.Version, o.Name)
		case m.Keys[at].Fingerprint != o.Fingerprint:
			return fmt.Errorf("%w: %s has changed but is still version %d: raise the version in prover/circuit", exit.ErrRejected, o.Name, o.Version)
		}
	}
	return nil
}
