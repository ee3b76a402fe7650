package forged

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
)

// Key is a key with a lie in it.
type Key struct {
	Part string
	*key.Verifying
}

// Keys returns the forged keys of an honest one, which is c's. The first has a commitment
// under which proofs can be made: to columns of zeros in place of the circuit's, so that
// whatever they switch on is off.
func Keys(honest *key.Verifying, c *air.Circuit) []Key {
	var all []Key
	add := func(part string, lie func(k *key.Verifying)) {
		k, err := key.Decode(honest.Encode()) // a copy of its own
		if err != nil {
			panic(err) // just encoded
		}
		lie(k)
		all = append(all, Key{part, k})
	}
	if columns := commitment(honest, c); columns != nil {
		add("commitment to other columns", func(k *key.Verifying) { k.PrepCap = columns })
		add("commitment", func(k *key.Verifying) { k.PrepCap[0][7] ^= 1 })
		add("no commitment", func(k *key.Verifying) { k.PrepCap = nil })
		add("longer commitment", func(k *key.Verifying) { k.PrepCap = append(k.PrepCap, k.PrepCap[0]) })
	}
	add("height", func(k *key.Verifying) { k.Heights[0][0]++ })
	add("further heights", func(k *key.Verifying) {
		k.Heights = append(k.Heights, slices.Clone(k.Heights[0]))
		k.Heights[1][0]++
	})
	add("no heights", func(k *key.Verifying) { k.Heights = nil })
	add("fewer queries", func(k *key.Verifying) { k.Profile.NumQueries-- })
	add("no work", func(k *key.Verifying) { k.Profile.QueryPoWBits = 0 })
	add("smaller extension", func(k *key.Verifying) { k.Profile.Degree = 9 - k.Profile.Degree })
	add("other blow-up", func(k *key.Verifying) { k.Profile.LogBlowup++ })
	add("longer final polynomial", func(k *key.Verifying) { k.Profile.LogFinalPolyLen++ })
	add("name of the profile", func(k *key.Verifying) { k.Profile.Name = "best" })
	add("constants of the hash", func(k *key.Verifying) { k.HashDigest[0] ^= 1 })
	add("hash", func(k *key.Verifying) {
		if k.Hash = merkle.Keccak; honest.Hash == merkle.Keccak {
			k.Hash = merkle.Poseidon2
		}
	})
	add("bus", func(k *key.Verifying) { k.Buses[0] += "x" })
	add("fewer buses", func(k *key.Verifying) { k.Buses = k.Buses[1:] })
	for i := range honest.Tables {
		name := honest.Tables[i].Name
		table := func(part string, lie func(*key.Table)) {
			add(part+" of table "+name, func(k *key.Verifying) { lie(&k.Tables[i]) })
		}
		table("name", func(t *key.Table) { t.Name += "x" })
		table("width", func(t *key.Table) { t.Width++ })
		table("public values", func(t *key.Table) { t.Publics++ })
		table("preprocessed width", func(t *key.Table) { t.PrepWidth++ })
		table("next row", func(t *key.Table) { t.MainNext = !t.MainNext })
		table("next preprocessed row", func(t *key.Table) { t.PrepNext = !t.PrepNext })
		table("degree", func(t *key.Table) { t.Degree-- })
		table("constraints", func(t *key.Table) { t.Constraints[31] ^= 1 })
	}
	add("order of tables", func(k *key.Verifying) { k.Tables[0], k.Tables[1] = k.Tables[1], k.Tables[0] })
	add("version", func(k *key.Verifying) { k.Version += 1000 })
	add("version of proofs", func(k *key.Verifying) { k.Proof++ })
	add("field", func(k *key.Verifying) { k.Field = "babybear" })
	add("family", func(k *key.Verifying) { k.Family += "x" })
	add("variant", func(k *key.Verifying) { k.Variant += "x" })
	return all
}

// commitment is the one to columns of zeros.
func commitment(honest *key.Verifying, c *air.Circuit) []merkle.Digest {
	s, err := honest.System(c, 0)
	if err != nil {
		panic(err) // the caller's mistake
	}
	zeros := *c
	zeros.Tables = slices.Clone(c.Tables)
	for i := range zeros.Tables {
		zeros.Tables[i].Prep = make([]field.Elem, len(c.Tables[i].Prep))
	}
	s.Circuit = &zeros
	p := shard.Preprocess(s, device.NewCPU(1))
	if p == nil {
		return nil
	}
	defer p.Tree.Release()
	return slices.Clone(p.Tree.Top())
}
