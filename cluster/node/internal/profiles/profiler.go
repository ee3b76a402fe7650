package profiles

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
)

const (
	// maxCalls limits the calls of operators that a voter serves at the same time, and so their memory.
	maxCalls = 8
	// deviceTimeout and nodeTimeout limit the wait for an answer after the profile's duration.
	deviceTimeout = 15 * time.Second
	nodeTimeout   = 25 * time.Second
)

// Profiler implements ClusterService.Profile and PeerService.TakeProfile.
type Profiler struct {
	Self     *self.Self
	Devices  Devices
	Peers    *peers.Pool
	Recorder self.Recorder
	View     *view.View

	calls atomic.Int32
}

// Profile returns a profile of the node or device that the request names. Only voters get this call.
func (p *Profiler) Profile(ctx context.Context, caller api.Caller, req *rppv1.ProfileRequest) (resp *rppv1.ProfileResponse, err error) {
	defer p.calls.Add(-1)
	if p.calls.Add(1) > maxCalls {
		e := fault.New(fault.CodeOverload, "node %s is already fetching %d profiles", p.Self.Name, maxCalls)
		e.Remedy = "try again when one of them has ended"
		return nil, e
	}
	if node, _, _ := strings.Cut(req.Target, "/"); node == p.Self.Name {
		resp, err = p.TakeProfile(ctx, caller, req)
	} else {
		resp, err = p.fetch(ctx, node, req)
	}
	if err == nil {
		p.Recorder.Record(caller, "node.profile", req.Target, "kind", req.Kind)
	}
	return resp, err
}

// TakeProfile records a profile of this node, or of its device if the target names a device.
func (p *Profiler) TakeProfile(ctx context.Context, _ api.Caller, req *rppv1.ProfileRequest) (_ *rppv1.ProfileResponse, err error) {
	var source profiling.Source = profiling.ThisProcess{}
	if _, index, isDevice := strings.Cut(req.Target, "/"); isDevice {
		if source, err = p.Devices.ProfileSource(index); err != nil {
			return nil, err
		}
	}
	limited, cancel := context.WithTimeout(ctx, durationOf(req)+deviceTimeout)
	defer cancel()
	profile, err := source.Profile(limited, req.Kind, durationOf(req))
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		return nil, fault.New(fault.CodeNoDevice, "the process of %s does not answer; it is paused for another job, or it is stuck", req.Target)
	}
	if err != nil {
		return nil, err
	}
	return &rppv1.ProfileResponse{Profile: profile}, nil
}

// fetch asks the node with the given name or ID for the profile.
func (p *Profiler) fetch(ctx context.Context, node string, req *rppv1.ProfileRequest) (*rppv1.ProfileResponse, error) {
	m, err := p.View.Member(node)
	if err != nil {
		return nil, err
	}
	client, ok := p.Peers.Of(m.ID)
	if !ok {
		return nil, fault.New(fault.CodeNoMember, "%s is not a node", m.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, durationOf(req)+nodeTimeout)
	defer cancel()
	resp, err := client.Peer.TakeProfile(ctx, req)
	if err != nil {
		return nil, explain(err, m.Name)
	}
	return resp, nil
}

// explain turns the error of a call to a node into an error for the operator. The result does not wrap err, because
// the server would send the wrapped error instead.
func explain(err error, node string) error {
	cause := api.FromError(err)
	e := &fault.Error{Kind: cause.Kind, Code: cause.Code, Message: cause.Message, Remedy: cause.Remedy}
	if e.Code == fault.CodeUnreachable {
		e.Message = "node " + node + " cannot be reached: " + cause.Message
		e.Remedy = "check that the node runs, and that its API port accepts connections from the voters"
	}
	return e
}

func durationOf(req *rppv1.ProfileRequest) time.Duration {
	return time.Duration(req.DurationMs) * time.Millisecond
}
