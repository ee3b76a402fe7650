package api

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"testing"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/upload"
)

func TestEveryTryOfAnUploadHasTheWholeMessage(t *testing.T) {
	pieces := [][]byte{[]byte("head"), nil, bytes.Repeat([]byte("table"), 1000)}
	want := &rppv1.SubmitRequest{Tenant: "acme", IdempotencyKey: "key", Witness: bytes.Join(pieces, nil)}
	a := refusing(2, fault.New(fault.CodeNoLeader, "no leader is known"))
	answer := a.answer
	var late io.Reader
	a.answer = func(host string, w http.ResponseWriter, r *http.Request) error {
		again, _ := r.GetBody()
		for _, body := range []io.Reader{r.Body, again} {
			var got rppv1.SubmitRequest
			b, err := io.ReadAll(body)
			if err = errors.Join(err, proto.Unmarshal(b, &got)); err != nil || !proto.Equal(&got, want) || int64(len(b)) != r.ContentLength {
				t.Errorf("try %d: the body of %d bytes, of which %d were declared, is not the message (%v)", len(a.asked), len(b), r.ContentLength, err)
			}
		}
		late, _ = r.GetBody()
		return answer(host, w, r)
	}
	virtual(t, a, false, func(c *Client) {
		if _, err := upload.Call(ctx, rppv1connect.JobServiceSubmitProcedure, c.Jobs.Submit, &rppv1.SubmitRequest{Tenant: "acme", IdempotencyKey: "key"}, pieces...); err != nil || len(a.asked) != 3 {
			t.Errorf("%d tries ended with %v", len(a.asked), err)
		}
	})
	if b, err := io.ReadAll(late); len(b) > 0 || err == nil {
		t.Errorf("%d bytes could be read after the call (%v)", len(b), err)
	}
}

// A transport that finds a worker at its address asks that worker for the leader, with the context of the upload.
func TestOtherCallsGetNoUpload(t *testing.T) {
	a := refusing(0, nil)
	answer, sizes := a.answer, []int64(nil)
	var client *Client
	a.answer = func(host string, w http.ResponseWriter, r *http.Request) error {
		if sizes = append(sizes, r.ContentLength); len(sizes) == 1 {
			client.Keys.Coverage(r.Context(), &rppv1.CoverageRequest{})
		}
		return answer(host, w, r)
	}
	virtual(t, a, false, func(c *Client) {
		client = c
		_, err := upload.Call(ctx, rppv1connect.JobServiceSubmitProcedure, c.Jobs.Submit, &rppv1.SubmitRequest{}, []byte("secret"))
		if err != nil || len(sizes) != 2 || sizes[0] == 0 || sizes[1] != 0 {
			t.Errorf("the bodies have %v bytes, want a witness and then nothing (%v)", sizes, err)
		}
	})
}
