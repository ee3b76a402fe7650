package bubble

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	pki "rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// The bubble's network loses a call without retransmitting it, so a call gives up much sooner than
// a real connection would.
const (
	storeTimeout  = 3 * time.Second
	chunkTimeout  = 500 * time.Millisecond
	statusTimeout = time.Second
)

// peers connects the parts of one voter to the other voters. A voter's name is its address.
type peers struct{ l *life }

func (p peers) VoterAt(name string) *api.Client {
	return &api.Client{Peer: peer{from: p.l, to: name}}
}
func (p peers) AnyAt(name string) *api.Client { return p.VoterAt(name) }

func (p peers) Of(id fsm.NodeID) (*api.Client, bool) {
	v := p.l.c.voterByID(id)
	if v == nil {
		return nil, false
	}
	return p.VoterAt(v.name), true
}

func (p peers) Holders(bool) (names []string) {
	for _, v := range p.l.c.voters {
		if v.id != p.l.id {
			names = append(names, v.name)
		}
	}
	return names
}

func (p peers) LeadersIndex(ctx context.Context) (uint64, bool) {
	_, name := p.l.raft.Leader()
	resp, err := ask(ctx, peer{from: p.l, to: name}, statusTimeout, func(ctx context.Context, l *life) (*internalv1.ReadIndexResponse, error) {
		return l.commit.ReadIndex(ctx, api.Caller{}, &internalv1.ReadIndexRequest{})
	})
	if err != nil {
		return 0, false
	}
	return resp.Index, true
}

// peer carries calls of PeerService over the bubble's network to the handlers of another voter.
type peer struct {
	internalv1connect.PeerServiceClient // nil: the bubble makes only the calls below

	from *life
	to   string
}

func (p peer) caller() api.Caller {
	return api.Caller{Identity: pki.Identity{ID: pki.NodeID(p.from.id), Role: pki.Voter}}
}

func (p peer) StoreWitness(ctx context.Context, req *internalv1.StoreWitnessRequest) (*internalv1.StoreWitnessResponse, error) {
	sent := proto.CloneOf(req) // The receiver wipes its request.
	return ask(ctx, p, storeTimeout, func(ctx context.Context, l *life) (*internalv1.StoreWitnessResponse, error) {
		return l.server.StoreWitness(ctx, p.caller(), sent)
	})
}

func (p peer) Chunk(ctx context.Context, req *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	sent := proto.CloneOf(req) // The caller reuses the request, even while a late call still runs.
	return ask(ctx, p, chunkTimeout, func(ctx context.Context, l *life) (*internalv1.ChunkResponse, error) {
		return l.server.Chunk(ctx, p.caller(), sent)
	})
}

func (p peer) Receipt(ctx context.Context, req *internalv1.ReceiptRequest) (*internalv1.ReceiptResponse, error) {
	return ask(ctx, p, storeTimeout, func(ctx context.Context, l *life) (*internalv1.ReceiptResponse, error) {
		resp, err := l.signer.Receipt(ctx, p.caller(), req)
		if err == nil && resp.Rejected == "" {
			r := fsm.Receipt{Voter: l.id, Signature: [64]byte(resp.Signature), Build: resp.Build}
			l.c.oracle.signed(l.name, fsm.JobID(req.Job), req.ProofFile, r)
		}
		return resp, err
	})
}

// ask runs a handler on the voter that p calls.
func ask[R any](ctx context.Context, p peer, timeout time.Duration, handle func(context.Context, *life) (*R, error)) (*R, error) {
	i := slices.IndexFunc(p.from.c.voters, func(v *Voter) bool { return v.name == p.to })
	if i < 0 {
		return nil, errNoAnswer
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resp, err := call(ctx, p.from.host, p.to, func(ctx context.Context) (*R, error) {
		l := p.from.c.voters[i].current.Load()
		if l == nil {
			return nil, errNoAnswer
		}
		return handle(ctx, l)
	})
	if err != nil {
		return nil, err
	}
	return resp, nil
}
