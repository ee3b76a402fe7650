package bootstrap

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/network/identity"
)

// Founding describes a new cluster.
type Founding struct {
	Config     config.Config
	Cluster    string // the cluster's ID, a DNS label
	Passphrase []byte // encrypts the root key
	Disk       identity.FS
	Now        func() time.Time
	Rand       io.Reader

	// HandOver, if it is not nil, receives the sealed root before the cluster exists. It stores everything that
	// the operator must have by then. If it fails or never returns, the founding can be repeated.
	HandOver func(sealed []byte) error
}

// Format prints only the cluster's ID, so that the passphrase never reaches a log.
func (f Founding) Format(w fmt.State, _ rune) { fmt.Fprintf(w, "founding of %q", f.Cluster) }

// Found creates the data directory of a cluster's first voter, with the cluster's CA and gossip key, and the
// identity of the first operator. It returns the sealed root, which is needed to sign new issuers and to recover a
// cluster that has lost every voter. Found refuses a directory that already belongs to a cluster, but accepts a
// directory in which an earlier call was interrupted.
func Found(f Founding) (sealed []byte, err error) {
	if err := CheckUnfounded(f.Disk, f.Config.Node.Data); err != nil {
		return nil, err
	}
	root, err := identity.NewRoot(f.Cluster, f.Now, f.Rand)
	if err != nil {
		return nil, err
	}
	if sealed, err = root.Seal(f.Passphrase); err != nil {
		return nil, err
	}
	if err := foundVoter(f, root, root.Chain()); err != nil {
		return nil, err
	}
	if f.HandOver != nil {
		if err := f.HandOver(sealed); err != nil {
			return nil, err
		}
	}
	m := f.membership()
	return sealed, m.Write(f.Disk, f.Config.Node.Data)
}

// CheckUnfounded returns an error if a directory belongs to a cluster, or may have belonged to one. An interrupted
// founding is accepted: it leaves an identity, but no Raft log and no sealed root of another cluster.
func CheckUnfounded(disk identity.FS, data string) error {
	_, err := datadir.ReadMembership(disk, data)
	switch {
	case err == nil:
		return fmt.Errorf("%s already belongs to a cluster: choose another directory with --data", data)
	case !errors.Is(err, datadir.ErrNotMember):
		return err
	}
	l := datadir.Dir(data)
	there := func(path string) bool {
		_, _, err := disk.Read(path, datadir.MaxMembershipBytes)
		return !errors.Is(err, fs.ErrNotExist)
	}
	// A founding creates the operator before it writes the root. A failed join creates only the node's own key.
	operatorKey := filepath.Join(datadir.Dir(datadir.OperatorDir(data)).Identity(), "node.key")
	switch {
	case there(l.Raft()):
		return fmt.Errorf("%s contains a node's data, but %s is missing: restore that file, or choose another directory with --data", data, l.MembershipFile())
	case there(datadir.RootFile(data)) && (!there(operatorKey) || there(l.RecoveryMarker())):
		return fmt.Errorf("%s is the root CA of another cluster: to recover that cluster, use 'rpp-node recover'; to create a new "+
			"cluster, move the file away first", datadir.RootFile(data))
	}
	return nil
}

// foundVoter creates the identities of the first voter and the first operator under a root, and the gossip key.
// Both identities trust the pinned roots.
func foundVoter(f Founding, root *identity.CA, pinned []*x509.Certificate) error {
	l := datadir.Dir(f.Config.Node.Data)
	issuer, err := foundIdentity(f, l, root, pinned)
	if err != nil {
		return err
	}
	if err := identity.OpenDir(f.Disk, l.Identity()).SaveIssuer(issuer); err != nil {
		return err
	}
	if err := foundOperator(f, issuer, pinned); err != nil {
		return err
	}
	key := make([]byte, gossip.KeyBytes)
	if _, err := io.ReadFull(f.Rand, key); err != nil {
		return err
	}
	return secrets.GossipKeys{Keys: [][]byte{key}}.Write(f.Disk, l)
}

// membership returns the founder's membership. Its file is written last, so a directory that has the file is
// complete.
func (f Founding) membership() datadir.Membership {
	return datadir.Membership{
		Cluster: f.Cluster, Name: f.Config.Node.Name, Role: identity.Voter.String(), Founder: true,
		ChainID: f.Config.Cluster.ChainID, SecurityFloor: f.Config.Cluster.SecurityFloor,
		Voters: []string{}, Seeds: []string{},
	}
}

// foundIdentity creates the first voter's credential and its issuer.
func foundIdentity(f Founding, l datadir.Dir, root *identity.CA, pinned []*x509.Certificate) (*identity.CA, error) {
	dir := identity.OpenDir(f.Disk, l.Identity())
	key, err := dir.Key(f.Rand)
	if err != nil {
		return nil, err
	}
	issuerKey, err := dir.IssuerKey(f.Rand)
	if err != nil {
		return nil, err
	}
	csr, err := identity.NewCSR(issuerKey)
	if err != nil {
		return nil, err
	}
	chain, err := root.IssueIssuer(csr, identity.NodeIDOf(certs.PublicKey(key)))
	if err != nil {
		return nil, err
	}
	issuer, err := identity.NewIssuer(f.Cluster, issuerKey, chain, root.Chain(), f.Now, f.Rand)
	if err != nil {
		return nil, err
	}
	if csr, err = identity.NewCSR(key); err != nil {
		return nil, err
	}
	leaf, err := issuer.Issue(csr, identity.Grant{Role: identity.Voter})
	if err != nil {
		return nil, err
	}
	c, err := identity.NewCredential(f.Cluster, key, leaf, pinned)
	if err != nil {
		return nil, err
	}
	return issuer, dir.Save(c)
}

// foundOperator creates the first operator, who is needed to admit all other members.
func foundOperator(f Founding, issuer *identity.CA, pinned []*x509.Certificate) error {
	l := datadir.Dir(datadir.OperatorDir(f.Config.Node.Data))
	dir := identity.OpenDir(f.Disk, l.Identity())
	key, err := dir.Key(f.Rand)
	if err != nil {
		return err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return err
	}
	chain, err := issuer.Issue(csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		return err
	}
	c, err := identity.NewCredential(f.Cluster, key, chain, pinned)
	if err != nil {
		return err
	}
	if err := dir.Save(c); err != nil {
		return err
	}
	address := f.Config.Listen.AdvertiseAPI
	if address == "" {
		address = f.Config.Listen.API
	}
	m := datadir.Membership{
		Cluster: f.Cluster, Name: "operator", Role: identity.Operator.String(), ChainID: f.Config.Cluster.ChainID,
		SecurityFloor: f.Config.Cluster.SecurityFloor, Voters: []string{address}, Seeds: []string{},
	}
	return m.Write(f.Disk, string(l))
}
