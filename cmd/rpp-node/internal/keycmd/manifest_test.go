package keycmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
)

// An edited manifest does not verify, and is not updated if a circuit has changed under its
// version or a version is gone. The script shows that the committed one is what is derived.
func TestEditedManifests(t *testing.T) {
	committed, err := os.ReadFile("../../../../docs/keys-manifest.json")
	if err != nil {
		t.Fatal(err)
	}
	read := func() (m *keyManifest) {
		if err := json.Unmarshal(committed, &m); err != nil {
			t.Fatal(err)
		}
		return m
	}
	own := read()
	var printed bytes.Buffer
	if err := new(keysManifestCmd).write(&cli.Env{Out: &printed}, own, nil); err != nil || !bytes.Equal(printed.Bytes(), committed) {
		t.Errorf("another manifest is printed: %v", err)
	}
	if m, err := (&keysManifestCmd{Update: filepath.Join(t.TempDir(), "new.json")}).before(); err != nil || m.Keys != nil {
		t.Errorf("a file that is not there yet reads as %v, %v", m, err)
	}
	rejected := func(err error, why string) bool {
		return errors.Is(err, exit.ErrRejected) && regexp.MustCompile(why).MatchString(err.Error())
	}
	for _, c := range []struct {
		edit           func(*keyManifest)
		verify, update string // refusals; an update without one succeeds
	}{
		{
			func(m *keyManifest) { m.Keys[0].Fingerprint = "00" },
			`edited\.json does not match this version of rpp-node: transaction/.* has fingerprint 00 in the manifest .* needs a new version`,
			"has changed but is still version 2: raise the version",
		},
		{func(m *keyManifest) { m.Keys[0].Version = 9 }, "is missing from the manifest", "version 9 of transaction/.* was removed"},
		{func(m *keyManifest) { m.Keys[1].Proving.Bytes = 1 }, "entries or checksums differ", ""},
		{func(m *keyManifest) { m.Keys = nil }, "is missing from the manifest", ""},
	} {
		edited, cmd := read(), &keysManifestCmd{Update: filepath.Join(t.TempDir(), "edited.json")}
		c.edit(edited)
		var text bytes.Buffer
		if err := errors.Join(output.WriteJSON(&text, edited), os.WriteFile(cmd.Update, text.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		if err := (&keysVerifyCmd{Manifest: cmd.Update}).compare(&cli.Env{Out: &printed}, own, edited, text.Bytes()); !rejected(err, c.verify) {
			t.Errorf("verify: %v, want %q", err, c.verify)
		}
		before, err := cmd.before()
		if err != nil {
			t.Fatal(err)
		}
		err = cmd.write(&cli.Env{}, own, before)
		want, ok := committed, err == nil
		if c.update != "" {
			want, ok = text.Bytes(), rejected(err, c.update)
		}
		if left, _ := os.ReadFile(cmd.Update); !ok || !bytes.Equal(left, want) {
			t.Errorf("update: %v and %d bytes, want %q and %d", err, len(left), c.update, len(want))
		}
	}
}
