package ledgertest

import (
	"sync"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
)

// Hundreds of lies begin with the same keys and signatures, each of thousands of permutations.
var keys, signatures sync.Map

func key(seed byte, base uint32, first int) *signature.Key {
	name := [...]any{seed, base, first}
	known, ok := keys.Load(name)
	if !ok {
		k, err := signature.Generate([32]byte{seed}, base, signature.Window{First: first, Count: window})
		circuittest.Must("key", err)
		known, _ = keys.LoadOrStore(name, k)
	}
	return known.(*signature.Key)
}

// sign gives a copy, which a lie may change.
func sign(by *signature.Key, leaf uint32, message gadget.Digest) *signature.Signature {
	name := [...]any{by, leaf, message}
	known, ok := signatures.Load(name)
	if !ok {
		s, err := by.Sign(leaf, message)
		circuittest.Must("signature", err)
		known, _ = signatures.LoadOrStore(name, *s)
	}
	s := known.(signature.Signature)
	return &s
}
