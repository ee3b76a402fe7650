package api

import (
	"context"
)

// handleUnary runs the steps that all unary calls share. It validates the request with check, and calls handle unless
// an earlier attempt has completed the call (see runOnce). It then removes from the answer the texts that the caller
// may not read. Errors are converted to their wire form.
func handleUnary[Req, Res any](
	ctx context.Context, s *Server, req *Req,
	check func(*Req) error, handle func(context.Context, Caller, *Req) (*Res, error),
) (*Res, error) {
	if err := check(req); err != nil {
		// The request may hold a secret, and handle will not get the chance to wipe it.
		wipeRefusedRequest(ctx, req)
		return nil, s.toWire(ctx, err)
	}
	res, err := runOnce(s, callerForMessage(ctx, req), func(c Caller) (*Res, error) { return handle(ctx, c, req) })
	if err != nil {
		return nil, s.toWire(ctx, err)
	}
	return redactResponse(ctx, s, res), nil
}

// streamError converts the result of a stream's handler to its wire form. It returns nil for nil.
func (s *Server) streamError(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	return s.toWire(ctx, err)
}
