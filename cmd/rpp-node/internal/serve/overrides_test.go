package serve

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
)

func TestFlagsOutliveAForeignConfigurationFile(t *testing.T) {
	dir := t.TempDir()
	site, data := filepath.Join(dir, "site.toml"), filepath.Join(dir, "a")
	configure := func(text string) {
		if err := os.WriteFile(site, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(name, api, http string) {
		t.Helper()
		k, err := (&nodeFlags{Data: data, Config: site}).load()
		if err != nil || k.Node.Name != name || k.Listen.API != api || k.Listen.HTTP != http {
			t.Fatalf("%s at %+v: %v; want %s at %s and %s", k.Node.Name, k.Listen, err, name, api, http)
		}
	}
	configure("[log]\nlevel = \"info\"\n")
	first := &nodeFlags{Data: data, Config: site, Name: "a", Listen: "127.0.0.1:7410"}
	k, err := first.load()
	if err != nil {
		t.Fatal(err)
	}
	_, err = bootstrap.Found(bootstrap.Founding{
		Config: k, Cluster: "test", Passphrase: []byte("a passphrase for a test"), Disk: identity.OS, Now: time.Now, Rand: rand.Reader,
		HandOver: func([]byte) error { _, err := first.keep(k, identity.OS); return err },
	})
	if err != nil {
		t.Fatal(err)
	}
	got, _ := os.ReadFile(filepath.Join(data, overridesFile))
	if want, err := os.ReadFile("testdata/overrides.v1.json"); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the encoding has changed (%v):\n%s", err, got)
	}
	expect("a", "127.0.0.1:7410", "127.0.0.1:7412")
	configure("[listen]\nhttp = \"127.0.0.1:9000\"\n")
	expect("a", "127.0.0.1:7410", "127.0.0.1:9000")
}
