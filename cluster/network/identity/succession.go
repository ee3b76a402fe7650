package identity

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"slices"
	"strings"

	"rpp-node/cluster/fault"
)

// maxBridges is how many replaced roots a root still answers for.
const maxBridges = 2

// Succeed makes the root that takes this one's place. This one signs its key over: that
// certificate, the bridge, goes along with every chain that the new root begins, so that
// whoever pins the old root believes in it too. The new root has a key of its own.
func (ca *CA) Succeed() (*CA, error) {
	if len(ca.chain) != 1 {
		return nil, fault.New(fault.CodeIssuer, "only a root CA can be replaced, but this is a voter's issuer")
	}
	next, err := NewRoot(ca.cluster, ca.now, ca.rand)
	if err != nil {
		return nil, err
	}
	// To those who pin the old root the new one is an issuer like any other, but it is
	// found by the subject that it has as a root.
	id := NodeIDOf(next.key.Public().(ed25519.PublicKey))
	template, err := ca.template(name{cluster: ca.cluster, kind: kindIssuer, id: id}, rootLifetime)
	if err != nil {
		return nil, err
	}
	template.Subject = next.Root().Subject
	signsOthers(template, ca.chain[0].MaxPathLen-1)
	bridge, err := sign(template, ca.chain[0], next.key.Public(), ca.key)
	if err != nil {
		return nil, err
	}
	next.bridges = []*x509.Certificate{bridge}
	for _, b := range ca.bridges {
		if len(next.bridges) < maxBridges && b.NotAfter.After(ca.now()) {
			next.bridges = append(next.bridges, b)
		}
	}
	return next, nil
}

// checkBridges says whether each of the bridges signs over the key of the one before it,
// the first that of the root.
func checkBridges(cluster string, root *x509.Certificate, bridges []*x509.Certificate) error {
	if len(bridges) > maxBridges {
		return fault.New(fault.CodeIdentityFile, "there are %d bridge certificates to former roots, but the limit is %d", len(bridges), maxBridges)
	}
	below := root
	for i, b := range bridges {
		if n, err := nameIn(b, cluster); err != nil || n.kind != kindIssuer || !b.IsCA {
			return fault.New(fault.CodeIdentityFile, "bridge certificate %d is not an issuer certificate of this cluster", i)
		}
		if i == 0 && !sameHolder(b, root) || i > 0 && below.CheckSignatureFrom(b) != nil {
			return fault.New(fault.CodeIdentityFile, "bridge certificate %d does not lead to the root", i)
		}
		below = b
	}
	return nil
}

// sameHolder says that two certificates are of one key and found by one subject.
func sameHolder(a, b *x509.Certificate) bool {
	return bytes.Equal(a.RawSubject, b.RawSubject) && bytes.Equal(a.RawSubjectPublicKeyInfo, b.RawSubjectPublicKeyInfo)
}

// isBridge tells what Succeed signs from a voter's issuer, which the root signs too, and which
// would otherwise be the bridge to a root that its voter makes of it.
func isBridge(c *x509.Certificate) bool {
	return c.IsCA && strings.HasPrefix(c.Subject.CommonName, kindRoot+" ")
}

// FollowRoots is what to pin by whoever pins some roots and is offered others, newest first.
// An offered root counts if a certificate in the chain bridges it to a pinned one: nobody
// but the holder of a former root can bring a new one. An expired root stays pinned, because
// a member that was away renews with a certificate under that root.
func FollowRoots(pinned, offered, chain []*x509.Certificate) []*x509.Certificate {
	has := func(list []*x509.Certificate, c *x509.Certificate) bool { return slices.ContainsFunc(list, c.Equal) }
	trusted := slices.Clone(pinned)
	// From the oldest to the newest, each by way of the one before.
	for range offered {
		for _, root := range offered {
			bridged := slices.ContainsFunc(chain, func(b *x509.Certificate) bool {
				return isBridge(b) && sameHolder(b, root) && slices.ContainsFunc(trusted, func(r *x509.Certificate) bool { return b.CheckSignatureFrom(r) == nil })
			})
			if bridged && !has(trusted, root) && root.CheckSignatureFrom(root) == nil {
				trusted = append([]*x509.Certificate{root}, trusted...)
			}
		}
	}
	return trusted[:min(len(trusted), maxRootCount)]
}
