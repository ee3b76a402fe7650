package admin

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fault"
)

// electionPause is the time between two attempts during an election.
const electionPause = 250 * time.Millisecond

// addressChooser is the part of api.Client that chooses the node for the next call.
type addressChooser interface {
	Address() string
	Avoid(failed, advised string)
}

// acrossElections repeats a streaming call that has had no effect because there was no leader, for at most the
// given time. The client does that by itself only for unary calls.
func acrossElections(ctx context.Context, client addressChooser, patience time.Duration, call func() error) error {
	for began := time.Now(); ; {
		address := client.Address()
		err := call()
		hadNoEffect := fault.Is(err, fault.CodeNoLeader) || fault.Is(err, fault.CodeStarting)
		if !hadNoEffect || time.Since(began)+electionPause > patience {
			return err
		}
		client.Avoid(address, api.LeaderIn(err))
		select {
		case <-time.After(electionPause):
		case <-ctx.Done():
			return err
		}
	}
}
