package client_test

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
)

// roots is a circuit in which every row holds a square root of the public value.
type roots struct {
	*p3.Circuit
	remote *client.Circuit
}

func newRoots(hiding bool) roots {
	b := air.NewBuilder(field.KoalaBear, "roots", 1, 1)
	b.AssertEqual(b.Main(0).Square(), b.Public(0))
	circuit := must(p3.Compile(p3.Config{Hiding: hiding}, b))
	r := roots{Circuit: circuit}
	r.remote = must(client.NewCircuit(must(circuit.Export(r.statement(0))).Definition))
	return r
}

func (r roots) statement(root uint64) p3.Statement {
	square := root * root % uint64(field.KoalaBear.Modulus())
	return must(r.Statement(p3.Integers{LogHeights: []int{8}, Publics: [][]uint64{{square}}}))
}

func (r roots) request(root uint64) client.CircuitRequest {
	trace := matrix.Matrix{Width: 1, Values: slices.Repeat([]field.Elem{field.KoalaBear.FromUint(root)}, 256)}
	files := must(r.Export(r.statement(root), trace))
	return client.CircuitRequest{Circuit: r.remote, Statement: files.Statement, Traces: files.Traces}
}

// A service keeps one client open, and proves its orders concurrently.
func Example_service() {
	circuit := newRoots(true)
	orders := []uint64{7, 8, 9}
	save := func(order uint64, proof []byte) error { return circuit.Verify(circuit.statement(order), proof) }

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	c, err := client.Open("me")
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	if err := c.Check(ctx, circuit.request(0)); err != nil {
		log.Fatal(err)
	}

	var calls errgroup.Group
	calls.SetLimit(64) // Each call keeps its traces in memory.
	for _, order := range orders {
		calls.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
			defer cancel()
			r := circuit.request(order) // a client.CircuitRequest
			r.Key = fmt.Sprint("order-", order)
			r.Observe = func(job *rppv1.Job) {
				slog.Debug("proving", "order", order, "state", job.State, "percent", job.Progress.GetPercent())
			}
			proof, err := c.ProveCircuit(ctx, r)
			if err != nil {
				return err
			}
			return save(order, proof)
		})
	}
	fmt.Println("error:", calls.Wait())
	// Output: error: <nil>
}
