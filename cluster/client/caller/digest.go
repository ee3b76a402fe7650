package caller

import (
	"cmp"
	"runtime"
	"sync"

	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/prover/usercircuit/registered"
)

// digestOf hashes a witness on all cores. The pieces may be mappings, so the caller runs it within mapped.Read, and
// each further goroutine needs the same protection.
func digestOf(pieces [][]byte) (digest [32]byte, err error) {
	digest = registered.DigestOn(func(n int, body func(from, to int)) {
		lost := make([]error, min(n, runtime.GOMAXPROCS(0)))
		var hashing sync.WaitGroup
		for i := range lost {
			from, to := i*n/len(lost), (i+1)*n/len(lost)
			hashing.Go(func() { lost[i] = mapped.Read(func() { body(from, to) }) })
		}
		hashing.Wait()
		err = cmp.Or(lost...)
	}, pieces)
	return digest, err
}
