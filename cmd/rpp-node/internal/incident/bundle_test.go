package incident

import (
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/fileio"
)

// A bundle is read as it was written; whatever is changed in it shows.
func TestBundle(t *testing.T) {
	root, err := identity.NewRoot("test", time.Now, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	key, err := identity.NewKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		t.Fatal(err)
	}
	chain, err := root.Issue(csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		t.Fatal(err)
	}
	write := func(change func(*Manifest), key ed25519.PrivateKey) []byte {
		m := &Manifest{Cluster: "test", MadeMS: time.Now().UnixMilli()}
		m.Add("a.json", []byte("{}"))
		m.Add("b/c.log", []byte("text"))
		change(m)
		var b bytes.Buffer
		if err := m.Write(&b, func(signed []byte) ([]byte, [][]byte) {
			return ed25519.Sign(key, signed), identity.EncodeChain(append(chain[:len(chain):len(chain)], []*x509.Certificate{root.Root()}...))
		}); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	m, who, err := VerifyBundle(bytes.NewReader(write(func(*Manifest) {}, key)))
	if err != nil || len(m.Files) != 2 || who.Role != identity.Operator {
		t.Fatalf("%+v, %+v, %v", m, who, err)
	}
	_, other, _ := ed25519.GenerateKey(nil)
	sound := write(func(*Manifest) {}, key)
	z, err := gzip.NewReader(bytes.NewReader(sound))
	if err != nil {
		t.Fatal(err)
	}
	archive, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := VerifyBundle(bytes.NewReader(compress(t, archive, make([]byte, 8192)))); err != nil {
		t.Errorf("padded as tar does: %v", err)
	}
	for name, b := range map[string][]byte{
		"a second bundle":  slices.Concat(sound, sound),
		"a byte appended":  slices.Concat(sound, []byte{0}),
		"a second archive": compress(t, archive, archive),
		"no checksum":      sound[:len(sound)-8],
		"another content":  write(func(m *Manifest) { m.Files[1].Content = []byte("test") }, key),
		"another size":     write(func(m *Manifest) { m.Files[1].Content = []byte("texts") }, key),
		"another key":      write(func(*Manifest) {}, other),
		"another cluster":  write(func(m *Manifest) { m.Cluster = "prod" }, key),
		"cut":              write(func(*Manifest) {}, key)[:200],
		"no bundle":        []byte("hello"),
	} {
		if _, _, err := VerifyBundle(bytes.NewReader(b)); !errors.Is(err, ErrBundle) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func compress(t *testing.T, parts ...[]byte) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write(slices.Concat(parts...)); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestNamesStayInTheFolderAndDiffer(t *testing.T) {
	for _, name := range []string{"files/../manifest.json", "/etc/passwd", "../x", manifestName, "a", ""} {
		m := &Manifest{Format: fileio.EvidenceFormat}
		m.Add("a", nil)
		m.Add(name, nil)
		text, err := json.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		if m.Write(io.Discard, nil) == nil || new(Manifest).decode(text) == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestFilesAreCountedBeforeTheyAreAllocated(t *testing.T) {
	many := `"files":[` + strings.Repeat("{},", 100*maxFiles) + "{}]"
	for _, files := range []string{many, many + `,"files":[]`} {
		text := []byte(`{"format":"rpp-evidence-1",` + files + "}")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		err := new(Manifest).decode(text)
		runtime.ReadMemStats(&after)
		if took := after.TotalAlloc - before.TotalAlloc; err == nil || took > 8*uint64(len(text)) {
			t.Errorf("%v after allocating %d bytes for a manifest of %d", err, took, len(text))
		}
	}
}
