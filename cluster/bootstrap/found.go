package bootstrap

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/certs"
	"rpp-node/cluster/internal/secrets"
)

// Founding says what a new cluster is to be.
type Founding struct {
	Config     config.Config
	Cluster    string // its id, a DNS label
	Passphrase []byte // of the sealed root
	Disk       identity.FS
	Now        func() time.Time
	Rand       io.Reader

	// HandOver is given the sealed root before the cluster exists: whatever people must have
	// in hand by then, it puts there. If it fails, or nobody comes back from it, the founding
	// can be repeated. May be nil.
	HandOver func(sealed []byte) error
}

// Found makes the data directory of a cluster's first voter, with the cluster's CA and its
// gossip key, and the identity of its first operator. It returns the sealed root, with which
// new issuers are signed and a cluster is recovered that has lost every voter. A directory
// that belongs to a cluster already is refused; one in which Found was interrupted is not.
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
	if err := foundVoter(f, root); err != nil {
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

// CheckUnfounded refuses a directory that belongs to a cluster, or may have: a founding that
// was interrupted leaves an identity, but no log, and no sealed root of another's.
func CheckUnfounded(disk identity.FS, data string) error {
	_, err := datadir.ReadMembership(disk, data)
	switch {
	case err == nil:
		return fmt.Errorf("%s belongs to a cluster already: name another directory with --data", data)
	case !errors.Is(err, datadir.ErrNotMember):
		return err
	}
	l := datadir.Dir(data)
	there := func(path string) bool {
		_, _, err := disk.Read(path, datadir.MaxMembershipBytes)
		return !errors.Is(err, fs.ErrNotExist)
	}
	switch {
	case there(l.Raft()):
		return fmt.Errorf("%s is a node's, whose %s is missing: restore that file, or name another directory with --data", data, l.MembershipFile())
	case there(datadir.RootFile(data)) && !there(filepath.Join(l.Identity(), "node.key")):
		return fmt.Errorf("%s is the root of another cluster: to bring that back, use 'rpp-node recover'; to found one, move the file away first", datadir.RootFile(data))
	}
	return nil
}

// foundVoter makes what the first voter and the first operator are known by, below a root.
func foundVoter(f Founding, root *identity.CA) error {
	l := datadir.Dir(f.Config.Node.Data)
	issuer, err := foundIdentity(f, l, root)
	if err != nil {
		return err
	}
	if err := identity.OpenDir(f.Disk, l.Identity()).SaveIssuer(issuer); err != nil {
		return err
	}
	if err := foundOperator(f, issuer, root); err != nil {
		return err
	}
	key := make([]byte, gossip.KeyBytes)
	if _, err := io.ReadFull(f.Rand, key); err != nil {
		return err
	}
	return secrets.GossipKeys{Keys: [][]byte{key}}.Write(f.Disk, l)
}

// membership is that of a founder. It is written last: where there is one, the rest is
// complete.
func (f Founding) membership() datadir.Membership {
	return datadir.Membership{
		Cluster: f.Cluster, Name: f.Config.Node.Name, Role: identity.Voter.String(), Founder: true,
		ChainID: f.Config.Cluster.ChainID, SecurityFloor: f.Config.Cluster.SecurityFloor,
		Voters: []string{}, Seeds: []string{},
	}
}

// foundIdentity makes the first voter's credential and its issuer.
func foundIdentity(f Founding, l datadir.Dir, root *identity.CA) (*identity.CA, error) {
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
	c, err := identity.NewCredential(f.Cluster, key, leaf, root.Chain())
	if err != nil {
		return nil, err
	}
	return issuer, dir.Save(c)
}

// foundOperator makes the first operator: somebody has to let the others in.
func foundOperator(f Founding, issuer *identity.CA, root *identity.CA) error {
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
	c, err := identity.NewCredential(f.Cluster, key, chain, root.Chain())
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

// Format keeps the passphrase out of logs, and the new key of a rotation.
func (f Founding) Format(w fmt.State, _ rune) { fmt.Fprintf(w, "founding of %q", f.Cluster) }
