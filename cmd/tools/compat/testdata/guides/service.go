package main

import (
	"bytes"
	"context"
	"log/slog"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
)

// service follows "Prove from a service".
func service() {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	c := must(client.Open("me"))
	defer c.Close()
	circuit, statement, trace := fibonacci(field.BabyBear, p3.Config{Strict: true})
	files := must(circuit.Export(statement, trace))
	request := client.CircuitRequest{Circuit: must(client.NewCircuit(files.Definition)), Statement: files.Statement, Traces: files.Traces}
	err := c.Check(ctx, request)
	want(err == nil, err)

	request.Key = "order-1"
	request.Observe = func(job *rppv1.Job) {
		slog.Debug("proving", "state", job.State, "percent", job.Progress.GetPercent())
	}
	file := must(c.ProveCircuit(ctx, request))
	id := must(c.Find(ctx, request.Key))
	want(bytes.Equal(must(c.FetchCircuit(ctx, request.Circuit, id)), file), id)
}
