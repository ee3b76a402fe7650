package main

import (
	"context"
	"os"

	"rpp-node/cluster/client"
	"rpp-node/prover/field"
	"rpp-node/prover/p3"
	"rpp-node/prover/proof"
)

const chain = 0

func clusterCircuit() {
	ctx := context.Background()
	c := must(client.Open("me"))
	defer c.Close()
	circuit, statement, trace := fibonacci(field.KoalaBear, p3.Config{Strict: true})
	files := must(circuit.Export(statement, trace))
	remote := must(client.NewCircuit(files.Definition))
	request := client.CircuitRequest{Circuit: remote, Statement: files.Statement, Traces: files.Traces, Delivery: client.Attached, MaxWorkers: 1}
	file := must(c.ProveCircuit(ctx, request))
	err := circuit.Verify(statement, file)
	want(err == nil, err)
	must(proof.VerifyCircuit(file, files.Definition, files.Statement))
}

func clusterFamily() {
	ctx := context.Background()
	c := must(client.Open("me"))
	defer c.Close()
	witnesses := [][]byte{must(os.ReadFile("block-001.json")), must(os.ReadFile("block-002.json"))}
	request := client.Request{Family: "pruning", Witness: witnesses[0]}

	file := must(c.Prove(ctx, request))
	p := must(proof.Verify(file, chain))
	want(p.Version == 1 && p.Weakness == "" && len(p.Statement) > 0, p)
	must((&proof.Verifier{MinVersion: 2}).Verify(file, chain))

	bundle := must(proof.VerifyBundle(must(c.ProveBundle(ctx, client.Request{Family: "pruning"}, witnesses)), chain))
	want(len(bundle.Children) == 2, bundle)

	var saved [][]byte
	save := func(_ string, items []byte) error {
		saved = append(saved, items)
		return nil
	}
	job := must(c.Submit(ctx, request))
	file = must(c.Aggregate(ctx, client.AggregateRequest{Inputs: []client.Input{{Job: job}}, History: "main", KeepItems: save}))
	stated := must(proof.VerifyAggregate(file, chain, saved...))
	must((&proof.Verifier{AcceptUnseenLeaves: true}).VerifyAggregate(file, chain))
	leaves := must(stated.AllLeaves(saved...))
	want(len(leaves) == 1 && len(stated.Chains) > 0, stated)
	shown := must(stated.Leaves(saved...))
	want(shown.Shown == shown.Count && len(shown.Items) == 1 && len(shown.Gaps)+len(shown.Unseen) == 0 && shown.CheckMinVersion(2) == nil, shown)

	head, _, err := c.FetchHistory(ctx, "main")
	must(c.Import(ctx, must(head, err)))
}
