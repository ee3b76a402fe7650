package api

import (
	"context"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/internal/transfer/upload"
	"rpp-node/cluster/network/identity"
)

// largeAnswers is a backend whose proofs all consist of the same data.
type largeAnswers struct {
	Jobs
	data []byte
}

func (l largeAnswers) FetchProof(context.Context, Caller, *rppv1.FetchProofRequest) (*rppv1.FetchProofResponse, error) {
	return &rppv1.FetchProofResponse{ProofFile: l.data}, nil
}

// BenchmarkCalls measures the client and the server together, over loopback.
func BenchmarkCalls(b *testing.B) {
	data := make([]byte, 16<<20)
	w, n := solo(b, func(c *Config) { c.Jobs = largeAnswers{c.Jobs, data} })
	n.backend.tenants[job(1)] = []string{"acme"}
	jobs := w.client(identity.Validator, "acme", n).Jobs
	measure := func(name string, call func() error) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := call(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	measure("small", func() error {
		_, err := jobs.Get(ctx, &rppv1.GetRequest{Id: digest(1)})
		return err
	})
	measure("upload", func() error {
		_, err := upload.Call(ctx, rppv1connect.JobServiceSubmitProcedure, jobs.Submit, &rppv1.SubmitRequest{Family: "pruning"}, data)
		return err
	})
	measure("download", func() error {
		_, err := jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: digest(1)})
		return err
	})
}
