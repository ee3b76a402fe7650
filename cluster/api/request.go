package api

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/zeebo/blake3"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/fault"
)

// This file makes mutations safe to retry. A client sends the same request ID with every attempt of a mutation, unless
// the cluster recognises the call by its content. The server hashes the ID with the caller, the route and a unary
// call's message into Caller.Request. The cluster stores the answer under a digest of it, and runOnce returns the
// stored answer to a later attempt instead of running the call again.

const (
	// HeaderRequestID is the header with the request ID, a random text that is the same in all attempts of a mutation.
	// A Client sets it, unless the request already has it.
	HeaderRequestID = "Rpp-Request-Id"

	requestIDBytesMin = 16
	requestIDBytesMax = 128

	// resentSuffix is appended to the path when a call that is not idempotent (dedupedByRequestID) is repeated after an
	// attempt that may have taken effect. A cluster whose log version keeps no record of requests refuses that path.
	resentSuffix = "/resent"
)

// Requests is the cluster's record of recent mutations and their answers. Caller.Request identifies a mutation.
type Requests interface {
	// Remembers reports whether the version of the Raft log's format is new enough to keep that record.
	Remembers() bool
	// Began reports whether an attempt of the caller's request has had an effect.
	Began(Caller) bool
	// Recall fills in the answer of the caller's request, and reports whether the cluster has stored an answer.
	Recall(caller Caller, answer proto.Message) bool
	// AnswerLost reports whether the caller's request has completed, but its answer was too long to store.
	AnswerLost(Caller) bool
}

// trimResentSuffix returns the request with the path of its route, and reports whether the path had resentSuffix.
func trimResentSuffix(r *http.Request) (*http.Request, bool) {
	path, resent := strings.CutSuffix(r.URL.Path, resentSuffix)
	if resent {
		r = r.Clone(r.Context())
		r.URL.Path = path
	}
	return r, resent
}

// identifyRequest sets Caller.Request from the request ID, the caller and the route. callerForMessage adds a unary
// call's message later, once it is decoded. A resent call is refused if the cluster keeps no record of requests,
// because the call could then take effect twice.
func (s *Server) identifyRequest(r *http.Request, c *call) error {
	id := r.Header.Get(HeaderRequestID)
	switch {
	case !c.route.safety.hasRequestID(), id == "" && !c.resent:
		return nil
	case len(id) < requestIDBytesMin || len(id) > requestIDBytesMax:
		return badField(HeaderRequestID, "has %d bytes, but must have %d to %d", len(id), requestIDBytesMin, requestIDBytesMax)
	case c.resent && (s.Requests == nil || !s.Requests.Remembers()):
		return fault.New(fault.CodeNotFinalised, "the cluster does not recognise a repeated request until its upgrade is finalised")
	case s.Requests != nil:
		c.caller.Request = blake3.Sum256(slices.Concat(c.caller.ID[:], []byte(c.route.action), []byte{0}, []byte(id)))
	}
	return nil
}

// callerForMessage returns the caller in ctx, with the message hashed into Caller.Request. A request ID that is reused
// with a different message therefore counts as a different request.
func callerForMessage(ctx context.Context, message any) Caller {
	c := CallerOf(ctx)
	if m, ok := message.(proto.Message); ok && c.Request != [32]byte{} {
		encoded, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // The message was decoded, so it is valid.
		c.Request = blake3.Sum256(slices.Concat(c.Request[:], encoded))
	}
	return c
}

// runOnce runs a call, unless the cluster has stored the answer of an earlier attempt.
func runOnce[Res any](s *Server, c Caller, run func(Caller) (*Res, error)) (*Res, error) {
	if c.Request == [32]byte{} { // The call has no request ID, or this server keeps no record.
		return run(c)
	}
	stored := new(Res)
	recall := func() bool { return s.Requests.Recall(c, any(stored).(proto.Message)) }
	if recall() {
		return stored, nil
	}
	if s.Requests.AnswerLost(c) {
		lost := fault.New(fault.CodeNoEntry, "an earlier attempt has completed the call, but its answer was too long for the cluster to keep")
		lost.Remedy = "do not repeat the call; 'rpp-node audit show' lists its effects"
		return nil, lost
	}
	res, err := run(c)
	switch {
	case err == nil:
		return res, nil
	case recall(): // An earlier attempt was committed while this attempt ran.
		return stored, nil
	case promisesNoEffect(fault.Of(err)) && s.Requests.Began(c):
		// The error would promise that nothing has happened, but some attempt has already had an effect.
		return nil, fault.New(fault.CodeNoQuorum, "the call has begun, but was interrupted: %s", fault.Of(err).Message)
	}
	return nil, err
}
