package bootstrap

import (
	"io"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
)

// SignIssuerIn signs a voter's issuer directly in the voter's data directory. It is for a cluster that cannot be
// called because all its certificates have expired. The voter loads the issuer when it starts, or within seconds
// if it is running. The other voters then get the issuer from this voter.
func SignIssuerIn(data string, root *identity.CA, disk identity.FS, now func() time.Time, random io.Reader) (caller.SignedIssuer, error) {
	m, err := datadir.ReadMembership(disk, data)
	switch {
	case err != nil:
		return caller.SignedIssuer{}, err
	case m.Role != identity.Voter.String():
		return caller.SignedIssuer{}, fault.New(fault.CodeField, "%s has the role %s, but only voters have an issuer certificate", data, m.Role)
	case m.Cluster != root.Cluster():
		return caller.SignedIssuer{}, fault.New(fault.CodeWrongCluster, "the root CA belongs to cluster %s, but %s belongs to cluster %s", root.Cluster(), data, m.Cluster)
	}
	dir := identity.OpenDir(disk, datadir.Dir(data).Identity())
	own, err := dir.Load(m.Cluster)
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	key, err := identity.NewKey(random) // Former voters may have the present key.
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	chain, err := root.IssueIssuer(csr, own.Identity().ID)
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	ca, roots, err := certs.SignedIssuer(m.Cluster, key, chain, own.Roots(), root.Chain(), now, random)
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	if err := certs.CheckNewestRoot(ca, roots, now()); err != nil {
		return caller.SignedIssuer{}, err
	}
	leafCSR, err := identity.NewCSR(own.Key())
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	leaf, err := ca.Issue(leafCSR, own.Identity().Renewal())
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	next, err := identity.NewCredential(m.Cluster, own.Key(), leaf, roots)
	if err != nil {
		return caller.SignedIssuer{}, err
	}
	return caller.SignedIssuer{Node: m.Name, NotAfter: ca.NotAfter().UTC()}, dir.SaveWithIssuer(next, ca)
}
