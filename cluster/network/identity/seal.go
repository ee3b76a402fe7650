package identity

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"time"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity/internal/sealcost"
)

// The sealed root: the certificate in clear, the key under a passphrase. Its bytes are
// shown in docs/formats/member.md.
const (
	sealMagic = "RPPSEALD"
	// Version 2 has bridges behind the root's certificate. A root without any is written
	// in version 1.
	sealVersion, sealVersionBridged = 1, 2

	sealSaltBytes  = 16
	sealHeadBytes  = len(sealMagic) + 4*4 + sealSaltBytes + chacha20poly1305.NonceSizeX + 4
	sealedKeyBytes = ed25519.SeedSize + chacha20poly1305.Overhead

	sealPassesMax    = 16
	sealMemoryKiBMax = 1 << 20
	sealLanesMax     = 16
)

// sealCost holds the Argon2id parameters, which set the cost of guessing a passphrase.
type sealCost struct{ passes, memoryKiB, lanes uint32 }

// Seal encrypts the root for the operator to keep. Nobody else needs it: it only makes
// the issuers of voters.
func (ca *CA) Seal(passphrase []byte) ([]byte, error) {
	if len(ca.chain) != 1 {
		return nil, fault.New(fault.CodeIssuer, "only the root CA can be sealed, but this is a voter's issuer")
	}
	if len(passphrase) < minPassphraseBytes || len(passphrase) > maxPassphraseBytes {
		return nil, fault.New(fault.CodeField, "passphrase: has %d bytes, but must have %d to %d", len(passphrase), minPassphraseBytes, maxPassphraseBytes)
	}
	return ca.seal(passphrase, sealCost{sealcost.Passes, sealcost.MemoryKiB, sealcost.Lanes})
}

func (ca *CA) seal(passphrase []byte, cost sealCost) ([]byte, error) {
	var random [sealSaltBytes + chacha20poly1305.NonceSizeX]byte
	ca.mu.Lock()
	_, err := io.ReadFull(ca.rand, random[:])
	ca.mu.Unlock()
	if err != nil {
		return nil, fmt.Errorf("generating random bytes: %w", err)
	}
	version, der := uint32(sealVersion), bytes.Clone(ca.Root().Raw)
	for _, c := range ca.bridges {
		version, der = sealVersionBridged, append(der, c.Raw...)
	}
	b := []byte(sealMagic)
	for _, v := range []uint32{version, cost.passes, cost.memoryKiB, cost.lanes} {
		b = binary.LittleEndian.AppendUint32(b, v)
	}
	b = append(b, random[:]...)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(der)))
	b = append(b, der...)
	salt, nonce := random[:sealSaltBytes], random[sealSaltBytes:]
	aead, err := chacha20poly1305.NewX(cost.key(passphrase, salt))
	if err != nil {
		return nil, err
	}
	return aead.Seal(b, nonce, ca.key.Seed(), b), nil
}

func (c sealCost) key(passphrase, salt []byte) []byte {
	return argon2.IDKey(passphrase, salt, c.passes, c.memoryKiB, uint8(c.lanes), chacha20poly1305.KeySize)
}

// SealedRoot is a sealed root that has been read but not opened.
type SealedRoot struct {
	cost        sealCost
	salt, nonce []byte
	head, key   []byte // what is authenticated, what is encrypted
	root        *x509.Certificate
	bridges     []*x509.Certificate
	cluster     string
}

// ParseSealedRoot reads what Seal wrote.
func ParseSealedRoot(b []byte) (*SealedRoot, error) {
	bad := func(format string, args ...any) (*SealedRoot, error) {
		return nil, fault.New(fault.CodeIdentityFile, "sealed root: "+format, args...)
	}
	if len(b) > maxSealedBytes {
		return bad("longer than %d bytes", maxSealedBytes)
	}
	if len(b) < sealHeadBytes+sealedKeyBytes || string(b[:len(sealMagic)]) != sealMagic {
		return bad("not a sealed root file")
	}
	word := func(at int) uint32 { return binary.LittleEndian.Uint32(b[at:]) }
	if v := word(8); v != sealVersion && v != sealVersionBridged {
		return bad("format version %d, but this program reads versions %d and %d", v, sealVersion, sealVersionBridged)
	}
	s := &SealedRoot{
		cost:  sealCost{word(12), word(16), word(20)},
		salt:  b[24:40],
		nonce: b[40:64],
		head:  b[:len(b)-sealedKeyBytes],
		key:   b[len(b)-sealedKeyBytes:],
	}
	if s.cost.passes < 1 || s.cost.passes > sealPassesMax || s.cost.lanes < 1 || s.cost.lanes > sealLanesMax ||
		s.cost.memoryKiB < 8*s.cost.lanes || s.cost.memoryKiB > sealMemoryKiBMax {
		return bad("the key derivation cost (%d passes, %d KiB, %d lanes) is out of range", s.cost.passes, s.cost.memoryKiB, s.cost.lanes)
	}
	der := s.head[sealHeadBytes:]
	if uint64(word(64)) != uint64(len(der)) {
		return bad("invalid certificate length")
	}
	list, err := x509.ParseCertificates(der)
	if err != nil {
		return bad("invalid certificate: %w", err)
	}
	if len(list) == 0 || (len(list) > 1) != (word(8) == sealVersionBridged) {
		return bad("%d certificates are not valid for format version %d", len(list), word(8))
	}
	s.root, s.bridges = list[0], list[1:]
	if len(s.root.Raw) > maxCertificateBytes {
		return bad("the certificate is longer than %d bytes", maxCertificateBytes)
	}
	if len(s.root.URIs) != 1 {
		return bad("the certificate has %d URI names, but must have one", len(s.root.URIs))
	}
	n, err := parseName(s.root.URIs[0].String())
	if err != nil || n.kind != kindRoot {
		return bad("the certificate is not a root certificate")
	}
	if err := checkBridges(n.cluster, s.root, s.bridges); err != nil {
		return bad("%w", err)
	}
	s.cluster = n.cluster
	return s, nil
}

// Cluster says whose root it is; only opening it proves that.
func (s *SealedRoot) Cluster() string { return s.cluster }

// Certificate is the root's.
func (s *SealedRoot) Certificate() *x509.Certificate { return s.root }

// Open decrypts the root.
func (s *SealedRoot) Open(passphrase []byte, now func() time.Time, rand io.Reader) (*CA, error) {
	if len(passphrase) > maxPassphraseBytes {
		return nil, fault.New(fault.CodePassphrase, "the passphrase is longer than %d bytes", maxPassphraseBytes)
	}
	aead, err := chacha20poly1305.NewX(s.cost.key(passphrase, s.salt))
	if err != nil {
		return nil, err
	}
	seed, err := aead.Open(nil, s.nonce, s.key, s.head)
	if err != nil {
		return nil, fault.New(fault.CodePassphrase, "wrong passphrase, or the file is damaged")
	}
	ca, err := NewCA(s.cluster, ed25519.NewKeyFromSeed(seed), []*x509.Certificate{s.root}, now, rand)
	if err != nil {
		return nil, err
	}
	ca.bridges = s.bridges
	return ca, nil
}
