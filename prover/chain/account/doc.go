// Package account implements the accounts of the reference chain: the account records in an indexed
// Merkle tree, and the transaction data that a sender signs.
//
// An indexed Merkle tree (Tzialla et al., ePrint 2021/1263) stores records in insertion order, and
// each record contains the next larger address. A new address gets the next free slot. One
// neighbouring record proves that the address is new: low < new < low.Next. Slots have no meaning,
// and a user cannot choose the slot of an account.
//
// The ledger families use this package, and their proofs apply the same Changes. A program that
// maintains the account tree uses it to compute the roots that those proofs name.
//
// A Tree is not safe for concurrent use. Records are plain values. The package starts no
// goroutines.
package account
