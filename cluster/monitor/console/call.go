package console

import (
	"context"
	"io"
	"net/http"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit"
)

// Bodies of calls: one with a witness in base64, and any other.
const (
	smallBytes  = 16 << 10
	submitBytes = circuit.MaxWitnessBytes/3*4 + smallBytes
)

// Call is something that the page may ask for.
type Call http.Handler

// whole writes every field, as the page's types promise.
var whole = protojson.MarshalOptions{EmitUnpopulated: true}

// Answer makes a Call of a function.
func Answer[Req, Resp proto.Message](f func(context.Context, Req) (Resp, error)) Call {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var like Req
		req, limit := like.ProtoReflect().New().Interface(), int64(smallBytes)
		if _, ok := req.(*rppv1.SubmitRequest); ok {
			limit = submitBytes
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
		if err != nil {
			refuse(w, fault.New(fault.CodeTooBig, "cannot read the request, which may have at most %d bytes: %w", limit, err))
		} else if err := protojson.Unmarshal(body, req); err != nil {
			refuse(w, fault.New(fault.CodeField, "%.200s", err))
		} else if resp, err := f(r.Context(), req.(Req)); err != nil {
			refuse(w, err)
		} else {
			write(w, http.StatusOK, resp)
		}
	})
}

type pointerTo[T any] interface {
	*T
	proto.Message
}

// Pass makes a Call that forwards to a method of the cluster's API.
func Pass[Req, Resp any, PReq pointerTo[Req], PResp pointerTo[Resp]](f func(context.Context, *Req) (*Resp, error)) Call {
	return Answer(func(ctx context.Context, req PReq) (PResp, error) {
		return f(ctx, req)
	})
}

func problemOf(err error) *consolev1.Problem {
	e := fault.Of(err)
	return &consolev1.Problem{Code: string(e.Code), Message: e.Message, Remedy: e.Remedy}
}

func refuse(w http.ResponseWriter, err error) {
	status := http.StatusUnprocessableEntity
	if kind := fault.Of(err).Kind; kind == fault.Unauthenticated || kind == fault.Denied {
		status = http.StatusForbidden
	}
	write(w, status, problemOf(err))
}

func write(w http.ResponseWriter, status int, m proto.Message) {
	b, err := whole.Marshal(m)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(b) // the page may be gone
}
