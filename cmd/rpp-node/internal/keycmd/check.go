package keycmd

import (
	"bytes"
	"encoding/json"
	"fmt"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/store/keydir"
)

type keysVerifyCmd struct {
	Keys     string `help:"Directory that contains the proving and verifying keys. Default: ./keys." env:"RPP_KEYS" default:"keys" type:"path"`
	Manifest string `help:"Compare the built-in circuits with this manifest file (see 'keys manifest'), instead of verifying the key directory." type:"path"`
	JSON     bool   `help:"Print the result as JSON."`
}

func (c *keysVerifyCmd) Help() string {
	return "Examples:\n  rpp-node keys verify --keys keys\n  rpp-node keys verify --manifest docs/keys-manifest.json"
}

func (c *keysVerifyCmd) Run(e *cli.Env) error {
	if c.Manifest != "" {
		return c.verifyManifest(e)
	}
	d, err := existingKeys(c.Keys)
	if err != nil {
		return err
	}
	infos, err := d.Verify()
	if err != nil {
		return err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return err
	}
	lines := keyLines(infos)
	list, err := everyCombination()
	if err != nil {
		return err
	}
	wrong := 0
	for i, info := range infos {
		switch info.State {
		case keydir.OK: // as it was written; is it what this release derives?
			stale, err := d.stale(info.Name, list, dev)
			if err != nil {
				return err
			}
			if stale {
				lines[i].State, lines[i].Detail = "stale", "the key does not match the circuit of this version; derive it again"
				wrong++
			}
		case keydir.Unknown:
		default:
			wrong++
		}
	}
	if err := printKeys(e, lines, c.JSON); err != nil {
		return err
	}
	if wrong > 0 {
		return fmt.Errorf("%w: %d of %d files are invalid; run 'keys derive' to repair them, or 'keys gc' to remove them", exit.ErrRejected, wrong, len(infos))
	}
	return nil
}

// stale reports whether a sound file differs from what this release derives for its name.
// Keys of families and variants that the release does not have are nobody's to judge.
func (d *keyDir) stale(n keydir.Name, list []combination, dev device.Device) (bool, error) {
	for _, k := range list {
		if keyName(k.variant, k.profile, k.hash, n.Kind) != n {
			continue
		}
		have, err := d.Get(n)
		if err != nil {
			return false, err
		}
		fingerprint, blob, err := deriveBlob(k.variant, k.profile, k.hash, n.Kind, dev)
		if err != nil {
			return false, err
		}
		return have.Fingerprint != fingerprint || !bytes.Equal(have.Blob, blob), nil
	}
	return false, nil
}

func (c *keysVerifyCmd) verifyManifest(e *cli.Env) error {
	want, err := fileio.ReadText(c.Manifest, key.MaxBytes)
	if err != nil {
		return err
	}
	var old keyManifest
	if err := json.Unmarshal(want, &old); err != nil { // before what takes time
		return fmt.Errorf("%w: %s: %s", exit.ErrRejected, c.Manifest, plaintext.ExplainJSON(err, want))
	}
	m, err := manifest(e)
	if err != nil {
		return err
	}
	return c.compare(e, m, &old, want)
}

// compare refuses a file, which reads as old, unless it is m byte for byte.
func (c *keysVerifyCmd) compare(e *cli.Env, m, old *keyManifest, want []byte) error {
	var got bytes.Buffer
	if err := output.WriteJSON(&got, m); err != nil {
		return err
	}
	if !bytes.Equal(got.Bytes(), want) {
		return fmt.Errorf("%w: %s does not match this version of rpp-node: %s", exit.ErrRejected, c.Manifest, m.difference(old))
	}
	fmt.Fprintf(e.Out, "ok %s: %s\n", c.Manifest, output.Count(len(m.Keys), "key"))
	return nil
}

type keysGCCmd struct {
	Keys   string `help:"Directory that contains the proving and verifying keys. Default: ./keys." env:"RPP_KEYS" default:"keys" type:"path"`
	DryRun bool   `name:"dry-run" help:"Show which files would be removed, but do not remove them."`
	JSON   bool   `help:"Print the result as JSON."`
}

func (c *keysGCCmd) Help() string {
	return "Examples:\n  rpp-node keys gc --keys keys --dry-run\n  rpp-node keys gc --keys keys"
}

func (c *keysGCCmd) Run(e *cli.Env) error {
	d, err := existingKeys(c.Keys)
	if err != nil {
		return err
	}
	list, err := everyCombination()
	if err != nil {
		return err
	}
	dev, err := cli.CPU(0)
	if err != nil {
		return err
	}
	var failed error
	plan, err := d.Plan(func(info keydir.Info) bool {
		for _, k := range list {
			if keyName(k.variant, k.profile, k.hash, info.Name.Kind) != info.Name {
				continue
			}
			vk, err := verifyingKey(k.variant, k.profile, k.hash, "", dev)
			if err != nil {
				failed = err
				return true
			}
			return vk.Fingerprint() == info.Fingerprint
		}
		return false // of a family or variant that this release does not have
	})
	if err != nil {
		return err
	}
	if failed != nil {
		return failed
	}
	done := plan.Removals
	if !c.DryRun {
		if done, err = d.Execute(plan); err != nil {
			return err
		}
	}
	lines := []keyLine{}
	for _, r := range done {
		lines = append(lines, keyLine{File: r.File, Bytes: r.Bytes, State: string(r.Reason)})
	}
	return printKeys(e, lines, c.JSON)
}
