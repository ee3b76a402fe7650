package pki

import (
	"context"
	"sync"
	"sync/atomic"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// ReadTrust implements the call of PeerService.
func (auth *Authority) ReadTrust(_ context.Context, _ api.Caller, req *internalv1.ReadTrustRequest) (*internalv1.ReadTrustResponse, error) {
	resp := auth.View.OwnTrust().Update(req.Digest)
	resp.Padding = req.Padding
	return resp, nil
}

// KeepTrust keeps the trust record current until ctx is done. The record normally comes from the leader, but a node
// that was away may need a newer record before it accepts that leader.
func (auth *Authority) KeepTrust(ctx context.Context) {
	defer auth.View.SaveTrust()
	var pinned *trust.Record
	for {
		leader, _ := auth.View.RaftLeader()
		switch isVoter := auth.Raft != nil; {
		case isVoter && leader == "", auth.Identity.metStranger.Swap(false): // A fleet must not call during every election.
			auth.fetchTrust(ctx)
		case isVoter && !auth.View.TrustIsDerived() && auth.Commit.CatchUp(ctx) == nil:
			auth.View.DeriveTrust(auth.Raft.AppliedIndex())
		}
		auth.View.SaveTrust()
		if r := auth.View.Trust(); r != pinned {
			pinned = r
			if err := auth.Identity.pinRoots(r); err != nil { // The next certificate brings the roots too.
				auth.Self.Log.Warn("cannot pin the cluster's roots", "error", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-auth.Tasks.Next(trustPause):
		}
	}
}

// fetchTrust asks every voter that the present record admits for a newer record.
func (auth *Authority) fetchTrust(ctx context.Context) {
	var reached atomic.Bool
	// The connections are new, so that they are checked against the present record.
	http := auth.Peers.Dialer.HTTPClient(transport.WantRole(identity.Voter))
	defer http.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, trustTimeout)
	defer cancel()
	digest := auth.View.Trust().Digest()
	var asking sync.WaitGroup
	for _, address := range auth.Peers.VoterHints() {
		if address == auth.Self.APIAddress {
			continue
		}
		client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: []string{address}, Rand: auth.Self.NewRand(), Once: true})
		asking.Go(func() {
			resp, err := client.Peer.ReadTrust(ctx, &internalv1.ReadTrustRequest{Digest: digest[:]})
			if err != nil {
				return
			}
			reached.Store(true)
			if resp.Record != nil {
				auth.View.OfferTrust(trust.New(resp.Record))
			}
		})
	}
	asking.Wait()
	auth.View.SetStranded(!reached.Load())
}
