package incident

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/platform/plaintext"
)

// Bounds of a bundle.
const (
	MaxFileBytes  = 256 << 20
	MaxTotalBytes = 1 << 30
	maxFiles      = 10_000
	maxSealBytes  = 64 << 10
	// maxManifestBytes leaves 800 bytes for each file.
	maxManifestBytes = 8 << 20
	// entryBytes bounds the headers and the padding of one entry, beside its name.
	entryBytes = 4 * 512
)

// ErrBundle is wrapped by every error that reports a malformed or modified bundle.
var ErrBundle = errors.New("invalid evidence bundle")

// File describes one file in a bundle.
type File struct {
	Name   string `json:"name"`
	Bytes  int    `json:"bytes"`
	SHA256 string `json:"sha256"`

	Content []byte `json:"-"`
}

// Manifest lists the contents of a bundle.
type Manifest struct {
	Format   string `json:"format"`
	Cluster  string `json:"cluster"`
	Incident string `json:"incident,omitempty"`
	FromMS   int64  `json:"from_ms,omitempty"`
	ToMS     int64  `json:"to_ms,omitempty"`
	MadeMS   int64  `json:"made_ms"`
	By       string `json:"by"`
	Files    []File `json:"files"`
}

// seal is the signature of the manifest, with the certificates behind it, the root last.
type seal struct {
	Signature []byte   `json:"signature"`
	Chain     [][]byte `json:"chain"`
}

// Names of the first two entries.
const (
	manifestName = "manifest.json"
	sealName     = "manifest.sig.json"
)

func message(manifest []byte) []byte { return append([]byte(fileio.EvidenceFormat+"\n"), manifest...) }

// Add adds a file to the bundle.
func (m *Manifest) Add(name string, content []byte) {
	sum := sha256.Sum256(content)
	m.Files = append(m.Files, File{Name: name, Bytes: len(content), SHA256: hex.EncodeToString(sum[:]), Content: content})
}

// FreeBytes returns the size of the largest file that can still be added. It is negative if the bundle
// is full.
func (m *Manifest) FreeBytes() int64 {
	if len(m.Files) >= maxFiles {
		return -1
	}
	return min(m.spare()-entryBytes, MaxFileBytes)
}

// spare is how much of MaxTotalBytes the files leave.
func (m *Manifest) spare() int64 {
	spare := int64(MaxTotalBytes - maxManifestBytes - maxSealBytes - 3*entryBytes)
	for _, f := range m.Files {
		spare -= int64(f.Bytes + len(f.Name) + entryBytes)
	}
	return spare
}

// checkFiles refuses files that are too large, and names that would overwrite another entry or
// leave the folder when the bundle is unpacked.
func (m *Manifest) checkFiles() error {
	seen := map[string]bool{manifestName: true, sealName: true}
	for _, f := range m.Files {
		switch {
		case !fs.ValidPath(f.Name) || f.Name == ".":
			return fmt.Errorf("%.100q is not a plain relative path", f.Name)
		case seen[f.Name]:
			return fmt.Errorf("two entries are named %.100q", f.Name)
		case f.Bytes > MaxFileBytes:
			return fmt.Errorf("%.100q has %d bytes, but the limit is %d", f.Name, f.Bytes, MaxFileBytes)
		}
		seen[f.Name] = true
	}
	return nil
}

// Write writes the bundle: manifest, seal, files by name. It refuses what VerifyBundle would refuse.
func (m *Manifest) Write(out io.Writer, sign func([]byte) (signature []byte, chain [][]byte)) error {
	m.Format = fileio.EvidenceFormat
	slices.SortStableFunc(m.Files, func(a, b File) int { return strings.Compare(a.Name, b.Name) })
	manifest, err := json.MarshalIndent(m, "", "  ")
	if err != nil {
		return err
	}
	if len(m.Files) > maxFiles || len(manifest) > maxManifestBytes || m.spare() < 0 {
		return fmt.Errorf("a bundle can contain at most %d files and %d MiB, and a manifest of at most %d MiB; collect fewer or smaller files", maxFiles, MaxTotalBytes>>20, maxManifestBytes>>20)
	}
	if err := m.checkFiles(); err != nil {
		return err
	}
	var s seal
	s.Signature, s.Chain = sign(message(manifest))
	sealed, err := json.Marshal(s)
	if err != nil {
		return err
	}
	z := gzip.NewWriter(out)
	t := tar.NewWriter(z)
	all := append([]File{{Name: manifestName, Content: manifest}, {Name: sealName, Content: sealed}}, m.Files...)
	for _, f := range all {
		h := &tar.Header{Name: f.Name, Mode: 0o644, Size: int64(len(f.Content)), ModTime: time.UnixMilli(m.MadeMS)}
		if err := t.WriteHeader(h); err != nil {
			return err
		}
		if _, err := t.Write(f.Content); err != nil {
			return err
		}
	}
	return errors.Join(t.Close(), z.Close())
}

// Signer identifies the user who signed a bundle.
type Signer struct {
	identity.Identity
	Root       [32]byte // SHA-256 of the cluster's root certificate
	RootDigest [32]byte // the digest of that certificate which 'root show' prints
}

// VerifyBundle reads a bundle and checks its contents against the signed manifest. The caller must check
// that the signer's root is the root of the expected cluster.
func VerifyBundle(in io.Reader) (*Manifest, *Signer, error) {
	m, who, err := verifyBundle(bufio.NewReader(in))
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrBundle, err)
	}
	return m, who, nil
}

func verifyBundle(in *bufio.Reader) (*Manifest, *Signer, error) {
	z, err := gzip.NewReader(in)
	if err != nil {
		return nil, nil, err
	}
	z.Multistream(false) // A second gzip stream is appended data.
	t := tar.NewReader(io.LimitReader(z, MaxTotalBytes))
	var manifest, sealed bytes.Buffer
	if _, err := copyEntry(&manifest, t, manifestName, maxManifestBytes); err != nil {
		return nil, nil, err
	}
	if _, err := copyEntry(&sealed, t, sealName, maxSealBytes); err != nil {
		return nil, nil, err
	}
	m, s := &Manifest{}, &seal{}
	if err := json.Unmarshal(sealed.Bytes(), s); err != nil {
		return nil, nil, fmt.Errorf("%s: %s", sealName, plaintext.ExplainJSON(err, sealed.Bytes()))
	}
	if err := m.decode(manifest.Bytes()); err != nil {
		return nil, nil, fmt.Errorf("%s: %s", manifestName, plaintext.ExplainJSON(err, manifest.Bytes()))
	}
	who, err := m.signer(s, message(manifest.Bytes()))
	if err != nil {
		return nil, nil, err
	}
	for _, f := range m.Files {
		sum := sha256.New()
		size, err := copyEntry(sum, t, f.Name, MaxFileBytes)
		if err != nil {
			return nil, nil, err
		}
		if hex.EncodeToString(sum.Sum(nil)) != f.SHA256 || size != int64(f.Bytes) {
			return nil, nil, fmt.Errorf("%s differs from the file that was collected", f.Name)
		}
	}
	return m, who, checkEnd(t, z, in)
}

// decode reads a manifest. It checks the format and counts the files before it allocates them.
func (m *Manifest) decode(text []byte) error {
	var head struct {
		Format string    `json:"format"`
		Files  fileCount `json:"files"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return err
	}
	if head.Format != fileio.EvidenceFormat {
		return fmt.Errorf("unsupported format %.40q; this version reads %s", head.Format, fileio.EvidenceFormat)
	}
	if err := json.Unmarshal(text, m); err != nil {
		return err
	}
	return m.checkFiles()
}

// fileCount refuses a list of more than maxFiles files, and keeps nothing of it.
type fileCount struct{}

// UnmarshalJSON counts the list's elements.
func (*fileCount) UnmarshalJSON(list []byte) error {
	var files []struct{} // Its elements take no memory.
	if err := json.Unmarshal(list, &files); err != nil {
		return err
	}
	if len(files) > maxFiles {
		return fmt.Errorf("the bundle has %d files, but the limit is %d", len(files), maxFiles)
	}
	return nil
}

// copyEntry copies the next entry, which must be a regular file of that name.
func copyEntry(to io.Writer, t *tar.Reader, name string, limit int64) (int64, error) {
	h, err := t.Next()
	switch {
	case err != nil:
		return 0, fmt.Errorf("%s: %w", name, err)
	case h.Name != name || h.Typeflag != tar.TypeReg:
		return 0, fmt.Errorf("found %.100q where %s was expected", h.Name, name)
	case h.Size > limit:
		return 0, fmt.Errorf("%s has %d bytes, but the limit is %d", name, h.Size, limit)
	}
	size, err := io.Copy(to, t)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	return size, nil
}

// maxPaddingBytes bounds the zeros with which tar programs fill the last record of an archive.
const maxPaddingBytes = 1 << 20

// checkEnd refuses anything after the last file, in the archive, in its gzip stream or in the file
// around them: 'tar --ignore-zeros' would unpack it although nobody signed it.
func checkEnd(t *tar.Reader, z *gzip.Reader, file *bufio.Reader) error {
	if h, err := t.Next(); err == nil {
		return fmt.Errorf("%.100q is not in the manifest", h.Name)
	} else if !errors.Is(err, io.EOF) {
		return err
	}
	padding, err := io.ReadAll(io.LimitReader(z, maxPaddingBytes+1))
	if err != nil {
		return err
	}
	_, err = file.ReadByte()
	if err == nil || len(padding) > maxPaddingBytes || len(bytes.Trim(padding, "\x00")) > 0 {
		return errors.New("unexpected data after the end of the archive")
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// signer checks the signature, and that the certificate was good when the bundle was made.
func (m *Manifest) signer(s *seal, signed []byte) (*Signer, error) {
	chain, err := identity.ParseChain(s.Chain)
	if err != nil {
		return nil, err
	}
	if len(chain) < 2 {
		return nil, errors.New("the seal contains no root certificate")
	}
	root := chain[len(chain)-1]
	trust := identity.Trust{Cluster: m.Cluster, Roots: []*x509.Certificate{root}, Now: func() time.Time { return time.UnixMilli(m.MadeMS) }}
	who, err := identity.NewVerifier(trust).Client(chain[:len(chain)-1])
	if err != nil {
		return nil, err
	}
	key, ok := chain[0].PublicKey.(ed25519.PublicKey)
	if !ok || !ed25519.Verify(key, signed, s.Signature) {
		return nil, errors.New("the signature does not match the manifest")
	}
	return &Signer{who, sha256.Sum256(root.Raw), identity.RootDigest(root)}, nil
}
