// Package replica keeps a node's copies of witnesses, proofs and keys. It stores witnesses on
// voters, downloads artifacts from other nodes, serves them in chunks, and repairs what is missing
// or damaged.
//
// A voter answers StoreWitness and StoreCircuit only after its disk has synced. Downloaded bytes are kept only if
// they match their digest. The package uses neither sockets nor files directly, so the virtual-time
// tests run it unchanged.
//
// The Inventory is the only measure of the files that a voter lacks. Repair and health read it on the voter itself, and
// the leader reads it through CountFiles before it promotes or removes a voter.
//
// The ledger counts the files of a tenant that the replicated state does not know. Together they are the tenant's Allowance.
//
// A receipt attests a voter's copy of a proof. The Signer signs it only after the voter has verified the
// proof and its disk has synced, and the leader's Collector asks for it. Package release has the rules.
package replica
