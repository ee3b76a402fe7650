//go:build !amd64

package mask

import "rpp-node/prover/field"

// acceptVectors reads no words, because this architecture has no kernel.
func acceptVectors([]field.Elem, uint32) (accepted, read int) { return 0, 0 }
