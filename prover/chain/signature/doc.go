// Package signature implements the reference chain's hash-based signature scheme: XMSS, which puts
// many one-time keys under one Merkle root, with a target-sum Winternitz encoding. It follows
// Drake, Khovratovich, Kudinov and Wagner (ePrint 2025/055) and uses Poseidon2. Package
// prover/circuit/gadget/xmss verifies these signatures in a circuit, and the parameters were chosen
// for their cost in that circuit.
//
// # The scheme
//
// A public key is the root of a Merkle tree with 2^16 leaves, whose inner nodes are native.Node. A
// leaf must never sign more than one message. A leaf has 60 hash chains of 3 steps, and its digest
// is the Hash of the ends of these chains. With w(x) = perm(x)[0..8] + x[0..8]:
//
//	step      w(value 8 ‖ domain 3, leaf's number, position, 0, 0, 0)
//	digest    w(message 8 ‖ the key's first 4 + (0, 0, 0, leaf's number) ‖ salt 4)
//
// The first four elements of the digest must be below 4^15, and their 60 base-4 digits must add up
// to 68. Digit c is the number of steps of chain c that the verifier computes. The signer tries
// salts until the digest meets these conditions.
//
// Leaf numbers are below 2^24. The leaves of a key begin at a multiple of 2^16, and the next key of
// an account begins where the previous key ends. The rule that a transaction's leaf must not be
// below the account's next leaf therefore needs no exception, and two keys of one account never
// have the same step.
//
// # Security
//
// The scheme claims 123 bits, which is the collision resistance of eight field elements.
//
//   - All encodings have the same sum. Any other encoding therefore leaves more steps to the
//     verifier in some chain, and forging it requires a preimage. Finding the same encoding for
//     another message takes 2^123 hashes, because the four elements must be equal. The key and the
//     leaf are hashed with the message, so one hash attacks only one signature, and a signature
//     cannot be presented as a signature of a key that was constructed to match it.
//   - An attacker who searches for two messages with the same encoding, before one of them is
//     signed, must guess the salt. The signer derives the salt from the secret key, so q hashes
//     succeed with probability q²/2^247. The signer can find such a pair, but gains nothing,
//     because the signer can sign both messages anyway.
//   - A preimage of a chain value takes 2^247 hashes, divided by the number of values under attack.
//     This is enough for any realistic number of keys, without the per-key public parameter that
//     the paper needs for shorter values.
//   - Tree nodes have no feed-forward. The argument in package gadget applies: the depth of the tree
//     is fixed, and its leaf is a Hash that the verifier computes.
//
// Signing two messages with one leaf lowers the cost of a forgery to 2^49. The example Strength
// computes these figures and the expected number of salts.
//
// # Why 60 chains of 3 steps
//
// The verifier computes one permutation for each remaining step and one for each chain, 128 in
// total. Signatures therefore fill a table whose height is a power of two. With 40 chains of 7
// steps, equally fast signing would need 160 permutations, and with 128 permutations the signer
// would have to try hundreds of thousands of salts. The cost of this choice is a signature of 2452
// bytes, which is 640 bytes more.
//
// # Use
//
// Programs that sign or verify transactions, votes and heartbeats use this package, and so do the
// circuit families that prove them. Sign is a pure function. The holder of a key must record each
// used leaf durably before the signature leaves the process. Keys are immutable, and the package
// starts no goroutines.
package signature
