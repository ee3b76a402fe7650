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
