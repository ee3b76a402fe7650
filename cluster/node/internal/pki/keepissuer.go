package pki

import (
	"context"
	"crypto/x509"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// KeepIssuer makes this voter use the cluster's issuer, until ctx is done. It also watches the identity directory, where
// 'root sign --directly' puts a new issuer.
func (auth *Authority) KeepIssuer(ctx context.Context) {
	var loaded [32]byte
	var asked, compared time.Time
	for {
		if files := identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerStamp(); files != loaded {
			if err := auth.Identity.issuerFromDisk(); err != nil {
				auth.Self.Log.Warn("cannot load the issuer from the identity directory", "error", err)
			} else {
				loaded = files
			}
		}
		now := auth.Self.Now()
		recorded, _ := identity.ParseChain(auth.View.Trust().Message().IssuerChain) // It is empty before log version 8.
		switch {
		case auth.Identity.holds(recorded):
		case auth.mustPublish(recorded):
			if _, err := auth.publishIssuer(ctx); err != nil {
				auth.Self.Log.Debug("cannot publish the issuer", "error", err)
			}
		case now.Sub(asked).Abs() < issuerAgain:
		case len(recorded) > 0 || !auth.canIssue() || now.Sub(compared).Abs() >= issuerPause:
			asked = now
			if auth.askForIssuer(ctx, recorded) {
				compared = now
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-auth.Tasks.Next(issuerLook):
		}
	}
}

func (auth *Authority) canIssue() bool {
	ca := auth.Identity.Issuer()
	return ca != nil && ca.Valid(auth.Self.Now())
}

func (auth *Authority) sharesIssuer() bool { return auth.View.LogVersion() >= fsm.IssuerVersion }

// mustPublish reports whether this voter's issuer should become the cluster's issuer. The leader supplies the first issuer.
func (auth *Authority) mustPublish(recorded []*x509.Certificate) bool {
	mayOffer := len(recorded) > 0 || auth.View.Leading()
	return auth.sharesIssuer() && mayOffer && identity.Supersedes(auth.Identity.issuerChain(), recorded, auth.Self.Now())
}

// askForIssuer takes the recorded issuer, or a newer issuer, from the other voters. It reports whether all have answered.
func (auth *Authority) askForIssuer(ctx context.Context, recorded []*x509.Certificate) (complete bool) {
	complete = auth.Commit.CatchUp(ctx) == nil // A voter that has just started has only the addresses of its snapshot.
	for _, m := range auth.View.OtherVoters() {
		ca, roots, err := auth.fetchIssuer(ctx, m.ID)
		if err != nil {
			auth.Self.Log.Debug("cannot fetch the issuer", "voter", m.Name, "error", err)
			complete = false
			continue
		}
		isRecorded := len(recorded) > 0 && recorded[0].Equal(ca.Chain()[0])
		if !isRecorded && !identity.Supersedes(ca.IssuerChain(), auth.Identity.issuerChain(), auth.Self.Now()) {
			continue
		}
		if err := auth.Identity.replaceIssuer(ca, roots); err != nil {
			auth.Self.Log.Warn("cannot renew the issuer certificate", "error", err)
			complete = false
		}
	}
	return complete
}

// fetchIssuer gets an issuer from another voter, and the roots to pin with it.
func (auth *Authority) fetchIssuer(ctx context.Context, voter fsm.NodeID) (*identity.CA, []*x509.Certificate, error) {
	c, ok := auth.Peers.Of(voter)
	if !ok {
		return nil, nil, view.ErrNoAddress
	}
	key, err := identity.NewKey(auth.Self.Rand)
	if err != nil {
		return nil, nil, err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	resp, err := c.Peer.RenewIssuer(ctx, &internalv1.RenewIssuerRequest{Csr: csr})
	if err != nil {
		return nil, nil, err
	}
	chain, roots, err := certs.ParseAnswer(resp.Chain, resp.Roots)
	if err != nil {
		return nil, nil, err
	}
	key = certs.IssuerKey(resp.Key, key)
	return certs.SignedIssuer(auth.Self.Cluster, key, chain, auth.Keeper.Current().Roots(), roots, auth.Self.Now, auth.Self.Rand)
}
