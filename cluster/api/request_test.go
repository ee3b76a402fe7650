package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"

	"connectrpc.com/connect/v2/connecthttp"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

func TestClusterWithoutARecordDoesNotRunAUniqueCallTwice(t *testing.T) {
	runs := 0
	forgetful := &answers{answer: func(_ string, w http.ResponseWriter, r *http.Request) error {
		if routes[r.URL.Path] == nil {
			return connecthttp.NewErrorWriter().Write(w, r, toWire(fault.New(fault.CodeNotFinalised, "x"), ""))
		}
		runs++
		return io.ErrUnexpectedEOF
	}}
	virtual(t, forgetful, false, func(c *Client) {
		_, err := c.Keys.Rotate(context.Background(), &rppv1.RotateRequest{})
		if runs != 1 || !fault.Is(err, fault.CodeUnreachable) || !errors.Is(err, ErrUncertain) {
			t.Errorf("%v after %d runs", err, runs)
		}
	})
}

func TestUncertaintyOutlastsLaterRefusals(t *testing.T) {
	ids := map[string]bool{}
	a := &answers{}
	a.answer = func(_ string, w http.ResponseWriter, r *http.Request) error {
		ids[r.Header.Get(HeaderRequestID)] = true
		code := fault.CodeNoLeader
		if len(a.asked) == 1 {
			code = fault.CodeNoQuorum
		}
		return connecthttp.NewErrorWriter().Write(w, r, toWire(fault.New(code, "x"), ""))
	}
	virtual(t, a, false, func(c *Client) {
		req := &rppv1.DrainRequest{}
		for i, want := range []fault.Code{fault.CodeNoQuorum, fault.CodeNoLeader} {
			_, err := c.Cluster.Drain(context.Background(), req)
			if !fault.Is(err, want) || errors.Is(err, ErrUncertain) != (i == 0) || len(ids) != i+1 {
				t.Errorf("call %d: %v, with the IDs %v", i, err, ids)
			}
		}
	})
}
