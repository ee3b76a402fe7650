// Command guides uses everything that the user documentation of the last release shows in Go. Change it only for a
// break that the changelog names, and then only by the changelog's upgrade step.
//
// It runs in a directory with the identity "me" of a cluster of chain 0 that accepts users' circuits, and with the
// pruning witnesses block-001.json and block-002.json of one bundle.
package main

import (
	"fmt"
	"log"
)

func main() {
	log.SetFlags(log.Lshortfile)
	oneTable()
	bus()
	conditions()
	hiding()
	parameters()
	otherColumns()
	findings()
	weaknesses()
	clusterCircuit()
	service()
	clusterFamily()
	fmt.Println("the guides' programs work")
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Output(2, err.Error())
		log.Fatal("a call has failed")
	}
	return value
}

func want(holds bool, got any) {
	if !holds {
		log.Output(2, fmt.Sprint(got))
		log.Fatal("a result is wrong")
	}
}
