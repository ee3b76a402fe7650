package api

import (
	"context"
	"net/http/httptrace"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
)

// A short-lived client closes its idle connections right after its last call. It would leak a connection that is still busy.
func TestConnectionIsIdleAfterACall(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = nil
	n.backend.watch = make(chan *rppv1.WatchResponse, 1)
	client := w.client(identity.Operator, "", n)
	ctx := httptrace.WithClientTrace(context.Background(), &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) {
		if c.Reused {
			t.Error("the connection of an earlier call is still open")
		}
	}})
	for range 10 {
		if _, err := client.Cluster.Members(ctx, &rppv1.MembersRequest{}); err != nil {
			t.Fatal(err)
		}
		client.CloseIdleConnections()

		n.backend.watch <- &rppv1.WatchResponse{}
		stream, err := client.Jobs.Watch(ctx, &rppv1.WatchRequest{Id: digest(1)})
		if err == nil {
			_, err = stream.Receive()
		}
		if err != nil {
			t.Fatal(err)
		}
		stream.Close()
		client.CloseIdleConnections()
		n.backend.watched.Wait()
	}
}

// The connect library limits a message to 4 MiB by default.
func TestClientReadsALargeAnswer(t *testing.T) {
	proof := make([]byte, 5<<20)
	w, n := solo(t, func(c *Config) { c.Jobs = largeAnswers{c.Jobs, proof} })
	n.backend.tenants[job(1)] = nil
	res, err := w.client(identity.Operator, "", n).Jobs.FetchProof(t.Context(), &rppv1.FetchProofRequest{Id: digest(1)})
	if err != nil || len(res.ProofFile) != len(proof) {
		t.Errorf("%d bytes, %v", len(res.GetProofFile()), err)
	}
}
