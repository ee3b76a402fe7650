package identity

import (
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"iter"
	"slices"
)

// Sponsorship proves who admitted a voter. The leader that admits a voter is its sponsor, and signs its ID with the
// leader's own key. The sponsor's sponsorship follows. A node that was away can thus recognise a new voter, although
// removed voters have the issuer's key.
//
// Each link is a public key and a signature. The type is a string, so that an Identity stays comparable.
type Sponsorship string

const (
	sponsorLinkBytes = ed25519.PublicKeySize + ed25519.SignatureSize
	// sponsorshipBytesMax keeps a certificate within maxCertificateBytes.
	sponsorshipBytesMax = 8 * sponsorLinkBytes
)

func sponsorMessage(cluster string, voter NodeID) []byte {
	return slices.Concat([]byte("rpp-sponsor-1"), voter[:], []byte(cluster))
}

// Sponsor returns the sponsorship of a voter that the credential's holder has admitted.
func (c *Credential) Sponsor(voter NodeID) Sponsorship {
	signature := ed25519.Sign(c.key, sponsorMessage(c.identity.Cluster, voter))
	s := Sponsorship(c.key.Public().(ed25519.PublicKey)) + Sponsorship(signature) + c.identity.Sponsorship
	return s[:min(len(s), sponsorshipBytesMax)]
}

// Sponsors yields the voter's sponsor, then that voter's sponsor, and so on, until a signature is invalid.
func (i Identity) Sponsors() iter.Seq[NodeID] {
	return func(yield func(NodeID) bool) {
		voter := i.ID
		for rest := []byte(i.Sponsorship); len(rest) >= sponsorLinkBytes; rest = rest[sponsorLinkBytes:] {
			key := ed25519.PublicKey(rest[:ed25519.PublicKeySize])
			if !ed25519.Verify(key, sponsorMessage(i.Cluster, voter), rest[ed25519.PublicKeySize:sponsorLinkBytes]) {
				return
			}
			voter = NodeIDOf(key)
			if !yield(voter) {
				return
			}
		}
	}
}

// A certificate has the sponsorship in base64, as the description among its subject directory attributes
// (RFC 5280, section 4.2.1.8).
var (
	oidDirectoryAttributes = asn1.ObjectIdentifier{2, 5, 29, 9}
	oidDescription         = asn1.ObjectIdentifier{2, 5, 4, 13}
)

type directoryAttribute struct {
	Type   asn1.ObjectIdentifier
	Values []string `asn1:"set"`
}

func (s Sponsorship) extensions() ([]pkix.Extension, error) {
	if s == "" {
		return nil, nil
	}
	value, err := asn1.Marshal([]directoryAttribute{{oidDescription, []string{base64.StdEncoding.EncodeToString([]byte(s))}}})
	return []pkix.Extension{{Id: oidDirectoryAttributes, Value: value}}, err
}

// sponsorshipIn returns "" unless the certificate has a well-formed sponsorship.
func sponsorshipIn(c *x509.Certificate) Sponsorship {
	at := slices.IndexFunc(c.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(oidDirectoryAttributes) })
	if at < 0 {
		return ""
	}
	var attributes []directoryAttribute
	if _, err := asn1.Unmarshal(c.Extensions[at].Value, &attributes); err != nil || len(attributes) == 0 || len(attributes[0].Values) == 0 {
		return ""
	}
	links, err := base64.StdEncoding.DecodeString(attributes[0].Values[0])
	if err != nil || len(links) > sponsorshipBytesMax {
		return ""
	}
	return Sponsorship(links)
}
