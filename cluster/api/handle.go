package api

import (
	"context"

	"connectrpc.com/connect"
)

// handleUnary is what every call of one request and one answer has in common: check, act, filter, and
// an error that the caller can read.
func handleUnary[Req, Res any](
	ctx context.Context, s *Server, req *connect.Request[Req],
	check func(*Req) error, handle func(context.Context, Caller, *Req) (*Res, error),
) (*connect.Response[Res], error) {
	if err := check(req.Msg); err != nil {
		wipeRefusedRequest(ctx, req.Msg)
		return nil, s.toWire(ctx, err)
	}
	res, err := runOnce(s, callerForMessage(ctx, req.Msg), func(c Caller) (*Res, error) { return handle(ctx, c, req.Msg) })
	if err != nil {
		return nil, s.toWire(ctx, err)
	}
	return connect.NewResponse(redactResponse(ctx, s, res)), nil
}

// streamError is the error of a stream, nil if it ended well.
func (s *Server) streamError(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	return s.toWire(ctx, err)
}
