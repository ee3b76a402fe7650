// Command calls makes those API calls of make-release-data.sh that the commands of rpp-node cannot make. It runs in the
// directory of a cluster, and calls the cluster as the operator of voter-1.
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"log"
	"os"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

var calls = map[string]func(context.Context, *caller.Caller) error{"pieces": registerInPieces, "weight": setWeightWithID}

func main() {
	call := calls[os.Args[len(os.Args)-1]]
	if call == nil {
		log.Fatal("usage: calls pieces | weight")
	}
	operator, err := caller.Open(caller.Options{
		Dir: datadir.OperatorDir("voter-1"), Addresses: []string{os.Getenv("RPP_API")}, WaitOnOverload: true,
		Disk: identity.OS, Now: time.Now, Rand: rand.Reader, Dial: transport.TCP,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer operator.Close()
	if err := call(context.Background(), operator); err != nil {
		log.Fatal(err)
	}
}

// registerInPieces registers a circuit with 73 MiB of preprocessed values, and writes the files of a job of that circuit.
// The circuit's main column equals its first preprocessed column, which is zero.
func registerInPieces(ctx context.Context, operator *caller.Caller) error {
	const logRows, width = 16, 292
	f, params := field.KoalaBear, fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 2}
	table := air.Table{
		Name: "pieces", Width: 1, PrepWidth: width, Prep: make([]field.Elem, width<<logRows), Packed: true, MaxDegree: air.NoDegreeHint,
		Nodes: []air.Node{{Op: air.OpMain}, {Op: air.OpPrep}, {Op: air.OpSub, A: 0, B: 1}}, Constraints: []air.NodeID{2},
	}
	for row := range 1 << logRows { // The pieces differ, but they still compress well.
		table.Prep[row*width+1] = f.FromUint(uint64(row >> 10))
	}
	s, err := system.NewCustom(&air.Circuit{Field: f, Tables: []air.Table{table}}, field.ChallengeExt(f, 4), merkle.Keccak, params,
		system.DefaultProtocol(merkle.Keccak, params))
	if err != nil {
		return err
	}
	circuit, err := caller.NewCircuit(definition.Encode(s))
	if err != nil {
		return err
	}
	if _, err := operator.RegisterCircuit(ctx, circuit, "pieces", ""); err != nil {
		return err
	}
	var traces bytes.Buffer
	statement := definition.EncodeStatement(&verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}})
	return errors.Join(
		definition.WriteTraces(&traces, []matrix.Matrix{matrix.New(1<<logRows, 1)}),
		os.WriteFile("circuit-in-pieces/body", circuit.Circuit().Body(), 0o644),
		os.WriteFile("circuit-in-pieces/statement", statement, 0o644),
		os.WriteFile("circuit-in-pieces/traces", traces.Bytes(), 0o644),
	)
}

// setWeightWithID makes a request that release_test.go repeats.
func setWeightWithID(ctx context.Context, operator *caller.Caller) error {
	request := &rppv1.SetTenantRequest{Tenant: "once", Weight: proto.Uint32(2)}
	_, err := operator.Tenants.Set(api.WithHeader(ctx, api.HeaderRequestID, "request-of-the-release"), request)
	return err
}
