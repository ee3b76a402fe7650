package access

import "rpp-node/cluster/network/identity"

// Identity is the part of pki.Identity that this package uses.
type Identity interface {
	Issuer() *identity.CA
}
