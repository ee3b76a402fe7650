package peers

import (
	"context"
	"sync"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/peerapi"
)

// MeetStrangers calls learnVoters whenever a handshake has refused an unknown voter, until ctx is done.
func (pl *Pool) MeetStrangers(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-pl.Tasks.Next(seekPause):
		}
		if pl.View.MetStranger() {
			pl.learnVoters(ctx)
		}
	}
}

// learnVoters asks the voters that this node knows for the cluster's voters. A node that was away while a voter
// joined would otherwise refuse that voter as the leader, and only the leader could tell it of the join.
func (pl *Pool) learnVoters(ctx context.Context) {
	known := func(id identity.Identity) error {
		if id.Role != identity.Voter || !pl.View.IsRecordedMember(id) {
			return fault.New(fault.CodeNoMember, "%s is not a known voter", id.ID.Short())
		}
		return nil
	}
	// New connections check the voters against this node's present knowledge.
	http := pl.Dialer.HTTPClient(known)
	defer http.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, 3*statusTimeout) // A voter without a leader first probes the other voters.
	defer cancel()
	var asking sync.WaitGroup
	for _, address := range pl.View.VoterAddresses() {
		if address == pl.Self.APIAddress {
			continue
		}
		client := peerapi.New(api.ClientConfig{HTTP: http, Addresses: []string{address}, Rand: pl.Self.NewRand(), Once: true})
		asking.Go(func() {
			if resp, err := client.Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{})); err == nil {
				pl.View.Introduce(resp.Msg.Members)
			}
		})
	}
	asking.Wait()
}
