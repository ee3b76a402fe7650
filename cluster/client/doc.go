// Package client submits proving jobs to a cluster, watches them and fetches their proofs. It is
// meant for validators' own Go programs.
//
//	c, err := client.Open("me") // the directory that 'rpp-node join TOKEN --data me' created
//	proof, err := c.Prove(ctx, client.Request{Family: "pruning", Witness: witness})
//
// The client also proves a program's own circuits, from the files that the Rust crate writes:
//
//	circuit, err := client.NewCircuit(definition)
//	proof, err := c.ProveCircuit(ctx, client.CircuitRequest{Circuit: circuit, Statement: statement, Traces: traces})
//
// The voters store traces of up to 64 MiB. Larger traces, and those of a hiding circuit, are attached:
// ProveCircuit sends them straight to the worker, and the job fails if the program ends before that.
//
// The cluster can turn the proofs of many jobs into one proof, and append them to a named history:
//
//	id, err := c.Submit(ctx, client.Request{Family: "state", Witness: block})
//	file, err := c.Aggregate(ctx, client.AggregateRequest{Inputs: []client.Input{{Job: id}}, History: "main", KeepItems: save})
//
// The client retries a call while the cluster has no leader or is overloaded, and tries other
// nodes if a node does not respond. It stops when the context ends. Retries are safe, because
// submitting the same request twice creates only one job. A call that stops while its job runs
// returns an [*Interrupted], whose IDs can be passed to Cancel.
//
// The client verifies every proof that it fetches, and checks that it is the proof of the
// submitted request. Of an aggregate, it checks the root's proof but no leaves, so verify the file
// with proof.VerifyAggregate and its items. Errors from the cluster are *fault.Error and have a
// stable code.
//
// A service keeps one Client for as long as it runs. The Client renews its certificate, and queues any number of
// concurrent calls below the cluster's limits. The goroutines of a call exit when the call ends. docs/use/service.md
// is the guide.
package client
