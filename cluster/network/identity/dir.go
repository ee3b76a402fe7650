package identity

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"rpp-node/cluster/fault"
)

// The files of an identity directory, in PEM.
const (
	fileKey        = "node.key"         // private; kept over renewals
	fileChain      = "node.crt"         // leaf first, without the root
	fileRoots      = "ca.crt"           // the pinned roots
	fileIssuerKey  = "intermediate.key" // private; of voters
	fileIssuerCert = "intermediate.crt" // the issuer first, without the root
	fileFormerKey  = "intermediate.old" // private; empty unless a change of the issuer was interrupted
)

const (
	privatePerm fs.FileMode = 0o600
	publicPerm  fs.FileMode = 0o644
)

// ErrNotJoined says that a directory holds no certificate yet.
var ErrNotJoined = errors.New("this node has not joined a cluster")

// Dir is a directory with one node's, or one person's, identity. The certificate is
// written last: where there is one, the rest is complete. Joining may therefore be
// repeated after a crash, and asks with the same key.
type Dir struct {
	fs   FS
	path string
}

// OpenDir names a directory. Nothing is read or made yet.
func OpenDir(disk FS, path string) *Dir { return &Dir{disk, path} }

// Key reads the private key, or makes it.
func (d *Dir) Key(rand io.Reader) (ed25519.PrivateKey, error) { return d.keyOrNew(fileKey, rand) }

// ID returns the ID of the directory's key.
func (d *Dir) ID() (NodeID, error) {
	key, err := d.key(fileKey)
	if err != nil {
		return NodeID{}, err
	}
	return NodeIDOf(key.Public().(ed25519.PublicKey)), nil
}

// HasCertificate is false only if the directory certainly has no certificate, as after a failed join.
func (d *Dir) HasCertificate() bool {
	_, err := d.certificates(fileChain, maxChainCount)
	return !errors.Is(err, fs.ErrNotExist)
}

// IssuerKey reads the private key of a voter's issuer, or makes it.
func (d *Dir) IssuerKey(rand io.Reader) (ed25519.PrivateKey, error) {
	return d.keyOrNew(fileIssuerKey, rand)
}

func (d *Dir) keyOrNew(file string, rand io.Reader) (ed25519.PrivateKey, error) {
	key, err := d.key(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	if key, err = NewKey(rand); err != nil {
		return nil, err
	}
	if err := d.write(file, encodeKey(key), privatePerm); err != nil {
		return nil, err
	}
	return key, nil
}

// Save makes a credential durable. The key is written too if the directory has another.
func (d *Dir) Save(c *Credential) error { return d.save(c, true) }

// SaveRenewed is like Save, but it leaves the stored roots alone if they include the credential's roots.
// Another process may have added a root that the running node has not loaded yet.
func (d *Dir) SaveRenewed(c *Credential) error {
	stored, err := d.Roots()
	isNew := func(root *x509.Certificate) bool { return !slices.ContainsFunc(stored, root.Equal) }
	return d.save(c, err != nil || slices.ContainsFunc(c.roots, isNew))
}

func (d *Dir) save(c *Credential, withRoots bool) error {
	if key, err := d.key(fileKey); err != nil || !key.Equal(c.key) {
		if err := d.write(fileKey, encodeKey(c.key), privatePerm); err != nil {
			return err
		}
	}
	if withRoots {
		if err := d.write(fileRoots, encodeCertificates(c.roots), publicPerm); err != nil {
			return err
		}
	}
	return d.write(fileChain, encodeCertificates(c.chain), publicPerm)
}

// Load reads the credential, which may have expired. Without a certificate it fails with
// ErrNotJoined.
func (d *Dir) Load(cluster string) (*Credential, error) {
	chain, err := d.certificates(fileChain, maxChainCount)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotJoined
	}
	if err != nil {
		return nil, err
	}
	key, err := d.key(fileKey)
	if err != nil {
		return nil, d.missing(fileKey, err)
	}
	roots, err := d.certificates(fileRoots, maxRootCount)
	if err != nil {
		return nil, d.missing(fileRoots, err)
	}
	return NewCredential(cluster, key, chain, roots)
}

// SaveIssuer makes a voter's issuer durable. The key and the certificate cannot be replaced in one step, so the
// former key stays in another file until both are written.
func (d *Dir) SaveIssuer(ca *CA) error {
	_, former, err := d.issuer()
	replacing := err == nil && !former.Equal(ca.key)
	if replacing {
		if err := d.write(fileFormerKey, encodeKey(former), privatePerm); err != nil {
			return err
		}
	}
	if key, err := d.key(fileIssuerKey); err != nil || !key.Equal(ca.key) {
		if err := d.write(fileIssuerKey, encodeKey(ca.key), privatePerm); err != nil {
			return err
		}
	}
	if err := d.write(fileIssuerCert, encodeCertificates(ca.IssuerChain()), publicPerm); err != nil || !replacing {
		return err
	}
	return d.write(fileFormerKey, nil, privatePerm)
}

// issuer reads the issuer's chain, and the key that belongs to it if there is such a key.
func (d *Dir) issuer() ([]*x509.Certificate, ed25519.PrivateKey, error) {
	chain, err := d.certificates(fileIssuerCert, MaxIssuers)
	if err != nil {
		return nil, nil, err
	}
	if former, err := d.key(fileFormerKey); err == nil && former.Public().(ed25519.PublicKey).Equal(chain[0].PublicKey) {
		return chain, former, nil
	}
	key, err := d.key(fileIssuerKey)
	return chain, key, d.missing(fileIssuerKey, err)
}

// SaveWithIssuer makes a voter's credential and its issuer durable. The credential comes first, because the
// issuer's chain cannot be verified without the credential's roots.
func (d *Dir) SaveWithIssuer(c *Credential, ca *CA) error {
	if err := d.SaveRenewed(c); err != nil {
		return err
	}
	return d.SaveIssuer(ca)
}

// LoadIssuer reads a voter's issuer. A node that has none gets an error that wraps
// fs.ErrNotExist.
func (d *Dir) LoadIssuer(cluster string, now func() time.Time, rand io.Reader) (*CA, error) {
	chain, key, err := d.issuer()
	if err != nil {
		return nil, err
	}
	roots, err := d.certificates(fileRoots, maxRootCount)
	if err != nil {
		return nil, d.missing(fileRoots, err)
	}
	root := rootOf(chain, roots)
	if root == nil {
		return nil, d.damaged(fileIssuerCert, fmt.Errorf("not signed by a root in %s", fileRoots))
	}
	return NewCA(cluster, key, append(chain, root), now, rand)
}

// IssuerStamp changes whenever a file does that LoadIssuer reads, and costs far less: no
// signature is checked.
func (d *Dir) IssuerStamp() (stamp [sha256.Size]byte) {
	h := sha256.New()
	for _, file := range []string{fileIssuerCert, fileIssuerKey, fileRoots} {
		data, perm, err := d.fs.Read(filepath.Join(d.path, file), maxFileBytes)
		fmt.Fprintln(h, len(data), perm, err)
		h.Write(data)
	}
	h.Sum(stamp[:0])
	return stamp
}

// Roots reads the pinned roots.
func (d *Dir) Roots() ([]*x509.Certificate, error) { return d.certificates(fileRoots, maxRootCount) }

func (d *Dir) key(file string) (ed25519.PrivateKey, error) {
	data, perm, err := d.fs.Read(filepath.Join(d.path, file), maxFileBytes)
	if err != nil {
		return nil, d.wrap(file, err)
	}
	if perm&0o077 != 0 {
		return nil, fault.New(fault.CodeIdentityFile, "%[1]s: permissions %#[2]o let other users access a private key; run 'chmod 600 %[1]s'",
			filepath.Join(d.path, file), perm)
	}
	key, err := decodeKey(data)
	if err != nil {
		return nil, d.damaged(file, err)
	}
	return key, nil
}

func (d *Dir) certificates(file string, limit int) ([]*x509.Certificate, error) {
	data, _, err := d.fs.Read(filepath.Join(d.path, file), maxFileBytes)
	if err != nil {
		return nil, d.wrap(file, err)
	}
	list, err := decodeCertificates(data, limit)
	if err != nil {
		return nil, d.damaged(file, err)
	}
	return list, nil
}

func (d *Dir) write(file string, data []byte, perm fs.FileMode) error {
	return d.wrap(file, d.fs.WriteAtomic(filepath.Join(d.path, file), data, perm))
}

func (d *Dir) wrap(file string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("identity directory: %s: %w", file, err)
}

func (d *Dir) damaged(file string, err error) error {
	return fault.New(fault.CodeIdentityFile, "%s: %w", filepath.Join(d.path, file), err)
}

// missing is about a file that must be there since a certificate is.
func (d *Dir) missing(file string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return fault.New(fault.CodeIdentityFile, "%s is missing, although its certificate exists: %w", filepath.Join(d.path, file), err)
	}
	return err
}
