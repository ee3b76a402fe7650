package ledgertest

import (
	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

func replayLies() []lie {
	return []lie{
		{
			name: "the nonce of the last transaction", caught: "table access",
			world: func(w *world) { w.list[toBob].Nonce-- },
		},
		{
			name: "a nonce left out", caught: "table access",
			world: func(w *world) { w.list[toBob].Nonce++ },
		},
		{
			name: "a nonce that is not counted", caught: "table access",
			world: func(w *world) { w.edit[place{toBob, pays}] = func(c *change) { c.new.Nonce = c.old.Nonce } },
		},
		{
			name: "a limb of a nonce passes 2^16", caught: "bus range8",
			world: first,
			filled: func(w *world, s *tables.Assignment) {
				r := &s.Rows[toBob]
				for _, nonce := range [][]field.Elem{r.New[recordNonce:], r.Transaction[transactionNonce:]} {
					add(&nonce[0], 1<<gadget.LimbBits)
					add(&nonce[1], 1<<gadget.LimbBits-1)
					add(&nonce[2], -1)
				}
				w.resign(s, toBob, w.keys[alice])
				w.retrace(s)
			},
		},
		{
			name: "a transaction again", caught: "table access", block: true,
			world: func(w *world) { w.list[toSelf] = w.list[toBob] },
		},
		{
			name: "a leaf that was used before", caught: "bus range8",
			world: func(w *world) { w.own(alice, func(r *account.Record) { r.NextLeaf = leaf + 1 }) },
		},
		{
			name: "a leaf that was used before, behind a gap below zero", caught: "bus range8",
			world:  func(w *world) { w.own(alice, func(r *account.Record) { r.NextLeaf = leaf + 1 }) },
			filled: func(w *world, s *tables.Assignment) { s.Rows[toBob].Gap = gadget.Field.FromInt(-1) },
		},
		{
			name: "a leaf again", caught: "bus range8", block: true,
			world: func(w *world) { w.list[toSelf].Leaf = leaf },
		},
		{
			name: "a leaf that is not counted", caught: "table access",
			world: func(w *world) { w.edit[place{toBob, pays}] = func(c *change) { c.new.NextLeaf = leaf } },
		},
	}
}

func signerLies() []lie {
	return []lie{
		{
			name: "another's key", caught: "table access",
			world: func(w *world) { w.list[toBob].signer = key(77, signature.Leaves, 100) },
		},
		{
			name: "another's signature, called the sender's", caught: "bus chains",
			world: func(w *world) {
				w.list[toBob].signer, w.list[toBob].claims = key(77, signature.Leaves, 100), w.keys[alice]
			},
		},
		{
			name: "the signature of another transaction", caught: "bus chains",
			world: func(w *world) {
				other := w.list[toBob].Transaction
				other.Amount.Lo++
				w.list[toBob].signed = &other
			},
		},
		{
			name: "a first key that the address is not made of", caught: "bus perm", block: true,
			world: func(w *world) { w.list[toNewcomer].signer = key(77, 0, 0) },
		},
		{
			name: "a first key for an account that has one", caught: "table access",
			world:  func(w *world) { w.list[toBob].signer = key(77, signature.Leaves, 100) },
			filled: func(w *world, s *tables.Assignment) { s.Rows[toBob].Fresh = one },
		},
		{
			name: "a new key that the sender has not named", caught: "bus feed",
			world: func(w *world) {
				first(w)
				w.edit[place{toBob, pays}] = func(c *change) { c.new.Key = w.next.Public() }
			},
		},
		{
			name: "the receiver's key is changed", caught: "table access",
			world: func(w *world) {
				w.edit[place{toBob, receives}] = func(c *change) { c.new.Key = w.next.Public() }
			},
		},
	}
}

func tierLies() []lie {
	return []lie{
		{
			name: "a tier that the sender has not reached", caught: "bus range8",
			world: func(w *world) { w.list[toBob].Tier = 3 },
		},
		{
			name: "a tier below zero", caught: "bus range8",
			filled: func(w *world, s *tables.Assignment) {
				r := &s.Rows[toBob]
				r.Required = gadget.Field.FromInt(-1)
				r.Transaction[len(r.Transaction)-1] = r.Required
				w.resign(s, toBob, w.keys[alice])
			},
		},
		{
			name: "a tier that grows with the payment", caught: "bus feed",
			world: func(w *world) { w.edit[place{toBob, pays}] = func(c *change) { c.new.Tier++ } },
		},
	}
}
