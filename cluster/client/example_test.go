package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"rpp-node/cluster/client"
	"rpp-node/prover/proof"
)

// A validator asks the cluster for the pruning proof of a block. The command
// 'rpp-node join TOKEN --data me' has created the validator's identity in the directory "me".
func Example() {
	c, err := client.Open("me")
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	witness, err := os.ReadFile("block.json")
	if err != nil {
		log.Fatal(err)
	}
	file, err := c.Prove(context.Background(), client.Request{Family: "pruning", Witness: witness, Key: "block-17"})
	if err != nil {
		log.Fatal(err)
	}
	// Prove has already verified the proof. Anybody else can verify it without the cluster.
	proved, err := proof.Verify(file, 0)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("a valid proof of the family", proved.Family)
	// Output: a valid proof of the family pruning
}

// A validator appends each block to a history, which is one proof of all blocks so far.
func ExampleClient_Aggregate() {
	c, err := client.Open("me")
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()
	witness, err := os.ReadFile("block.json")
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	job, err := c.Submit(ctx, client.Request{Family: "pruning", Witness: witness})
	if err != nil {
		log.Fatal(err)
	}
	// The job does not have to be finished.
	var items [][]byte // A real program stores these files for as long as the history.
	_, err = c.Aggregate(ctx, client.AggregateRequest{
		Inputs:  []client.Input{{Job: job}},
		History: "main",
		Expect:  &client.ExpectedHead{Exists: false}, // This is the first block.
		KeepItems: func(_ string, file []byte) error {
			items = append(items, file)
			return nil
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	// Later, any program of the tenant can fetch the history.
	file, _, err := c.FetchHistory(ctx, "main")
	if err != nil {
		log.Fatal(err)
	}
	history, err := proof.VerifyAggregate(file, 0, items...)
	if err != nil {
		log.Fatal(err)
	}
	// Only the items show the public values of each block, which the reader compares with its own records.
	leaves, err := history.AllLeaves(items...)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("blocks in the history:", history.Count)
	fmt.Println("the family of the first leaf:", leaves[0].Family)
	// Output:
	// blocks in the history: 1
	// the family of the first leaf: pruning
}
